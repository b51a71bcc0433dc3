package io.highwater.replication.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.replication.DiskHealth;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Counts the questions of broker 1 among 100. It leads one partition, in which 2 and 3 are in sync; 4 waits to lead. */
class HealthLoopTest {
    @ParameterizedTest
    @CsvSource({
        "true,  false, WELL,   false, {4=1}",
        "true,  true,  WELL,   false, {4=1}",
        "false, false, WELL,   false, {4=1}",
        "false, true,  WELL,   false, '{2=10, 4=1}'",
        "true,  false, WELL,   true,  '{2=10, 3=10, 4=1}'",
        "true,  false, HANGS,  false, '{2=10, 3=10, 4=1}'",
        "false, true,  HANGS,  true,  '{2=10, 3=10, 4=1}'"
    })
    void aBrokerAsksOnlyThoseOnWhomItsVerdictDepends(
            boolean hasController, boolean hasTwoLeft, DiskHealth.State disk, boolean isFull, String perSecond) {
        Map<Integer, Integer> asked = new TreeMap<>();
        FollowerLinks links = new FollowerLinks();
        HealthLoop loop = new HealthLoop(1, 9_000, new Broker(hasController, disk, isFull, asked), links, 0);

        for (long nowMs = 0; nowMs < 3_000; nowMs += HealthLoop.TICK_MS) {
            links.onFetch(3, 1, "of 3", 500, nowMs);
            if (!hasTwoLeft || nowMs <= 500) {
                links.onFetch(2, 1, "of 2", 500, nowMs);
            } else {
                links.onClosed(2, "of 2", nowMs);
            }
            if (nowMs == 2_000) {
                asked.clear();
            }
            loop.onTick(true, nowMs);
        }

        assertThat(asked).hasToString(perSecond);
    }

    /** No other broker is well, so it never hands over. */
    private record Broker(boolean hasController, DiskHealth.State state, boolean isFull, Map<Integer, Integer> asked)
            implements LocalBroker {
        @Override
        public Overview overview() {
            return new Overview(Set.of(2, 3), Set.of(4), false);
        }

        @Override
        public DiskHealth.State disk(long elapsedMs) {
            return state;
        }

        @Override
        public boolean areDisksCalm() {
            return state == DiskHealth.State.WELL;
        }

        @Override
        public Set<Integer> unreachableLeaders() {
            return Set.of();
        }

        @Override
        public ControllerContact controller() {
            return new ControllerContact(hasController, false, false, false, true, true);
        }

        @Override
        public Reports reports() {
            return Reports.NONE;
        }

        @Override
        public Set<Integer> otherActiveBrokers() {
            return IntStream.rangeClosed(2, 100).boxed().collect(Collectors.toSet());
        }

        @Override
        public List<Copy> copies(DiskHealth.State disk, long nowMs) {
            return List.of(new Copy("orders-0", Copy.Role.LEADER, List.of(2, 3), 2, 3, !isFull, true));
        }

        @Override
        public Supplier<Answer> ask(int brokerId) {
            asked.merge(brokerId, 1, Integer::sum);
            return () -> Answer.FAILED;
        }

        @Override
        public Supplier<Answer> confirmRoles() {
            return () -> Answer.PENDING;
        }

        @Override
        public void perform(Verdict verdict, long leaseEndMs, long nowMs) {}

        @Override
        public void tellLeaders(Set<Integer> silentFollowers) {}
    }
}
