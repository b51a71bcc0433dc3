package io.highwater.benchmark.load;

import io.highwater.benchmark.load.DirectConnection.Frame;
import io.highwater.benchmark.nodes.MeasuredNode;
import io.highwater.benchmark.nodes.MeasuredTopic;
import java.util.Arrays;
import java.util.concurrent.atomic.LongAdder;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;

/**
 * Consumers that share the partitions of a {@link BulkWriter}'s topic, and read a range of offsets as fast as they
 * can, again and again. Each fetch asks for the next few of a consumer's partitions.
 */
final class BulkReads implements AutoCloseable {
    private static final int PARTITIONS_PER_FETCH = 8;

    /** The default of {@code max.partition.fetch.bytes}. */
    private static final int PARTITION_BYTES = 1 << 20;

    /** The last that names a topic. */
    private static final short VERSION = 12;

    private final MeasuredTopic topic;
    private final long firstOffset;
    private final long endOffset;
    private final int partitionsPerConsumer;
    private final LongAdder bytes = new LongAdder();
    private final DirectClients clients;

    /** By partition. Each element of both arrays belongs to one consumer's thread. */
    private final long[] nextOffsets;

    /** By consumer. */
    private final int[] partitionsAsked;

    /** Starts them. Their number divides that of the partitions. */
    BulkReads(MeasuredNode leader, BulkWriter writer, long firstOffset, int consumers) {
        topic = writer.topic();
        this.firstOffset = firstOffset;
        endOffset = writer.endOffset();
        partitionsPerConsumer = topic.partitionCount() / consumers;
        nextOffsets = new long[topic.partitionCount()];
        Arrays.fill(nextOffsets, firstOffset);
        partitionsAsked = new int[consumers];
        clients = new DirectClients(leader, consumers, this::fetch);
    }

    /** Of the whole batches that have arrived so far. */
    double mebibytes() {
        return (double) bytes.sum() / BulkWriter.MIB;
    }

    void stop() {
        clients.stop();
    }

    void finish() throws Exception {
        clients.finish();
    }

    @Override
    public void close() {
        clients.close();
    }

    private boolean fetch(int consumer, DirectConnection connection) throws Exception {
        var wanted = new FetchRequestData.FetchTopic().setTopic(topic.name());
        for (int i = 0; i < Math.min(PARTITIONS_PER_FETCH, partitionsPerConsumer); i++) {
            int partition = consumer * partitionsPerConsumer + partitionsAsked[consumer]++ % partitionsPerConsumer;
            wanted.partitions()
                    .add(new FetchRequestData.FetchPartition()
                            .setPartition(partition)
                            .setFetchOffset(nextOffsets[partition])
                            .setPartitionMaxBytes(PARTITION_BYTES));
        }
        var request = new FetchRequestData().setMaxWaitMs(500).setMinBytes(1);
        request.topics().add(wanted);
        var response = (FetchResponse) connection.ask(Frame.of(new FetchRequest(request, VERSION)));
        response.data().responses().forEach(found -> found.partitions().forEach(this::count));
        return true;
    }

    private void count(FetchResponseData.PartitionData found) {
        MeasuredLoad.expect("error code of a fetch", 0, found.errorCode());
        long next = nextOffsets[found.partitionIndex()];
        for (RecordBatch batch : FetchResponse.recordsOrFail(found).batches()) {
            MeasuredLoad.expect("offset read", next, batch.baseOffset());
            next = batch.nextOffset();
            bytes.add(batch.sizeInBytes());
        }
        nextOffsets[found.partitionIndex()] = next < endOffset ? next : firstOffset;
    }
}
