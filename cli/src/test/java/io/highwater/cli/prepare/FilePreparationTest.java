package io.highwater.cli.prepare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.cli.apply.ClusterFile;
import io.highwater.cli.apply.ClusterFiles;
import io.highwater.cli.apply.Item;
import io.highwater.cli.apply.PreparedItems;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FilePreparationTest {
    private static final String WIDE = "topics:\n a: {replication.factor: 3}";
    private static final String ON_CLUSTER = "acls:\n- {principal: 'User:a', cluster: kafka-cluster, allow: describe}";
    private static final String AUTHORIZER = "org.apache.kafka.metadata.authorizer.StandardAuthorizer";

    @TempDir
    Path data;

    @Test
    void aMistakeIsFoundBeforeAnythingIsWritten() {
        refuses("topics:\n a: {settings: {retention.m: 1}}", Map.of(), "did you mean retention.ms?");
        refuses("topics:\n a: {settings: {retention.ms: soon}}", Map.of(), "retention.ms=soon");
        refuses(WIDE, Map.of(), "only one broker");
        refuses(ON_CLUSTER, Map.of(), "need an authorizer");
        refuses(ON_CLUSTER, Map.of("authorizer.class.name", AUTHORIZER), "lock out");
    }

    @Test
    void aNodeThatOthersMayJoinTakesAnyFactor() {
        prepare(WIDE, Map.of("offsets.topic.replication.factor", "3"));
        prepare(WIDE, Map.of("controller.quorum.voters", "1@127.0.0.1:9093,2@127.0.0.1:9193,3@127.0.0.1:9293"));
    }

    @Test
    void aClusterInUseNeverWaitsForBrokersAndAnOnlyControllerNotForEver() {
        for (int factor = 1; factor <= 5; factor++) {
            for (int registered = 2; registered <= 5; registered++) {
                assertThat(new BrokerWait(false, false, 3).wanted(factor, registered, 0))
                        .isZero();
                assertThat(new BrokerWait(true, true, 1).wanted(factor, registered, Long.MAX_VALUE))
                        .isEqualTo(factor);
                assertThat(new BrokerWait(true, false, 3).wanted(factor, registered, 0))
                        .isGreaterThanOrEqualTo(3);
            }
            assertThat(new BrokerWait(true, true, 1).wanted(factor, 1, BrokerWait.MAX_ALONE_MS - 1))
                    .isEqualTo(factor);
            assertThat(new BrokerWait(true, true, 1).wanted(factor, 1, BrokerWait.MAX_ALONE_MS))
                    .isZero();
            assertThat(new BrokerWait(false, false, 0).wanted(factor, 1, BrokerWait.MAX_ALONE_MS))
                    .isZero();
        }
    }

    /** With other hashes, the first start after an upgrade would bring back what was deleted. */
    @Test
    void theStoredHashesStayTheSame() {
        ClusterFile file =
                parse(WIDE + "\n" + ON_CLUSTER + "\nquotas:\n- {user: a, default: client-id, producer_byte_rate: 1}");

        assertThat(
                        PreparedItems.adding(List.of(
                                        file.topics().getFirst(),
                                        file.acls().getFirst(),
                                        file.quotas().getFirst()))
                                .stream()
                                .collect(Collectors.toMap(Item.Change::name, Item.Change::to)))
                .isEqualTo(Map.of(
                        "highwater.moves.prepared.83955066bf4665b9",
                        "8f2c6e556c326dfb,9f46a5a4973e069a,a53b765e611a1d17"));
    }

    private void refuses(String yaml, Map<String, String> settings, String cause) {
        assertThatThrownBy(() -> prepare(yaml, settings))
                .hasMessageStartingWith("f:2: ")
                .hasMessageContaining(cause);
        assertThat(data).isEmptyDirectory();
    }

    private void prepare(String yaml, Map<String, String> settings) {
        Map<String, String> all = new HashMap<>(settings);
        all.put("log.dirs", data.toString());
        var unused = FilePreparation.ofNode(parse(yaml), BrokerConfig.ofGiven(all, false));
    }

    private static ClusterFile parse(String yaml) {
        return new ClusterFiles().add(yaml, "f").result();
    }
}
