package io.highwater.cli;

import static io.highwater.cli.StoredTopics.letter;
import static io.highwater.cli.StoredTopics.record;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.testkit.HighwaterTestCluster;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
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
        allowOnly(POSITIONS, "User:other", READ);
        allowOnly("orders", LOGIN, READ);
        allowOnly("test", LOGIN, WRITE);

        assertThat(topics.run(0, "copy orders test")).contains("will start over", "Nothing has checked", "Copied 1");
        assertThat(topics.run(1, "copy orders test")).contains("lacks DescribeConfigs on test", "--force");
        topics.run(0, "copy orders test --force");
        assertThat(topics.run(0, "copy orders new")).contains("keep all records", "Copied 1");

        allowAll();
        assertThat(topics.values("test")).containsExactly("a", "a");
        assertThat(topics.admin.listTopics().names().get()).doesNotContain(POSITIONS);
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
        var resource = new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL);
        var acls = Stream.of(rights)
                .map(right ->
                        new AclBinding(resource, new AccessControlEntry(user, "*", right, AclPermissionType.ALLOW)))
                .toList();
        topics.admin.createAcls(acls).all().get();
        topics.cluster.awaitSameMetadata();
    }
}
