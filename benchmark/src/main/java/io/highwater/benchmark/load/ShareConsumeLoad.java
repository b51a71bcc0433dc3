package io.highwater.benchmark.load;

import io.highwater.benchmark.measure.Stopwatch;
import io.highwater.benchmark.measure.Turn;
import io.highwater.benchmark.nodes.MeasuredCluster;
import io.highwater.benchmark.nodes.Poll;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ShareConsumer;
import org.apache.kafka.common.config.ConfigResource;

/** Before each turn, records are written to 12 partitions. In the turn one share consumer accepts them all. */
public final class ShareConsumeLoad implements MeasuredLoad {
    private static final int RECORD_BYTES = 100;
    private static final int RECORDS_PER_TURN = 100_000;

    /** A topic with more is replaced. */
    private static final int MAX_RECORDS = 10_000_000;

    private final MeasuredCluster cluster;
    private CountingWriter writer;
    private ShareConsumer<byte[], byte[]> consumer;

    public ShareConsumeLoad(MeasuredCluster cluster) throws Exception {
        this.cluster = cluster;
        writer = ProduceLoad.newWriter(cluster, RECORD_BYTES);
        consumer = join(cluster, writer);
    }

    @Override
    public Turn turn() throws Exception {
        if (writer.sent() > MAX_RECORDS) {
            verify();
            cluster.clear();
            writer = ProduceLoad.newWriter(cluster, RECORD_BYTES);
            consumer = join(cluster, writer);
        }
        write(writer);
        Stopwatch watch = cluster.stopwatch();
        accept(consumer, writer, RECORDS_PER_TURN);
        Stopwatch.Cost cost = watch.stop();
        return Turn.warm(cost)
                .quotient("records/s", RECORDS_PER_TURN, cost.seconds())
                .quotient("CPU, s/million", cost.brokerCpu(), RECORDS_PER_TURN / 1e6);
    }

    @Override
    public void verify() throws Exception {
        writer.verify();
    }

    /** Returns when it has all partitions, and has accepted what they hold. */
    private static ShareConsumer<byte[], byte[]> join(MeasuredCluster cluster, CountingWriter writer) throws Exception {
        String group = writer.topic().name();
        var earliest =
                new AlterConfigOp(new ConfigEntry("share.auto.offset.reset", "earliest"), AlterConfigOp.OpType.SET);
        cluster.clients()
                .admin()
                .incrementalAlterConfigs(
                        Map.of(new ConfigResource(ConfigResource.Type.GROUP, group), List.of(earliest)))
                .all()
                .get();
        write(writer);
        // The last fetch of a turn finds nothing, and the commit waits for it.
        var consumer = cluster.clients().shareConsumer(Map.of("group.id", group, "fetch.max.wait.ms", 10));
        consumer.subscribe(List.of(writer.topic().name()));
        accept(consumer, writer, writer.sent());
        return consumer;
    }

    private static void write(CountingWriter writer) throws Exception {
        for (int i = 0; i < RECORDS_PER_TURN; i++) {
            writer.send();
        }
        writer.flush();
    }

    private static void accept(ShareConsumer<byte[], byte[]> consumer, CountingWriter writer, long count) {
        long read = 0;
        while (read < count) {
            var records = consumer.poll(Duration.ofSeconds(Poll.MAX_SECONDS));
            if (records.isEmpty()) {
                break;
            }
            for (ConsumerRecord<byte[], byte[]> record : records) {
                if (!writer.hasSent(record.value())) {
                    throw new IllegalStateException("read a record that was not sent: " + record);
                }
                read++;
            }
        }
        MeasuredLoad.expect("records accepted of " + writer.topic().name(), count, read);
        consumer.commitSync()
                .values()
                .forEach(failure -> failure.ifPresent(cause -> {
                    throw cause;
                }));
    }
}
