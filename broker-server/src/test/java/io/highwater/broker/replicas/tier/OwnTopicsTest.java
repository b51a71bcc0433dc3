package io.highwater.broker.replicas.tier;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.partition.RemoteLogs;
import io.highwater.broker.replicas.TestNode;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OwnTopicsTest {
    @Test
    @SuppressWarnings("NullAway") // the list needs neither controller nor journal
    void theBrokersOwnTopicsAreNotCopiedWhateverTheirSettings(@TempDir Path directory) throws Exception {
        try (TestNode node = new TestNode(new RemoteLogs() {}, directory)) {
            node.create("local", 1);
            for (String topic : List.of(
                    "__consumer_offsets",
                    "__transaction_state",
                    "__share_group_state",
                    "__remote_log_metadata",
                    "__of_a_user")) {
                node.create(topic, 1);
                node.configure(topic, Map.of("remote.storage.enable", "true"));
            }
            node.awaitWork();

            assertThat(new BrokerHost(1, () -> node.partitions, null, null).replicas())
                    .extracting(replica -> replica.id().topic())
                    .containsExactly("__of_a_user");
        }
    }
}
