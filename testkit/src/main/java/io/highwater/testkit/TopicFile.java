package io.highwater.testkit;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.StringSerializer;

/** Writes the lines of a file to a topic: see {@link HighwaterTestCluster#produce}. */
final class TopicFile {
    private TopicFile() {}

    /** Returns the number of records when all are acknowledged. Ends at the first that fails. */
    static int produce(Map<String, Object> connection, String topic, Path file) {
        Map<String, Object> settings = new HashMap<>(connection);
        settings.put("max.block.ms", Await.TIMEOUT.toMillis());
        String what = "write " + file + " to the topic " + topic;
        List<Future<RecordMetadata>> sent = new ArrayList<>();
        KafkaProducer<String, String> producer =
                new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
        try (BufferedReader lines = Files.newBufferedReader(file)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                int tab = line.indexOf('\t');
                String key = tab < 0 ? null : line.substring(0, tab);
                Future<RecordMetadata> one = producer.send(new ProducerRecord<>(topic, key, line.substring(tab + 1)));
                sent.add(one);
                if (one.isDone()) {
                    OwnClients.await(one, what);
                }
            }
            sent.forEach(one -> OwnClients.await(one, what));
            return sent.size();
        } catch (IOException e) {
            throw new UncheckedIOException("could not read " + file, e);
        } finally {
            producer.close(Duration.ZERO);
        }
    }
}
