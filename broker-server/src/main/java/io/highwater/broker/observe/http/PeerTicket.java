package io.highwater.broker.observe.http;

import io.highwater.broker.security.HttpTickets;
import io.highwater.scheduling.Clock;
import io.vertx.core.Future;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** This broker's ticket for the HTTP port of another one. Used on the event loop of {@link HttpPeers}. */
final class PeerTicket {
    /** A ticket that has ended would be logged as a wrong password. */
    private static final long USED_FOR_MS = HttpTickets.LIFETIME.toMillis() / 2;

    private final Clock clock;
    private @Nullable Future<String> header;
    private long askedAtMs;

    PeerTicket(Clock clock) {
        this.clock = clock;
    }

    /** The value of Authorization; null if there is no ticket to use. */
    @Nullable
    String current() {
        return header == null || clock.monotonicMs() - askedAtMs >= USED_FOR_MS ? null : header.result();
    }

    /**
     * The value of Authorization after a refusal. Requests that are refused together share one question.
     *
     * @param refused what the request had
     */
    Future<String> replace(@Nullable String refused, Supplier<Future<String>> ask) {
        String usable = current();
        if (header == null || (header.isComplete() && (usable == null || usable.equals(refused)))) {
            askedAtMs = clock.monotonicMs();
            header = ask.get().map(HttpTickets::header);
        }
        return header;
    }
}
