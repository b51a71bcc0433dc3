package io.highwater.broker.interleaving.scenario;

import io.highwater.broker.coordinator.Coordinators;
import io.highwater.broker.coordinator.LocalStateTopic;
import io.highwater.broker.interleaving.judge.Faults;
import io.highwater.broker.interleaving.judge.Truth;
import io.highwater.broker.interleaving.schedule.Accesses;
import io.highwater.broker.interleaving.schedule.Tasks;
import io.highwater.broker.partition.RemoteLogs;
import io.vertx.core.Future;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.MetadataProvenance;

/** A coordinator on a real replica. It has confirmed one write, and another waits for the follower. */
final class SweptCoordinator implements Fixture {
    private static final String METADATA = "metadata";
    private static final String FETCHER = "fetcher";

    static final List<Operation<SweptCoordinator>> OPERATIONS = List.of(
            Operation.of("write", swept -> swept.write("third-id"), "writer"),
            Operation.of("commit", swept -> swept.other.catchUp(), "follower"),
            Operation.of("depose-fetcher-first", swept -> swept.depose(true), METADATA),
            Operation.of("depose-coordinator-first", swept -> swept.depose(false), METADATA),
            Operation.of("follow", SweptCoordinator::follow, FETCHER),
            Operation.of("reelect", SweptCoordinator::lead, METADATA, FETCHER),
            Operation.of(
                    "depose-and-return",
                    swept -> {
                        swept.depose(true);
                        swept.follow();
                        swept.lead();
                    },
                    METADATA,
                    FETCHER));

    /** Kafka's coordinators take their timestamps from the machine's clock. */
    private static final Map<String, String> SETTINGS = Map.of(
            "segment.index.bytes", "512", "max.message.bytes", "4096", "message.timestamp.type", "LogAppendTime");

    /** Of a type that a load skips. */
    private static final byte[] UNKNOWN_KEY = {99, 99};

    private final Truth truth = new Truth();
    private final SweptNode node;
    private final OtherBroker other;
    private final CoordinatorKind.Started started;
    private final Set<String> waiting = new HashSet<>();

    /** By id: where the follower's log ended when the write was confirmed. */
    private final Map<String, Long> confirmed = new TreeMap<>();

    private boolean fetcherKnowsRole;

    SweptCoordinator(CoordinatorKind kind, Path home) throws Exception {
        node = new SweptNode(List.of(home), kind.topic, SETTINGS, RemoteLogs.NONE);
        other = new OtherBroker(node, truth);
        started = kind.start(new LocalStateTopic(
                node.partitions,
                kind.topic,
                (id, producer, epoch, asked, adds) -> Future.failedFuture("no write is in a transaction")));
        Coordinators coordinators = new Coordinators();
        coordinators.add(started.coordinator());
        node.listeners.add(coordinators);
        MetadataDelta delta =
                new MetadataDelta.Builder().setImage(MetadataImage.EMPTY).build();
        delta.replay(new TopicRecord().setName(kind.topic).setTopicId(SweptNode.TOPIC_ID));
        delta.replay(new PartitionRecord()
                .setTopicId(SweptNode.TOPIC_ID)
                .setPartitionId(0)
                .setReplicas(List.of(SweptNode.ID)));
        started.coordinator().onMetadataUpdate(delta, delta.apply(new MetadataProvenance(0, 0, 0, true)));
        node.elect(SweptNode.ID, 0);
        write("first-id");
        other.catchUp();
        write("second-id");
    }

    private void write(String id) {
        waiting.add(id);
        var unused = started.write().apply(id).whenComplete((code, failure) -> {
            Errors error = failure == null ? Errors.forCode(code) : Errors.forException(failure);
            waiting.remove(id);
            if (error == Errors.NONE) {
                confirmed.put(id, truth.replicatedEnd);
            } else {
                Faults.check(truth.mayRefuse && error.name().contains("COORDINATOR"), "a write gets " + error);
            }
        });
        Tasks.finish();
    }

    private void depose(boolean isFetcherFirst) {
        node.listeners.add(isFetcherFirst ? 0 : node.listeners.size(), partition -> {
            Accesses.object(this, "", true, "fetcher");
            fetcherKnowsRole = true;
        });
        other.takeOver();
    }

    /** The replica truncates, and its high watermark passes the offsets of the writes that it has lost. */
    private void follow() {
        Accesses.object(this, "", false, "fetcher");
        if (fetcherKnowsRole) {
            other.diverge(0);
            for (int i = 0; i < 3; i++) {
                other.send(1, new SimpleRecord(Writers.timestampOf(i), UNKNOWN_KEY, new byte[2]));
            }
        }
    }

    private void lead() {
        truth.mayRefuse = true;
        node.elect(SweptNode.ID, 2);
        truth.isDeposed = false;
        other.catchUp();
    }

    @Override
    public void judge() throws IOException {
        if (!truth.isDeposed) {
            truth.mayRefuse = false;
            write("last-id");
            other.catchUp();
        }
        Faults.check(waiting.isEmpty(), "a write waits until its timeout");
        Map<Long, String> keys = new HashMap<>();
        for (RecordBatch batch :
                FolderCopy.of(node.partition().log().directory()).batches()) {
            batch.forEach(record -> keys.put(record.offset(), Utils.utf8(record.key())));
        }
        confirmed.forEach((id, replicatedEnd) -> Faults.check(
                keys.entrySet().stream()
                        .anyMatch(key ->
                                key.getKey() < replicatedEnd && key.getValue().contains(id)),
                "the write of " + id + " is confirmed, but was truncated or not replicated"));
    }

    @Override
    public void close() throws IOException {
        started.coordinator().close();
        node.kill();
    }
}
