package io.highwater.itests.released;

import static io.highwater.itests.released.BuildCluster.eventually;

import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.NodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * The transactional ids of a node that was killed, from 0.5 on. It is stopped cleanly afterwards, so only its records
 * still tell of the doubt.
 */
final class IdsInDoubt {
    static final String DATA = "doubted.zip";
    static final String TOPIC = "transfers";

    /** Has got another producer since the kill. */
    static final String REPLACED = "replaced";

    /** Still has the producer id that is in doubt. */
    static final String WAITING = "waiting";

    private static final String HOLDERS = "doubted.txt";

    private IdsInDoubt() {}

    /** A producer of a transactional id, after its last transaction. */
    record Holder(String id, long producerId, short epoch) {
        static void write(Path file, List<Holder> holders) throws IOException {
            Files.write(
                    file,
                    holders.stream()
                            .map(each -> each.id + " " + each.producerId + " " + each.epoch)
                            .toList());
        }

        static List<Holder> read(Path file) throws IOException {
            return Files.readAllLines(file).stream()
                    .map(line -> line.split(" ", -1))
                    .map(words -> new Holder(words[0], Long.parseLong(words[1]), Short.parseShort(words[2])))
                    .toList();
        }
    }

    static void record(Build build, Release release, Path scratch) throws Exception {
        try (BuildCluster cluster = new BuildCluster(build, scratch)) {
            NodeProcess node = cluster.startFirst(Map.of());
            List<Holder> holders =
                    new ArrayList<>(List.of(commit(node.address(), REPLACED), commit(node.address(), WAITING)));
            node.kill();
            holders.add(commit(cluster.startFirst(Map.of()).address(), REPLACED));
            node.stop();
            Holder.write(release.file(HOLDERS), holders);
            Archives.pack(node.data(), release.file(DATA));
        }
    }

    /** Oldest first, beginning with that of {@link #REPLACED}. */
    static List<Holder> holders(Release release) throws IOException {
        return Holder.read(release.file(HOLDERS));
    }

    /** A new producer takes the id, and commits it as a record. */
    static Holder commit(String address, String id) throws Exception {
        try (KafkaProducer<String, String> producer = Clients.producer(address, Map.of("transactional.id", id));
                Admin admin = Admin.create(Map.of("bootstrap.servers", address))) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(TOPIC, id)).get();
            producer.commitTransaction();
            var ended = eventually()
                    .until(
                            () -> admin.describeTransactions(List.of(id))
                                    .description(id)
                                    .get(),
                            each -> each.state() == TransactionState.COMPLETE_COMMIT);
            return new Holder(id, ended.producerId(), (short) ended.producerEpoch());
        }
    }
}
