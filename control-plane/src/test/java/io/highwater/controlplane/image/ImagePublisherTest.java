package io.highwater.controlplane.image;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.PartitionChange;
import io.highwater.controlplane.quota.ClientQuotas;
import io.highwater.controlplane.quota.QuotaKind;
import java.lang.management.ManagementFactory;
import java.lang.ref.WeakReference;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Collection;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.metadata.ClientQuotaRecord;
import org.apache.kafka.common.metadata.PartitionChangeRecord;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.RemoveTopicRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.MetadataProvenance;
import org.apache.kafka.image.loader.LogDeltaManifest;
import org.apache.kafka.raft.LeaderAndEpoch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ImagePublisherTest {
    private static final int PARTITIONS = 20_000;

    private final Uuid topicId = Uuid.randomUuid();
    private final ImagePublisher publisher = new ImagePublisher(offset -> {});

    /** In time that grows with their number, not with its square: that would be a minute. */
    @Test
    @Tag("measure")
    void allPartitionsOfALargeTopicMayChangeAtOnce() {
        MetadataImage created = publish(MetadataImage.EMPTY, created());
        long startNanos = cpuNanos();

        MetadataDelta moved = ledBy(created, 2);
        publish(created, moved);

        assertThat(TimeUnit.NANOSECONDS.toSeconds(cpuNanos() - startNanos)).isLessThan(5);
        Collection<PartitionChange> changes = publisher.changeOf(moved).changedPartitions();
        assertThat(changes).hasSize(PARTITIONS).allSatisfy(change -> {
            assertThat(change.before()).isNotNull();
            assertThat(change.after().leader()).isEqualTo(2);
        });
    }

    @Test
    void aTopicThatIsReadFromAnOldImageAfterItsDeletionIsForgotten() {
        MetadataDelta creation = created();
        Uuid other = Uuid.randomUuid();
        creation.replay(new TopicRecord().setName("other").setTopicId(other));
        MetadataImage both = publish(MetadataImage.EMPTY, creation);
        ClusterImage old = publisher.image();
        MetadataImage one = publish(both, deleted(both, topicId));
        var view = new WeakReference<>(old.topic(topicId));
        assertThat(view.get()).isNotNull();

        publish(one, deleted(one, other));

        System.gc();
        assertThat(view.get()).isNull();
    }

    @Test
    void quotasThatFollowTheChangesEqualThoseOfTheWholeImage() throws UnknownHostException {
        Random random = new Random(1);
        InetAddress address = InetAddress.getByName("10.0.0.1");
        MetadataImage image = MetadataImage.EMPTY;
        for (int step = 1; step <= 500; step++) {
            MetadataDelta delta = new MetadataDelta.Builder().setImage(image).build();
            String type = List.of("user", "client-id", "ip").get(random.nextInt(3));
            QuotaKind rate = random.nextBoolean() ? QuotaKind.PRODUCE : QuotaKind.FETCH;
            QuotaKind changed = type.equals("ip") ? QuotaKind.CONNECTION : rate;
            delta.replay(new ClientQuotaRecord()
                    .setEntity(List.of(new ClientQuotaRecord.EntityData()
                            .setEntityType(type)
                            .setEntityName(random.nextBoolean() ? "10.0.0.1" : null)))
                    .setKey(changed.settingName())
                    .setValue(step)
                    .setRemove(random.nextInt(4) > 0));

            image = publish(image, delta);

            ClientQuotas followed = publisher.image().clientQuotas();
            ClientQuotas whole = new ClientQuotas(image.clientQuotas());
            assertThat(followed.limitClients()).isEqualTo(whole.limitClients());
            assertThat(followed.connectionsPerSecond(address)).isEqualTo(whole.connectionsPerSecond(address));
            for (QuotaKind kind : QuotaKind.values()) {
                assertThat(followed.of(kind, "10.0.0.1", "app")).isEqualTo(whole.of(kind, "10.0.0.1", "app"));
            }
        }
    }

    private static MetadataDelta deleted(MetadataImage image, Uuid id) {
        MetadataDelta delta = new MetadataDelta.Builder().setImage(image).build();
        delta.replay(new RemoveTopicRecord().setTopicId(id));
        return delta;
    }

    private MetadataDelta created() {
        MetadataDelta delta =
                new MetadataDelta.Builder().setImage(MetadataImage.EMPTY).build();
        delta.replay(new TopicRecord().setName("orders").setTopicId(topicId));
        for (int index = 0; index < PARTITIONS; index++) {
            delta.replay(new PartitionRecord()
                    .setTopicId(topicId)
                    .setPartitionId(index)
                    .setReplicas(List.of(1, 2))
                    .setIsr(List.of(1, 2))
                    .setLeader(1));
        }
        return delta;
    }

    private MetadataDelta ledBy(MetadataImage image, int leader) {
        MetadataDelta delta = new MetadataDelta.Builder().setImage(image).build();
        for (int index = 0; index < PARTITIONS; index++) {
            delta.replay(new PartitionChangeRecord()
                    .setTopicId(topicId)
                    .setPartitionId(index)
                    .setLeader(leader)
                    .setIsr(List.of(leader)));
        }
        return delta;
    }

    private MetadataImage publish(MetadataImage before, MetadataDelta delta) {
        MetadataProvenance provenance =
                new MetadataProvenance(before.provenance().lastContainedOffset() + 1, 1, 1, true);
        MetadataImage after = delta.apply(provenance);
        publisher.onMetadataUpdate(
                delta,
                after,
                new LogDeltaManifest.Builder()
                        .provenance(provenance)
                        .leaderAndEpoch(LeaderAndEpoch.UNKNOWN)
                        .numBatches(1)
                        .elapsedNs(1)
                        .numBytes(1)
                        .build());
        return after;
    }

    private static long cpuNanos() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }
}
