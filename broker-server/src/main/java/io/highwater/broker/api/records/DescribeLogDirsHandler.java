package io.highwater.broker.api.records;

import io.highwater.broker.api.ApiHandler;
import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.disk.DirectoryDisk;
import io.highwater.broker.disk.DiskWorkers;
import io.highwater.broker.inspection.DirectoryDevice;
import io.highwater.broker.inspection.HealthAnswer;
import io.highwater.broker.inspection.LeaderChangeField;
import io.highwater.broker.inspection.NewReplicasField;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.replicas.ArrivingReplica;
import io.highwater.broker.replicas.DirectoryView;
import io.highwater.broker.replicas.LeaderChanges;
import io.highwater.broker.replicas.Partitions;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.SupportedFeatures;
import io.highwater.controlplane.access.AccessRule;
import io.highwater.controlplane.access.ClientRequest;
import io.highwater.replication.DiskHealth;
import io.highwater.storage.dir.DiskSpace;
import io.vertx.core.Future;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData.DescribableLogDirTopic;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsPartition;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsTopic;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Returns the replicas in each log directory, and their sizes. Runs on a disk worker. v4: total and free space of the
 * disks. Other brokers also get a {@link HealthAnswer}, and each {@link DirectoryDevice}. The balancer's
 * {@link LeaderChangeField} is answered instead of all that.
 */
public final class DescribeLogDirsHandler implements ApiHandler<DescribeLogDirsRequestData> {
    /** The end of the client id with which brokers ask each other whether they are well. */
    public static final String DISK_WATCH = "disk-watch";

    private static final short TAGGED_FROM = 2;

    private final Partitions partitions;
    private final DiskWorkers disk;
    private final Supplier<ClusterImage> image;
    private final Supplier<HealthAnswer> health;

    /** Describes the directories of {@code partitions}. */
    public DescribeLogDirsHandler(
            Partitions partitions, DiskWorkers disk, Supplier<ClusterImage> image, Supplier<HealthAnswer> health) {
        this.health = health;
        this.image = image;
        this.partitions = partitions;
        this.disk = disk;
    }

    /** Brokers need no further right to ask each other whether they are well. */
    static AccessRule<DescribeLogDirsRequestData> access() {
        AccessRule<DescribeLogDirsRequestData> describe = AccessRule.cluster(AclOperation.DESCRIBE);
        AccessRule<DescribeLogDirsRequestData> ofBrokers = describe.unlessOnCluster(AclOperation.CLUSTER_ACTION);
        AccessRule<DescribeLogDirsRequestData> onlyBrokers = AccessRule.cluster(AclOperation.CLUSTER_ACTION);
        return (request, body) -> LeaderChangeField.read(body.unknownTaggedFields()) != null
                ? onlyBrokers.check(request, body)
                : (asksForHealth(request) ? ofBrokers : describe).check(request, body);
    }

    private static boolean isOfBroker(ClientRequest request) {
        return request.clientId().startsWith("broker-") && request.version() >= TAGGED_FROM;
    }

    private static boolean asksForHealth(ClientRequest request) {
        return isOfBroker(request) && request.clientId().endsWith(DISK_WATCH);
    }

    @Override
    public Future<@Nullable ApiMessage> handle(ApiRequest request, DescribeLogDirsRequestData body) {
        LeaderChangeField change = LeaderChangeField.read(body.unknownTaggedFields());
        if (change != null) {
            return prepare(change);
        }
        if (asksForHealth(request)) {
            return Future.succeededFuture(health());
        }
        return disk.submit(() -> {
            DescribeLogDirsResponseData response = new DescribeLogDirsResponseData();
            for (DirectoryView directory : partitions.directories()) {
                DescribeLogDirsResult result = describe(directory, body.topics());
                if (isOfBroker(request) && result.errorCode() == Errors.NONE.code()) {
                    DirectoryDevice.addTo(result, directory.path());
                }
                response.results().add(result);
            }
            return isOfBroker(request) ? NewReplicasField.addTo(health.get().addTo(response)) : response;
        });
    }

    private Future<@Nullable ApiMessage> prepare(LeaderChangeField change) {
        var leaders = new LeaderChanges(partitions, task -> disk.after(0, "prepare a change of leaders", task::run));
        return Future.fromCompletionStage(leaders.prepare(change)).map(answer -> {
            DescribeLogDirsResponseData response = new DescribeLogDirsResponseData();
            response.unknownTaggedFields().add(answer.write());
            return response;
        });
    }

    /**
     * Only for brokers: tools would take a directory with an error for a broken one. The error says that it cannot take
     * over work at this moment, which also holds for a disk that is only doubtful.
     */
    private DescribeLogDirsResponseData health() {
        DescribeLogDirsResponseData response = new DescribeLogDirsResponseData();
        HealthAnswer own = health.get();
        boolean isWell = own.isWell() && !partitions.isAnyDirectoryFull();
        for (DirectoryDisk each : partitions.disks()) {
            Errors error = isWell && each.state() == DiskHealth.State.WELL ? Errors.NONE : Errors.REQUEST_TIMED_OUT;
            response.results()
                    .add(new DescribeLogDirsResult()
                            .setLogDir(each.path().toString())
                            .setErrorCode(error.code()));
        }
        return own.addTo(response);
    }

    private DescribeLogDirsResult describe(
            DirectoryView directory, DescribeLogDirsRequestData.@Nullable DescribableLogDirTopicCollection wanted) {
        DescribeLogDirsResult result = new DescribeLogDirsResult()
                .setLogDir(directory.path().toAbsolutePath().toString())
                .setIsCordoned(directory.cordoned() && SupportedFeatures.knowsCordonedDirectories(image.get()));
        if (!directory.online()) {
            return result.setErrorCode(Errors.KAFKA_STORAGE_ERROR.code());
        }
        Map<String, DescribeLogDirsTopic> topics = new TreeMap<>();
        for (Partition partition : directory.partitions()) {
            TopicPartition name = partition.topicPartition();
            if (isWanted(name, wanted)) {
                topics.computeIfAbsent(name.topic(), topic -> new DescribeLogDirsTopic().setName(topic))
                        .partitions()
                        .add(new DescribeLogDirsPartition()
                                .setPartitionIndex(name.partition())
                                .setPartitionSize(partition.log().sizeBytes())
                                .setOffsetLag(Math.max(0, partition.highWatermark() - partition.logEndOffset())));
            }
        }
        for (ArrivingReplica replica : directory.arriving()) {
            TopicPartition name = replica.partition();
            if (isWanted(name, wanted)) {
                topics.computeIfAbsent(name.topic(), topic -> new DescribeLogDirsTopic().setName(topic))
                        .partitions()
                        .add(new DescribeLogDirsPartition()
                                .setPartitionIndex(name.partition())
                                .setPartitionSize(replica.sizeBytes())
                                .setOffsetLag(replica.offsetLag())
                                .setIsFutureKey(true));
            }
        }
        result.topics().addAll(topics.values());
        try {
            DiskSpace store = DiskSpace.of(directory.path());
            return result.setTotalBytes(store.totalBytes()).setUsableBytes(store.usableBytes());
        } catch (IOException e) {
            return result.setErrorCode(Errors.KAFKA_STORAGE_ERROR.code());
        }
    }

    private static boolean isWanted(
            TopicPartition name, DescribeLogDirsRequestData.@Nullable DescribableLogDirTopicCollection wanted) {
        if (wanted == null) {
            return true;
        }
        DescribableLogDirTopic topic = wanted.find(name.topic());
        return topic != null && topic.partitions().contains(name.partition());
    }
}
