package io.highwater.itests.security;

import static io.highwater.itests.security.SecuredCluster.eventually;
import static io.highwater.itests.share.ShareGroups.consume;
import static org.apache.kafka.clients.consumer.AcknowledgeType.REJECT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.broker.security.TestCertificates;
import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.Program;
import io.highwater.itests.share.ShareGroups;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A share group over TLS and with ACLs. Each broker leads a partition, so states and dead letters travel. */
@Tag("long")
@Tag("gate")
class SecuredShareGroupsIT {
    private static final String GROUP = "workers";
    private static final String JOBS = "jobs";
    private static final String SECRETS = "secrets";
    private static final String DEAD_LETTERS = "dlq.jobs";

    /** Without TLS, it would be sent from the file. */
    private static final String VALUE = "x".repeat(300_000);

    @Test
    void aMemberGetsAndChangesOnlyWhatItMayRead(@TempDir Path directory) throws Exception {
        TestCertificates certificates = new TestCertificates(directory);
        try (SecuredCluster cluster = new SecuredCluster(directory, certificates, 2, Program.TESTED)) {
            String servers = cluster.servers("SSL");
            Map<String, String> root = login(certificates, "admin");
            Map<String, String> alice = login(certificates, "alice");
            prepare(cluster.admin());
            Clients.write(
                    servers,
                    Stream.of(JOBS, SECRETS)
                            .flatMap(topic -> IntStream.range(0, 3)
                                    .mapToObj(index -> new ProducerRecord<>(topic, index, topic, VALUE)))
                            .toList(),
                    root);

            try (KafkaShareConsumer<String, String> consumer = ShareGroups.consumer(servers, GROUP, JOBS, alice)) {
                assertThat(consume(consumer, 3, record -> REJECT)).hasSize(3);
                consumer.subscribe(List.of(JOBS, SECRETS));
                List<ConsumerRecord<String, String>> leaked = new ArrayList<>();
                eventually()
                        .pollInSameThread()
                        .untilAsserted(() -> assertThatThrownBy(() ->
                                        consumer.poll(Duration.ofMillis(100)).forEach(leaked::add))
                                .isInstanceOf(TopicAuthorizationException.class));
                assertThat(leaked).isEmpty();
            }

            eventually()
                    .ignoreExceptions()
                    .untilAsserted(() -> assertThat(
                                    ShareGroups.offsets(cluster.admin(), GROUP).entrySet())
                            .filteredOn(each -> each.getKey().topic().equals(JOBS))
                            .hasSize(3)
                            .allMatch(each -> each.getValue().lag().equals(Optional.of(0L))));
            assertThat(Clients.readAll(servers, DEAD_LETTERS, root))
                    .hasSize(3)
                    .allMatch(letter -> VALUE.equals(letter.value()));
            checkOffsetRights(servers, alice);
        }
    }

    private static void checkOffsetRights(String servers, Map<String, String> login) throws Exception {
        Map<String, Object> settings = new HashMap<>(login);
        settings.put("bootstrap.servers", servers);
        Admin admin = Admin.create(settings);
        try {
            TopicPartition job = new TopicPartition(JOBS, 0);
            TopicPartition secret = new TopicPartition(SECRETS, 0);
            var altered = admin.alterShareGroupOffsets(GROUP, Map.of(job, 0L, secret, 0L));

            altered.partitionResult(job).get();
            assertThatThrownBy(() -> altered.partitionResult(secret).get())
                    .hasCauseInstanceOf(TopicAuthorizationException.class);
            assertThatThrownBy(() -> admin.deleteShareGroupOffsets(GROUP, Set.of(JOBS))
                            .all()
                            .get())
                    .hasCauseInstanceOf(GroupAuthorizationException.class);
            assertThatThrownBy(() -> ShareGroups.offsets(admin, "others"))
                    .hasCauseInstanceOf(GroupAuthorizationException.class);
        } finally {
            admin.close(Duration.ZERO);
        }
    }

    private static void prepare(Admin admin) throws Exception {
        admin.createAcls(List.of(
                        toAlice(AclOperation.READ, ResourceType.GROUP, GROUP),
                        toAlice(AclOperation.READ, ResourceType.TOPIC, JOBS),
                        toAlice(AclOperation.DESCRIBE, ResourceType.TOPIC, SECRETS)))
                .all()
                .get();
        ShareGroups.configure(
                admin,
                GROUP,
                Map.of(
                        "share.auto.offset.reset", "earliest",
                        "errors.deadletterqueue.topic.name", DEAD_LETTERS,
                        "errors.deadletterqueue.copy.record.enable", "true"));
        admin.createTopics(List.of(
                        new NewTopic(DEAD_LETTERS, 1, (short) 2)
                                .configs(Map.of("errors.deadletterqueue.group.enable", "true")),
                        new NewTopic(JOBS, 3, (short) 2),
                        new NewTopic(SECRETS, 3, (short) 2)))
                .all()
                .get();
    }

    private static AclBinding toAlice(AclOperation operation, ResourceType type, String name) {
        return new AclBinding(
                new ResourcePattern(type, name, PatternType.LITERAL),
                new AccessControlEntry("User:alice", "*", operation, AclPermissionType.ALLOW));
    }

    private static Map<String, String> login(TestCertificates certificates, String user) {
        Map<String, String> settings = new HashMap<>(certificates.issue(user).pemSettings());
        settings.put("security.protocol", "SSL");
        return settings;
    }
}
