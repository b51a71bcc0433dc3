package io.highwater.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PreparedClusterTest {
    private static final ClientQuotaEntity ALICE = new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, "alice"));

    @Test
    @HighwaterCluster(
            apply = "classpath:prepared.yaml",
            config = {
                "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users=User:ANONYMOUS"
            })
    void aResetKeepsWhatTheFileHasMadeAndNothingElse(HighwaterTestCluster cluster) throws Exception {
        Admin admin = cluster.client(Admin.class, servers -> Admin.create(Map.of("bootstrap.servers", servers)));
        assertAsInFile(cluster, admin);
        for (Runnable reset : List.<Runnable>of(cluster::reset, cluster::clear)) {
            admin.deleteTopics(List.of("customers")).all().get();
            admin.deleteAcls(List.of(AclBindingFilter.ANY)).all().get();
            admin.createAcls(List.of(mayRead("User:bob"))).all().get();
            var changes = List.of(
                    new ClientQuotaAlteration.Op("producer_byte_rate", 5.0),
                    new ClientQuotaAlteration.Op("consumer_byte_rate", 5.0));
            admin.alterClientQuotas(List.of(new ClientQuotaAlteration(ALICE, changes)))
                    .all()
                    .get();
            cluster.awaitSameMetadata();

            reset.run();

            assertAsInFile(cluster, admin);
        }
    }

    @Test
    void aRefusedFileCreatesNoTopicSoItsCorrectionHolds(@TempDir Path folder) throws Exception {
        Path file = folder.resolve("f.yaml");
        Files.writeString(
                file, "topics:\n a: {}\n b: {settings: {min.compaction.lag.ms: 9, max.compaction.lag.ms: 1}}");
        assertThatThrownBy(() -> HighwaterTestCluster.builder()
                        .directory(folder)
                        .apply(file)
                        .start())
                .hasMessageStartingWith(file + ":3: topic b cannot be created");

        Files.writeString(file, "topics:\n a: {partitions: 2}");
        try (var cluster =
                HighwaterTestCluster.builder().directory(folder).apply(file).start()) {
            assertThat(cluster.partitionCount("a")).isEqualTo(2);
        }
    }

    @Test
    void aFileOfProductionIsCappedAndWhatNeedsProductionIsSkipped(@TempDir Path folder) throws Exception {
        Files.writeString(folder.resolve("secret"), "s");
        Files.writeString(folder.resolve("f.yaml"), """
                cluster: {id: production, whole: true}
                defaults: {min.insync.replicas: 2, log.retention.ms: -1}
                topics: {a: {replication.factor: 3, settings: {remote.storage.enable: true, segment.ms: 9000}}}
                groups: {g: {settings: {share.auto.offset.reset: earliest}}}
                users: {known: {password: {file: secret}}, other: {password: {variable: NOT_SET}}, exported: {}}
                acls: [{principal: "User:known", topic: a, allow: read}]
                """);

        try (var cluster = HighwaterTestCluster.builder().apply(folder).start()) {
            Admin admin = cluster.client(Admin.class, servers -> Admin.create(Map.of("bootstrap.servers", servers)));
            cluster.reset();

            assertThat(ClusterInspection.ownSettings(cluster.brokers(), "a")).isEqualTo(Map.of("segment.ms", "9000"));
            assertThat(admin.describeUserScramCredentials().users().get()).containsExactly("known");
            var topic = new ConfigResource(ConfigResource.Type.TOPIC, "a");
            var group = new ConfigResource(ConfigResource.Type.GROUP, "g");
            var settings = admin.describeConfigs(List.of(topic, group)).all().get();
            assertThat(settings.get(topic).get("retention.ms").value()).isEqualTo("-1");
            assertThat(settings.get(group).get("share.auto.offset.reset").value())
                    .isEqualTo("earliest");
        }
    }

    private static void assertAsInFile(HighwaterTestCluster cluster, Admin admin) throws Exception {
        cluster.awaitSameMetadata();
        assertThat(cluster.partitionCount("orders")).isEqualTo(4);
        assertThat(ClusterInspection.ownSettings(cluster.brokers(), "orders"))
                .isEqualTo(Map.of("retention.ms", "1000000"));
        assertThat(ClusterInspection.ownSettings(cluster.brokers(), "customers"))
                .isEqualTo(Map.of("cleanup.policy", "compact"));
        assertThat(admin.describeAcls(AclBindingFilter.ANY).values().get()).containsExactly(mayRead("User:alice"));
        assertThat(admin.describeClientQuotas(ClientQuotaFilter.all())
                        .entities()
                        .get())
                .isEqualTo(Map.of(ALICE, Map.of("producer_byte_rate", 1000.0)));
    }

    private static AclBinding mayRead(String user) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, "orders", PatternType.LITERAL),
                new AccessControlEntry(user, "*", AclOperation.READ, AclPermissionType.ALLOW));
    }
}
