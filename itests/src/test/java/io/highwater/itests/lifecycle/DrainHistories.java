package io.highwater.itests.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.cluster.balance.BalanceReport;
import io.highwater.broker.cluster.balance.plan.BalanceRequests.Drain;
import io.highwater.cli.balance.BalanceClient;
import io.highwater.cli.balance.BalanceSession;
import io.highwater.itests.lifecycle.BrokerSteps.Kill;
import io.highwater.itests.lifecycle.BrokerSteps.PauseDuring;
import io.highwater.itests.lifecycle.BrokerSteps.Restart;
import io.highwater.itests.lifecycle.RecordSteps.DeleteRecords;
import io.highwater.itests.lifecycle.RecordSteps.Produce;
import io.highwater.itests.lifecycle.TopicSteps.CreateTopic;
import io.highwater.itests.lifecycle.TopicSteps.DeleteTopic;
import io.highwater.itests.lifecycle.TransactionSteps.EndTransaction;
import io.highwater.itests.lifecycle.TransactionSteps.WriteInTransaction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.awaitility.Awaitility;

/**
 * Histories in which a broker is drained into a fourth one and back, while something else happens. There are a plain, a
 * tiered and a compacted topic, a group, a share group and an open transaction. The seed chooses the broker and the order.
 */
final class DrainHistories {
    private static final int SPARE = 4;

    private DrainHistories() {}

    static History generate(long seed) {
        Random random = new Random(seed);
        int drained = 1 + random.nextInt(3);
        Batch batch = new Batch(200, 100, Batch.Producer.IDEMPOTENT, false);
        Step createA = new CreateTopic("a", 2, 3, Map.of("internal.segment.bytes", "20000"));
        List<List<Step>> events = new ArrayList<>(List.of(
                List.of(new Kill(drained)),
                List.of(new Kill(SPARE)),
                List.of(new Restart(1 + drained % 3)),
                List.of(new PauseDuring(new Produce("b", 0, batch, true), 1, 100)),
                List.of(new DeleteRecords("b", 0, 50), new Produce("a", 1, batch, false)),
                List.of(new DeleteTopic("a"), createA, new Produce("a", 0, batch, true))));
        Collections.shuffle(events, random);
        List<Step> steps = List.of(
                createA,
                new CreateTopic("b", 1, 3, Map.of("internal.segment.bytes", "20000")),
                new CreateTopic("c", 1, 2, Map.of("cleanup.policy", "compact", "segment.ms", "50")),
                new Produce("a", 0, batch, true),
                new Produce("b", 0, batch, true),
                new Produce("b", 0, batch, true),
                new Produce("c", 0, new Batch(20, 100, Batch.Producer.IDEMPOTENT, false, 4), true),
                new TieringSteps.AwaitRemote("b", 0),
                new GroupSteps.CommitOffset("g", "b", 0, 5),
                new GroupSteps.ConsumeShared("b", 0, 1),
                new WriteInTransaction("t", "c", 0, new Batch(3, 100, Batch.Producer.IDEMPOTENT, false, 4)),
                new AddBroker(),
                new DrainDuring(
                        drained,
                        events.subList(0, 3).stream().flatMap(List::stream).toList()),
                new EndTransaction("t", random.nextBoolean()),
                new DrainDuring(
                        SPARE,
                        events.subList(3, 6).stream().flatMap(List::stream).toList()));
        return new TieredTopics(Set.of("b")).in(new History(3, Map.of("highwater.balance.max.moves", "1"), steps));
    }

    record AddBroker() implements Step {
        @Override
        public void run(TestedCluster tested) throws Exception {
            tested.awaitAllReplicas();
            tested.cluster().addBroker();
        }
    }

    /** The steps begin with the first move. Once the broker is empty, it may take replicas again. */
    record DrainDuring(int broker, List<Step> steps) implements Step {
        @Override
        public void run(TestedCluster tested) throws Exception {
            try (BalanceClient client = new BalanceClient(tested.connection())) {
                BalanceSession session = new BalanceSession(client, System.out, false);
                assertThat(session.drain(broker, new Drain(false, false), false))
                        .isZero();
                Awaitility.await()
                        .pollInSameThread()
                        .atMost(Duration.ofSeconds(40))
                        .until(() -> {
                            BalanceReport report = client.status();
                            return report.moves().movesLeft() > 0
                                    || report.drains().get(0).replicas() == 0;
                        });
                for (Step step : steps) {
                    step.run(tested);
                }
                assertThat(session.await(broker)).as("the end of the drain").isZero();
                assertThat(session.cancel(broker)).isZero();
            }
            tested.checkEachReplica();
        }
    }
}
