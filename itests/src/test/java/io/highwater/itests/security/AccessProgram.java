package io.highwater.itests.security;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Writes and reads a record with the settings of each file in a directory, and prints the results. Runs in its own
 * process with any version of kafka-clients since 2.8, and uses only its API.
 */
final class AccessProgram {
    static final String DONE = "done";
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private AccessProgram() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        try (Stream<Path> files = Files.list(Path.of(arguments[0]))) {
            for (Path file : files.toList()) {
                Properties settings = new Properties();
                try (InputStream in = Files.newInputStream(file)) {
                    settings.load(in);
                }
                System.out.println(file.getFileName() + ": " + result(settings));
            }
        }
    }

    static String result(Properties settings) throws InterruptedException {
        String topic = settings.getProperty("topic");
        return write(settings, topic) + ", " + read(settings, topic);
    }

    private static String write(Properties settings, String topic) throws InterruptedException {
        Properties all = new Properties();
        all.putAll(settings);
        all.put("enable.idempotence", "true");
        all.put("max.block.ms", TIMEOUT.toMillis());
        try (KafkaProducer<String, String> producer =
                new KafkaProducer<>(all, new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>(topic, "a record")).get();
            return DONE;
        } catch (ExecutionException e) {
            return inWords(Objects.requireNonNull(e.getCause()));
        } catch (KafkaException e) {
            return inWords(e);
        }
    }

    /** Reads the first record and commits its offset. */
    private static String read(Properties settings, String topic) {
        Properties all = new Properties();
        all.putAll(settings);
        all.put("group.id", "readers");
        all.put("fetch.max.wait.ms", "10"); // with Kafka, closing waits for the last fetch
        try (KafkaConsumer<String, String> consumer =
                new KafkaConsumer<>(all, new StringDeserializer(), new StringDeserializer())) {
            List<TopicPartition> partitions = List.of(new TopicPartition(topic, 0));
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            if (consumer.poll(TIMEOUT).isEmpty()) {
                return "no record";
            }
            consumer.commitSync();
            return DONE;
        } catch (KafkaException e) {
            return inWords(e);
        }
    }

    /** Without the text after a failed handshake, which depends on how much of it the client has sent before. */
    private static String inWords(Throwable e) {
        String name = e.getClass().getSimpleName();
        return e instanceof SslAuthenticationException ? name : name + ": " + e.getMessage();
    }
}
