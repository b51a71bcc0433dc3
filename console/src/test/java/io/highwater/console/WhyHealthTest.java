package io.highwater.console;

import static io.highwater.broker.inspection.BrokerCondition.CUT_OFF;
import static io.highwater.broker.inspection.BrokerCondition.DISK_FULL;
import static io.highwater.broker.inspection.BrokerCondition.WELL;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.config.TopicSettings;
import io.highwater.broker.inspection.BrokerCondition;
import io.highwater.broker.inspection.Cause;
import io.highwater.broker.inspection.Condition;
import io.highwater.broker.inspection.GroupFacts;
import io.highwater.broker.inspection.InspectionResponse;
import io.highwater.broker.inspection.InspectionResponse.ReplicaAnswer;
import io.highwater.broker.inspection.LeaderState;
import io.highwater.broker.inspection.NodeFacts;
import io.highwater.broker.inspection.NodeHealth;
import io.highwater.broker.inspection.ReplicaState;
import io.highwater.broker.inspection.Sight;
import io.highwater.broker.inspection.journal.IsrHistory;
import io.highwater.broker.inspection.journal.Journal;
import io.highwater.broker.limits.memory.MemoryBudget;
import io.highwater.broker.limits.memory.MemoryPool;
import io.highwater.broker.limits.memory.Pool;
import io.highwater.broker.observe.status.BrokerStatus;
import io.highwater.console.why.Inquiry;
import io.highwater.console.why.WhyReport;
import io.highwater.controlplane.BrokerView;
import io.highwater.controlplane.ImageBuilder;
import io.highwater.controlplane.QuorumState;
import io.highwater.replication.FollowerView;
import io.highwater.scheduling.Clock;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Asked at node 9. Broker 2 leads a partition that brokers 1 and 3 follow. */
class WhyHealthTest {
    private final Map<Integer, NodeHealth> health = new HashMap<>();
    private final Set<Integer> fenced = new HashSet<>();
    private final Set<Integer> silent = new HashSet<>();
    private List<ReplicaAnswer> troubled = List.of();
    private final MemoryBudget memory = new MemoryBudget(1L << 30, Clock.SYSTEM, tick -> {});
    private final BrokerStatus self =
            new BrokerStatus(9, "cluster", new Journal(() -> 5), new IsrHistory(() -> 5), Clock.SYSTEM);
    private int controller = 1;
    private Runnable whileAsked = () -> {};
    private List<QuorumState.Voter> voters = List.of();

    @Test
    void aPoolThatMakesClientsWaitIsNamed() {
        MemoryPool frames = memory.pool(Pool.FRAMES);
        frames.open("fleet").add(frames.maxBytes());
        assertThat(why()).isEmpty();

        assertThat(frames.hasRoom()).isFalse();

        assertThat(why())
                .singleElement()
                .asString()
                .startsWith(
                        "! Broker 2 has made clients wait in the last 30 s, because the memory pool frames is full: it has 512 MiB");
    }

    @Test
    void aBrokenLinkIsNamedOnce() {
        health.put(3, cannotFetchFrom(2));
        health.put(2, new NodeHealth("WELL", false, true, List.of(), List.of(3), List.of()));

        assertThat(why()).containsExactly("! Broker 3 cannot fetch from broker 2. Check the network between them.");
    }

    @Test
    void aFollowerThatReportsNothingIsNamedByItsLeader() {
        health.put(2, new NodeHealth("WELL", false, true, List.of(), List.of(3), List.of()));

        assertThat(why()).containsExactly("- Broker 2 cannot reach broker 3, or gets no fetches from it.");
    }

    @Test
    void aLeaderThatNoFollowerReachesIsBlamed() {
        health.put(1, cannotFetchFrom(2));
        health.put(3, cannotFetchFrom(2));
        var followers = List.of(new FollowerView(1, 0, 0, 9_000, 9_000), new FollowerView(3, 0, 0, 9_000, 9_000));
        var leader = new LeaderState(0, List.of(2, 1, 3), 2, followers, true, 0, false, null, null, List.of());
        var size = new ReplicaState.LogSize(0, 0, 1, 0);
        troubled = List.of(new ReplicaAnswer(new ReplicaState("orders", 0, 2, 0, 0, 0, 0, 1, -1, size, leader), null));

        assertThat(why())
                .containsExactly(
                        "! Brokers 1 and 3 cannot fetch from broker 2. Check broker 2, its network and its address.",
                        "! In orders-0, writes with acks=all wait for replicas that cannot fetch from their leader on broker 2.");
    }

    @Test
    void aBrokerThatIsCutOffIsNotCalledStopped() {
        fenced.add(3);
        health.put(3, own(CUT_OFF, false, false));

        assertThat(why())
                .satisfiesExactly(
                        line -> assertThat(line).contains("Broker 3 runs", "does not reach the active controller"),
                        line -> assertThat(line).startsWith("! Broker 3 is cut off"));
    }

    @Test
    void aBrokerThatHasHandedOverSaysWhy() {
        fenced.add(3);
        health.put(3, own(DISK_FULL, true, true));

        assertThat(why())
                .satisfiesExactly(
                        line -> assertThat(line).contains("Broker 3 is fenced at its own request"),
                        line -> assertThat(line).contains("Broker 3 has handed over", "because a disk is full"));
    }

    @Test
    void aNodeThatAloneLacksTheControllerBlamesItself() {
        controller = QuorumState.NONE;
        silent.add(2);
        assertThat(why()).anyMatch(line -> line.contains("no other leader can be elected"));

        health.put(3, own(WELL, false, true));

        assertThat(why())
                .singleElement()
                .asString()
                .contains("but broker 3 has one. Check the network and the load of node 9");
    }

    @Test
    void aVoterThatMissesTheRollCallIsSilentOnlyIfNothingElseSpeaksForIt() {
        voters = Stream.of(1, 2, 3).map(id -> new QuorumState.Voter(id, false)).toList();
        health.put(3, own(WELL, false, false));

        assertThat(why())
                .filteredOn(line -> line.contains("voters"))
                .singleElement()
                .asString()
                .startsWith("- Controller 3 does not answer: 2 of 3 voters");
    }

    @Test
    void aNodeThatIsOnlyAControllerNamesItsOwnConditions() {
        self.showConditions(() -> List.of(
                Condition.diskStalled("/meta", true, "the disk of log directory /meta hangs"),
                Condition.of(Cause.METADATA_BEHIND, "", Condition.Severity.WAITING, "it is reading the metadata log")));

        assertThat(why())
                .containsExactly(
                        "! On node 9, the disk of log directory /meta hangs.", "! Node 9 is reading the metadata log.");
    }

    @Test
    void aLeaderWhoseNodeAnswersTheRollCallIsNotCalledSilent() {
        controller = QuorumState.NONE;
        silent.add(2);
        voters = List.of(new QuorumState.Voter(2, true));

        assertThat(why()).singleElement().asString().startsWith("! No active controller");
    }

    @Test
    void aControllerThatReturnsWhileBrokersAreAskedIsNotCalledMissing() {
        controller = QuorumState.NONE;
        whileAsked = () -> controller = 1;

        assertThat(why()).isEmpty();
    }

    @Test
    void aBrokerThatFlapsIsNamedOnce() {
        List.of(1, 2)
                .forEach(id -> health.put(id, new NodeHealth("WELL", false, true, List.of(), List.of(), List.of(3))));

        assertThat(why()).singleElement().asString().startsWith("- Broker 3 drops out again and again");
    }

    private static NodeHealth cannotFetchFrom(int leader) {
        return new NodeHealth("WELL", false, true, List.of(leader), List.of(leader), List.of());
    }

    private static NodeHealth own(BrokerCondition condition, boolean handedOver, boolean hasController) {
        return new NodeHealth(condition.name(), handedOver, hasController, List.of(), List.of(), List.of());
    }

    private List<String> why() {
        var image = new ImageBuilder().topic(TestImages.topic("orders", 1, 2, 1, 3));
        List.of(1, 2, 3).forEach(id -> image.broker(TestImages.brokerIn(null, id, fenced.contains(id))));
        WhyReport report = new Inquiry(
                        self,
                        (broker, request) -> CompletableFuture.completedFuture(answerOf(broker)),
                        image::build,
                        new TopicSettings(setting -> null),
                        () -> CompletableFuture.completedFuture(new QuorumState(controller, voters)),
                        () -> 5,
                        Runnable::run,
                        listener -> false)
                .cluster()
                .toCompletableFuture()
                .join()
                .seenBy(Sight.whole());
        return report.findings().stream()
                .map(finding -> (finding.trouble() ? "! " : "- ") + finding.text())
                .toList();
    }

    private @Nullable InspectionResponse answerOf(BrokerView broker) {
        whileAsked.run();
        NodeFacts facts = new NodeFacts(
                List.of(),
                0,
                broker.id() == 2 ? troubled : List.of(),
                List.of(),
                false,
                List.of(),
                health.getOrDefault(broker.id(), own(WELL, false, controller != QuorumState.NONE)),
                new NodeFacts.RefusedClients(List.of(), List.of()),
                broker.id() == 2 ? memory.shortages() : List.of());
        return silent.contains(broker.id())
                ? null
                : new InspectionResponse(
                                List.of(), List.of(), null, List.of(), List.of(), List.of(), List.of(), null, List.of(),
                                List.of(), null)
                        .with(GroupFacts.none(true))
                        .withNode(facts);
    }
}
