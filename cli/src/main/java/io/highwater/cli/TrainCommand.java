package io.highwater.cli;

import io.highwater.broker.boot.Broker;
import io.highwater.broker.boot.StopRequest;
import io.highwater.cli.image.ImageSettings;
import io.highwater.scheduling.Clock;
import io.highwater.storage.dir.FileTree;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * {@code highwater train}: starts a broker in a temporary directory, writes and reads a record, and stops. The launcher
 * runs this once to create the class archive for later starts.
 */
final class TrainCommand extends Command {
    private static final Duration TIMEOUT = Duration.ofMinutes(2); // it also runs in an emulator

    TrainCommand() {
        super(Jvm.PLAIN, "train", "", "start and stop a node in a temporary directory, to make the class archive");
        NodeOptions.ignoreIn(this);
    }

    @Override
    int run() throws Exception {
        ForegroundNode.initializeSlowClasses(); // the archive must have those too that only a restart needs
        Path directory = Files.createTempDirectory("highwater-train-");
        try {
            // As in a container, so that the archive also has the classes for that.
            ImageNode node = ImageNode.of(
                    new ImageSettings(variables(directory), directory, ImageSettings.Purpose.START, null, note -> {}));
            Broker broker = node.start(new StopRequest());
            try {
                node.warnings(broker).forEach(shell::note);
                ImageNode.of(node.settings()).formatNew(out); // as a restart does
                var unusedLine = Commands.parse(List.of("start", "-c", "file", "--set", "a=b")); // outside a container
                boolean read = writeAndRead("127.0.0.1:" + broker.ports().get("PLAINTEXT"));
                return read ? 0 : 1;
            } finally {
                broker.stop();
            }
        } finally {
            FileTree.delete(directory);
        }
    }

    private static Map<String, String> variables(Path directory) {
        Map<String, String> variables = new HashMap<>();
        variables.put("KAFKA_CFG_LISTENERS", "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0");
        variables.put("KAFKA_LOG_DIRS", directory.resolve("data").toString());
        variables.put("KAFKA_OFFSETS_TOPIC_NUM_PARTITIONS", "1");
        variables.put("KAFKA_HIGHWATER_HTTP_HOST", "127.0.0.1");
        variables.put("KAFKA_HIGHWATER_HTTP_PORT", "0");
        return variables;
    }

    private static boolean writeAndRead(String servers) throws Exception {
        Map<String, Object> common =
                Map.of("bootstrap.servers", servers, "group.id", "train", "auto.offset.reset", "earliest");
        try (KafkaProducer<byte[], byte[]> producer =
                        new KafkaProducer<>(common, new ByteArraySerializer(), new ByteArraySerializer());
                KafkaConsumer<byte[], byte[]> consumer =
                        new KafkaConsumer<>(common, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            producer.send(new ProducerRecord<>("train", new byte[] {1})).get();
            consumer.subscribe(List.of("train"));
            long deadline = Clock.SYSTEM.nanos() + TIMEOUT.toNanos();
            boolean read = false;
            while (!read && Clock.SYSTEM.nanos() < deadline) {
                read = !consumer.poll(Duration.ofMillis(200)).isEmpty();
            }
            consumer.commitSync();
            return read;
        }
    }
}
