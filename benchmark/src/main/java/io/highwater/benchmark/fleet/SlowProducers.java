package io.highwater.benchmark.fleet;

import io.highwater.benchmark.load.MeasuredLoad;
import io.highwater.benchmark.nodes.FleetListeners;
import io.highwater.benchmark.nodes.MeasuredCluster;
import io.highwater.benchmark.nodes.MeasuredTopic;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;

/** Kafka's producers, which each send one large record over a slow link. Their time-outs are the defaults. */
public final class SlowProducers implements Fleet {
    private static final int RECORD_BYTES = 5_000_000;
    private static final int MAX_BYTES = 6_000_000;
    private static final int LINK_BYTES_PER_SECOND = 500_000;

    private final MeasuredCluster cluster;
    private final int count;
    private final byte[] value = new byte[RECORD_BYTES];

    public SlowProducers(MeasuredCluster cluster, int count) {
        this.cluster = cluster;
        this.count = count;
    }

    @Override
    public Round prepare(FaultCounts faults) throws Exception {
        MeasuredTopic topic = cluster.createTopic(12, Map.of("max.message.bytes", String.valueOf(MAX_BYTES)));
        FleetListeners listeners = cluster.fleetListeners();
        SlowLinks links = new SlowLinks(listeners.proxy(), listeners.behindProxy(), LINK_BYTES_PER_SECOND);
        Map<String, Object> settings =
                Map.of("bootstrap.servers", FleetListeners.text(listeners.proxy()), "max.request.size", MAX_BYTES);
        List<Producer<byte[], byte[]>> producers = Stream.generate(
                        () -> cluster.clients().producer(settings))
                .limit(count)
                .toList();
        return new Round() {
            @Override
            public void run() throws InterruptedException {
                ClientThreads.run(
                        producers,
                        faults,
                        producer -> producer.send(new ProducerRecord<>(topic.name(), value))
                                .get());
            }

            @Override
            public void finish() throws Exception {
                producers.forEach(producer -> ClientMetrics.addTo(faults, producer.metrics()));
                if (faults.errors() == 0) {
                    MeasuredLoad.expect("records", count, topic.records());
                }
                cluster.clear();
                links.close();
            }
        };
    }
}
