package io.highwater.itests.leaks;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.itests.rig.Clients;
import io.highwater.itests.share.ShareGroups;
import io.highwater.itests.soak.SoakCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidPidMappingException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

/** An application that uses a cluster once. Its topic, groups, client id and transactional id have its name. */
record Tenant(String name, String servers, Admin admin) {
    static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final List<String> PROTOCOLS = List.of("classic", "consumer");

    /** Deletes its topic, groups and quota at the end. Its producers are left to expire. */
    void comeAndGo() throws Exception {
        admin.createTopics(List.of(new NewTopic(name, 1, (short) SoakCluster.SIZE)
                        .configs(Map.of(
                                "cleanup.policy",
                                "compact,delete",
                                "segment.ms",
                                "60000",
                                "min.cleanable.dirty.ratio",
                                "0",
                                "leader.replication.throttled.replicas",
                                "0:1,0:2,0:3"))))
                .all()
                .get();
        setQuota(1e9);
        produce();
        transact();
        for (String protocol : PROTOCOLS) {
            consume(protocol);
        }
        admin.deleteConsumerGroups(PROTOCOLS.stream().map(name::concat).toList())
                .all()
                .get();
        consumeShared();
        setQuota(null);
        admin.deleteTopics(List.of(name)).all().get();
    }

    private void produce() {
        // These are older than segment.ms, so the next record rolls the segment, and the cleaner removes the first.
        var old = new ProducerRecord<>(name, 0, System.currentTimeMillis() - 120_000, "key", "old");
        Clients.write(servers, List.of(old, old), Map.of("client.id", name));
        Clients.write(servers, List.of(new ProducerRecord<>(name, "key", "new")), Map.of("client.id", name));
    }

    private void transact() throws Exception {
        try (var producer = Clients.producer(servers, Map.of("client.id", name, "transactional.id", name))) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(name, "key", "aborted")).get();
            producer.abortTransaction();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(name, "key", "committed")).get();
            producer.send(new ProducerRecord<>(Tenants.LASTING, "committed")).get();
            producer.commitTransaction();
        } catch (ExecutionException | KafkaException e) {
            // Transactional ids expire within seconds here. On a slow machine this one may go before its producer.
            assertThat(e).hasStackTraceContaining(InvalidPidMappingException.class.getName());
        }
    }

    /** Reads from the beginning until the log has been compacted. */
    private void consume(String protocol) {
        try (var consumer = Clients.consumer(
                servers,
                Map.of(
                        "client.id",
                        name,
                        "group.id",
                        name + protocol,
                        "group.protocol",
                        protocol,
                        "isolation.level",
                        "read_committed",
                        "fetch.max.wait.ms",
                        "100"))) {
            consumer.subscribe(List.of(name));
            Awaitility.await("compaction of " + name)
                    .pollInSameThread()
                    .atMost(TIMEOUT)
                    .until(() -> {
                        var records = consumer.poll(Duration.ofSeconds(1)).iterator();
                        if (!records.hasNext()) {
                            return false;
                        }
                        consumer.commitSync();
                        consumer.seekToBeginning(consumer.assignment());
                        return records.next().offset() > 0;
                    });
        }
    }

    private void consumeShared() throws Exception {
        String group = name + "share";
        admin.alterShareGroupOffsets(group, Map.of(new TopicPartition(name, 0), 0L))
                .all()
                .get();
        try (var consumer = ShareGroups.consumer(servers, group, name, Map.of("client.id", name))) {
            ShareGroups.consume(consumer, 1, record -> AcknowledgeType.ACCEPT);
        }
        Awaitility.await("deletion of " + group)
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(
                        () -> admin.deleteShareGroups(List.of(group)).all().get());
    }

    private void setQuota(@Nullable Double bytesPerSecond) throws Exception {
        var rates = Stream.of("producer_byte_rate", "consumer_byte_rate")
                .map(rate -> new ClientQuotaAlteration.Op(rate, bytesPerSecond))
                .toList();
        admin.alterClientQuotas(List.of(new ClientQuotaAlteration(
                        new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, name)), rates)))
                .all()
                .get();
    }
}
