package io.highwater.broker.observe.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.security.HttpTickets;
import io.highwater.scheduling.Clock;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.junit.jupiter.api.Test;

/** Both ends of a ticket, on a clock that the test advances. */
class TicketsTest {
    private static final KafkaPrincipal ALICE = new KafkaPrincipal(KafkaPrincipal.USER_TYPE, "alice");
    private static final long MINUTE_MS = 60_000;

    private long nowMs;
    private final Clock clock = new Clock() {
        @Override
        public long wallMs() {
            return nowMs;
        }

        @Override
        public long monotonicMs() {
            return nowMs;
        }
    };
    private final HttpTickets tickets = new HttpTickets(clock);
    private final PeerTicket held = new PeerTicket(clock);

    @Test
    void aTicketLastsAnHourFromTheLastQuestionAndThenEnds() {
        String first = tickets.issue(ALICE);
        nowMs = 4 * MINUTE_MS;
        assertThat(tickets.issue(ALICE)).isEqualTo(first);
        assertThat(tickets.issue(KafkaPrincipal.ANONYMOUS)).isNotEqualTo(first);

        nowMs = 64 * MINUTE_MS;
        assertThat(tickets.userOf(HttpTickets.header(first))).isEqualTo(ALICE);
        nowMs = 65 * MINUTE_MS;
        assertThat(tickets.userOf(HttpTickets.header(first))).isNull();
    }

    @Test
    void twoLoginsOfOneNameKeepTheirOwnRights() {
        class WithGroups extends KafkaPrincipal {
            WithGroups() {
                super(USER_TYPE, "alice");
            }
        }
        KafkaPrincipal narrow = new WithGroups();
        String ofWide = tickets.issue(new WithGroups());

        String ofNarrow = tickets.issue(narrow);

        assertThat(ofNarrow).isNotEqualTo(ofWide);
        assertThat(tickets.userOf(HttpTickets.header(ofNarrow))).isSameAs(narrow);
    }

    @Test
    void aBrokerNeverShowsATicketThatHasEnded() {
        for (; nowMs < 300 * MINUTE_MS; nowMs += MINUTE_MS) {
            String header = held.current();
            if (header == null) {
                header = held.replace(null, () -> Future.succeededFuture(tickets.issue(ALICE)))
                        .result();
            }
            assertThat(tickets.userOf(header)).isEqualTo(ALICE);
        }
    }

    @Test
    void refusedRequestsShareOneQuestionWhichIsRepeatedAfterAFailureOrARefusal() {
        Promise<String> answer = Promise.promise();
        Future<String> asked = held.replace(null, answer::future);
        assertThat(held.replace(null, () -> Future.succeededFuture("unasked"))).isSameAs(asked);
        answer.fail("no connection");

        String first = held.replace(null, () -> Future.succeededFuture("first")).result();

        assertThat(first).isEqualTo(HttpTickets.header("first"));
        assertThat(held.replace(null, () -> Future.succeededFuture("unasked")).result())
                .isEqualTo(first);
        assertThat(held.replace(first, () -> Future.succeededFuture("second")).result())
                .isEqualTo(HttpTickets.header("second"));
    }
}
