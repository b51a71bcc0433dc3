package io.highwater.benchmark.commands;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * The reverse of {@link PlainDecoder}: Java's producer with default settings, and the library's own parser for each line. The
 * arguments are the address, the topic, the format and the file.
 */
public final class PlainEncoder {
    private PlainEncoder() {}

    public static void main(String[] arguments) throws IOException {
        OrderFormat format = OrderFormat.valueOf(arguments[2]);
        Map<String, Object> settings = Map.of("bootstrap.servers", arguments[0]);
        try (var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
                BufferedReader lines = Files.newBufferedReader(Path.of(arguments[3]))) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                var unused = producer.send(new ProducerRecord<>(arguments[1], format.encode(line)));
            }
        }
    }
}
