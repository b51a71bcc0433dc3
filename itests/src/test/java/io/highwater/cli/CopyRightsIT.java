package io.highwater.cli;

import static io.highwater.cli.StoredTopics.letter;
import static io.highwater.cli.StoredTopics.record;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.inspection.MoveFields;
import io.highwater.cli.client.ClusterConnection;
import io.highwater.storage.log.MoveState;
import io.highwater.testkit.HighwaterTestCluster;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** {@code copy} and {@code redrive} for a login that may only read and write its own topics. */
class CopyRightsIT {
    private static final String POSITIONS = "__highwater_positions";
    private static final String LOGIN = "User:ANONYMOUS";

    private static StoredTopics topics;

    @BeforeAll
    static void start() {
        topics = new StoredTopics(HighwaterTestCluster.builder()
                .config("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer")
                .config("allow.everyone.if.no.acl.found", "true")
                .start());
    }

    @AfterAll
    static void stop() {
        topics.close();
    }

    @AfterEach
    void allowAll() throws Exception {
        topics.admin.deleteAcls(List.of(AclBindingFilter.ANY)).all().get();
    }

    @Test
    void aCopyNeedsOnlyReadAndWriteAndSaysWhatItCannotDoThen() throws Exception {
        topics.cluster.createTopic("orders", 1);
        topics.cluster.createTopic("test", 1);
        topics.write(List.of(record("orders", 0, null, "k", "a")));
        allowOnly("orders", LOGIN, READ);
        allowOnly("test", LOGIN, WRITE);

        assertThat(topics.run(0, "copy orders test"))
                .contains("lacks Alter and Read", "cannot go on from this one", "Nothing has checked", "Copied 1");
        assertThat(topics.run(1, "copy orders test")).contains("lacks DescribeConfigs on test", "--force");
        allowOnly("test", LOGIN, DESCRIBE_CONFIGS);
        assertThat(topics.run(1, "copy orders test")).contains("nothing tells whether an earlier run", "--again");
        topics.run(0, "copy orders test --again");
        assertThat(topics.run(0, "copy orders new")).contains("keep all records", "Copied 1");

        allowAll();
        assertThat(topics.values("test")).containsExactly("a", "a");
    }

    @Test
    void withoutItsGroupACopyGoesOnOnlyIfItMayKeepTheOffsets() throws Exception {
        for (String name : List.of("events", "kept", "renumbered")) {
            topics.cluster.createTopic(name, 1);
        }
        topics.transact("events", List.of("aborted"), List.of("a"));
        allowOnly("renumbered", LOGIN, READ, WRITE, DESCRIBE_CONFIGS);
        allow(new ResourcePattern(ResourceType.GROUP, "highwater-copy-", PatternType.PREFIXED), "User:other", READ);

        assertThat(topics.run(0, "copy events kept")).contains("with their offsets", "will first compare");
        assertThat(topics.run(0, "copy events renumbered")).contains("lacks Alter", "with new offsets");
        topics.transact("events", List.of("b"));
        topics.run(0, "copy events kept");
        topics.run(1, "copy events renumbered");
        allowOnly("hidden", LOGIN, READ, WRITE);
        assertThat(topics.run(1, "cutover events hidden")).contains("cannot see the lock of hidden");
        assertThat(topics.run(1, "copy events kept --follow")).contains("cannot keep the marks");

        assertThat(topics.withOffsets("kept")).isEqualTo(topics.withOffsets("events"));
        assertThat(topics.values("renumbered")).containsExactly("a");
    }

    @Test
    void aWriterWithoutAlterCannotChooseAnOffset() throws Exception {
        topics.cluster.createTopic("guarded", 1);
        allowOnly("guarded", LOGIN, WRITE);
        Node broker = topics.admin.describeCluster().controller().get();
        var topic = new ProduceRequestData.TopicProduceData().setName("guarded");
        MoveFields.addPlacing(topic, MoveState.NONE);
        topic.partitionData()
                .add(new ProduceRequestData.PartitionProduceData()
                        .setRecords(MemoryRecords.withIdempotentRecords(
                                Compression.NONE, 1L << 61, (short) 0, 0, new SimpleRecord(new byte[1]))));
        var data = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(10_000);
        data.topicData().add(topic);
        try (var brokers =
                ClusterConnection.of(topics.cluster.bootstrapServers(), null).brokers("test")) {
            for (Errors expected : List.of(Errors.TOPIC_AUTHORIZATION_FAILED, Errors.NONE)) {
                var response = (ProduceResponseData)
                        brokers.sendOnce(broker, new ProduceRequest.Builder((short) 12, (short) 12, data));
                assertThat(response.responses()
                                .iterator()
                                .next()
                                .partitionResponses()
                                .getFirst()
                                .errorCode())
                        .isEqualTo(expected.code());
                allowOnly("guarded", LOGIN, AclOperation.ALTER);
            }
        }
    }

    @Test
    void aRedriveThatCannotKnowWhatItRepeatsOrReplacesNeedsToBeTold() throws Exception {
        topics.cluster.createTopic("jobs", 1);
        topics.cluster.createTopic("dlq.jobs", 1);
        topics.write(List.of(record("jobs", 0, null, "k", "a")));
        topics.write(List.of(letter("dlq.jobs", "workers", "jobs", 0, 0, null)));
        allowOnly(POSITIONS, "User:other", READ);
        allowOnly("dlq.jobs", LOGIN, READ);
        allowOnly("jobs", LOGIN, READ, WRITE);

        assertThat(topics.run(1, "redrive dlq.jobs")).contains(POSITIONS, "--again");
        assertThat(topics.run(1, "redrive dlq.jobs --again")).contains("lacks DescribeConfigs on jobs", "--force");
        allowOnly("jobs", LOGIN, DESCRIBE_CONFIGS);
        assertThat(topics.run(0, "redrive dlq.jobs --again")).contains("will send these records again");
        assertThat(topics.values("jobs")).containsExactly("a", "a");
    }

    /** A topic that has an ACL is closed to all others. */
    private static void allowOnly(String topic, String user, AclOperation... rights) throws Exception {
        allow(new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL), user, rights);
    }

    private static void allow(ResourcePattern resource, String user, AclOperation... rights) throws Exception {
        var acls = Stream.of(rights)
                .map(right ->
                        new AclBinding(resource, new AccessControlEntry(user, "*", right, AclPermissionType.ALLOW)))
                .toList();
        topics.admin.createAcls(acls).all().get();
        topics.cluster.awaitSameMetadata();
    }
}
