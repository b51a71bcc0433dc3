package io.highwater.itests.rig;

import static org.awaitility.Awaitility.await;

import io.highwater.controlplane.format.InitialVoters;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.awaitility.core.ConditionFactory;

/**
 * Three nodes that are broker and controller, and one that is only a broker and starts on request. They begin in the
 * test's JVM, and each can be started again as a process.
 */
public final class InJvmQuorum extends ProcessCluster {
    public static final List<Integer> VOTERS = List.of(1, 2, 3);
    public static final int BROKER_ONLY = 4;

    private final List<InJvmNode> inJvm;

    /** Returns when the three vote and serve. */
    public InJvmQuorum(Path directory, boolean isDynamic, String... moreSettings) {
        super(in(directory)
                .nodes(VOTERS.size(), Program.HIGHWATER)
                .dynamicQuorum(isDynamic)
                .settings(
                        "controller.quorum.auto.join.enable=" + isDynamic,
                        "highwater.cluster.id=" + CLUSTER_ID,
                        "auto.leader.rebalance.enable=false",
                        // A killed node waits for the end of its session if the controller has changed too.
                        "broker.session.timeout.ms=4000")
                .settings(moreSettings));
        addBroker().addSettings("controller.quorum.auto.join.enable=false");
        inJvm = nodes().stream().map(InJvmNode::new).toList();
        closeIfFails(() -> {
            for (int id : VOTERS) {
                inJvm(id)
                        .formatAndStart(
                                isDynamic && id == 1 ? InitialVoters.standalone() : InitialVoters.joining(), Map.of());
            }
            VOTERS.forEach(id -> inJvm(id).awaitServing());
            eventually().until(() -> quorum().voters().size() == VOTERS.size());
        });
    }

    public static ConditionFactory eventually() {
        return await().ignoreExceptions();
    }

    public InJvmNode inJvm(int id) {
        return inJvm.get(id - 1);
    }

    public QuorumInfo quorum() throws ExecutionException, InterruptedException {
        return admin().describeMetadataQuorum().quorumInfo().get();
    }

    /** The files of a log that end like this, in the order of their names. */
    public List<Path> files(int id, String log, String suffix) throws IOException {
        try (Stream<Path> all = Files.list(data(id).resolve(log))) {
            return all.filter(file -> file.toString().endsWith(suffix)).sorted().toList();
        }
    }

    @Override
    public void close() {
        super.close();
        inJvm.forEach(InJvmNode::close);
    }

    @Override
    protected Map<String, Object> adminSettings() {
        return Map.of("bootstrap.servers", servers(), "reconnect.backoff.max.ms", "100", "retry.backoff.max.ms", "200");
    }
}
