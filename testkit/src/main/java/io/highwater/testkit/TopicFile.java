package io.highwater.testkit;

import io.highwater.broker.boot.Reason;
import io.highwater.broker.config.Utf8Lines;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;

/** Writes the lines of a file to a topic: see {@link HighwaterTestCluster#produce}. */
final class TopicFile {
    private TopicFile() {}

    /** Returns the number of records when all are acknowledged. Ends at the first that cannot be sent. */
    static int produce(Map<String, Object> connection, String topic, Path file) {
        List<Future<RecordMetadata>> sent = new ArrayList<>();
        try (InputStream content = Files.newInputStream(file);
                KafkaProducer<String, String> producer =
                        new KafkaProducer<>(connection, new StringSerializer(), new StringSerializer())) {
            Utf8Lines lines = new Utf8Lines(content);
            for (String line = next(lines, 1); line != null; line = next(lines, sent.size() + 1)) {
                int tab = line.indexOf('\t');
                String key = tab < 0 ? null : line.substring(0, tab);
                Future<RecordMetadata> one = producer.send(new ProducerRecord<>(topic, key, line.substring(tab + 1)));
                sent.add(one);
                if (one.isDone()) {
                    one.get();
                }
            }
            producer.flush();
            for (Future<RecordMetadata> one : sent) {
                one.get();
            }
            return sent.size();
        } catch (IOException e) {
            throw new UncheckedIOException("could not read " + file + ": " + Reason.of(e), e);
        } catch (ExecutionException e) {
            throw new IllegalStateException("could not write " + file + " to the topic " + topic, e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while writing to the topic " + topic, e);
        }
    }

    private static @Nullable String next(Utf8Lines lines, int number) throws IOException {
        try {
            return lines.next();
        } catch (IOException e) {
            throw new IOException("line " + number + ": " + Reason.of(e), e);
        }
    }
}
