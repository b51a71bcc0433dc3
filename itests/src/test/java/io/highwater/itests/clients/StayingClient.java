package io.highwater.itests.clients;

import io.highwater.harness.OwnThread;
import io.highwater.itests.rig.Clients;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.apache.kafka.clients.producer.ProducerRecord;

/** An application that stays connected for many tests: it writes to a topic, and reads it in a group of its own. */
record StayingClient(String name, Consumer<String> writer, Set<String> received, Runnable closer) {
    static StayingClient java(String servers, String topic, String protocol) {
        var producer = Clients.producer(servers, Map.of());
        Set<String> received = ConcurrentHashMap.newKeySet();
        var isClosed = new AtomicBoolean();
        Runnable read = () -> {
            try (var consumer = Clients.consumer(
                    servers,
                    Map.of(
                            "group.id",
                            protocol,
                            "group.protocol",
                            protocol,
                            "auto.offset.reset",
                            "earliest",
                            "enable.auto.commit",
                            "true"))) {
                consumer.subscribe(List.of(topic));
                while (!isClosed.get()) {
                    consumer.poll(Duration.ofMillis(100)).forEach(record -> received.add(record.value()));
                }
            }
        };
        var reading = OwnThread.run(read);
        return new StayingClient(
                "java-" + protocol,
                value -> {
                    var unused = producer.send(new ProducerRecord<>(topic, value, value));
                },
                received,
                () -> {
                    isClosed.set(true);
                    producer.close(Duration.ZERO);
                    reading.join();
                });
    }

    static StayingClient script(String name, String... command) throws IOException {
        Process process =
                builder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
        Set<String> received = ConcurrentHashMap.newKeySet();
        new Thread(() -> process.inputReader().lines().forEach(received::add)).start();
        return new StayingClient(
                name,
                new PrintWriter(process.outputWriter(), true)::println,
                received,
                process.toHandle()::destroyForcibly);
    }

    static boolean succeeds(String... command) throws InterruptedException {
        try {
            return builder(command).start().waitFor() == 0;
        } catch (IOException notInstalled) {
            return false;
        }
    }

    private static ProcessBuilder builder(String... command) {
        var builder = new ProcessBuilder(command);
        builder.environment().putIfAbsent("NODE_PATH", "../samples/node/node_modules");
        return builder;
    }
}
