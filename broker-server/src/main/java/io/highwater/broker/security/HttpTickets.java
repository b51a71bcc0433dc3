package io.highwater.broker.security;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.highwater.scheduling.Clock;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;

/**
 * Random passwords for this node's HTTP port. A client gets one on a connection to a listener, for the user of that
 * connection. So HTTP needs no OAuth or Kerberos of its own, and no lasting password is sent without TLS. Any thread.
 */
public final class HttpTickets {
    /** The name that goes with a ticket in Basic authentication. */
    public static final String USER = "ticket";

    /** A ticket lasts at least so long after it was asked for, and at most {@link #REUSED_FOR} longer. */
    public static final Duration LIFETIME = Duration.ofHours(1);

    /** So that a user who asks all the time does not push out the tickets of others. */
    static final Duration REUSED_FOR = Duration.ofMinutes(5);

    /** Beyond this, some end early. */
    private static final int MAX_TICKETS = 10_000;

    private final Cache<KafkaPrincipal, String> newest;
    private final Cache<String, KafkaPrincipal> byHeader;

    public HttpTickets(Clock clock) {
        newest = cache(clock, REUSED_FOR);
        byHeader = cache(clock, LIFETIME.plus(REUSED_FOR));
    }

    private static <K, V> Cache<K, V> cache(Clock clock, Duration lifetime) {
        return Caffeine.newBuilder()
                .executor(Runnable::run)
                .maximumSize(MAX_TICKETS)
                .expireAfterWrite(lifetime)
                .ticker(() -> TimeUnit.MILLISECONDS.toNanos(clock.monotonicMs()))
                .build();
    }

    /** The value of the header Authorization for a ticket. */
    public static String header(String ticket) {
        return HttpLogins.header(USER, ticket);
    }

    /** A ticket for a user who has logged in at a listener. */
    public String issue(KafkaPrincipal user) {
        // A plugin's subclass may carry rights, such as groups, that equals does not compare.
        String ticket = user.getClass() == KafkaPrincipal.class
                ? newest.get(user, unused -> UUID.randomUUID().toString())
                : UUID.randomUUID().toString();
        byHeader.asMap().putIfAbsent(header(ticket), user);
        return ticket;
    }

    /** Null unless this header has a valid ticket. */
    public @Nullable KafkaPrincipal userOf(@Nullable String authorization) {
        return authorization == null ? null : byHeader.getIfPresent(authorization);
    }
}
