package io.highwater.itests.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.itests.rig.Clients;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** Producers of Java and librdkafka that outlive one power cut, most of them inside a transaction. For one thread. */
final class SurvivingProducers implements AutoCloseable {
    static final String TOPIC = "transfers";

    /** Ends the name of a producer that begins its transactions with an offset of a group. */
    private static final String OFFSET_FIRST = "offset-first";

    /** When a record is written. */
    enum Moment {
        BEFORE_THE_SYNC,
        BEFORE_THE_CUT,
        AFTER_THE_RESTART
    }

    private final String servers;
    private final List<Survivor> all = new ArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();

    /** One transaction, which writes its name to partition 0 and then to partition 1. */
    private static final class Survivor {
        final String name;
        final List<Moment> writes;
        final TransactionalProducer producer;

        Survivor(String name, List<Moment> writes, Function<String, TransactionalProducer> client) {
            this.name = name;
            this.writes = writes;
            this.producer = client.apply(name);
            producer.begin();
        }

        void write(Moment now) {
            IntStream.range(0, 2)
                    .filter(partition -> writes.get(partition) == now)
                    .forEach(partition -> producer.send(partition, name));
        }

        /** Commits, and then commits another transaction. */
        void finish() {
            sendOffsetIfFirst();
            write(Moment.AFTER_THE_RESTART);
            producer.commit();
            producer.begin();
            sendOffsetIfFirst();
            IntStream.range(0, 2).forEach(partition -> producer.send(partition, name + "-next"));
            producer.commit();
        }

        /** librdkafka 2.14 can hang for ever if it sends an offset while its group's coordinator leaves the metadata. */
        boolean needsLiveBrokers() {
            return name.endsWith(OFFSET_FIRST) && producer instanceof TransactionalProducer.Librdkafka;
        }

        private void sendOffsetIfFirst() {
            if (name.endsWith(OFFSET_FIRST)) {
                producer.sendOffset();
            }
        }
    }

    /** For each client, one producer for each pair of moments, and an idle one that will send an offset first. */
    SurvivingProducers(String servers, int cut) {
        this.servers = servers;
        Map<String, Function<String, TransactionalProducer>> clients = Map.of(
                "java", id -> new TransactionalProducer.Java(servers, id, TOPIC),
                "librdkafka", id -> new TransactionalProducer.Librdkafka(servers, id, TOPIC));
        List<CompletableFuture<Survivor>> starts = new ArrayList<>();
        clients.forEach((kind, client) -> {
            List<Moment> idle = List.of(Moment.AFTER_THE_RESTART, Moment.AFTER_THE_RESTART);
            starts.add(CompletableFuture.supplyAsync(
                    () -> new Survivor(kind + "-" + cut + "-" + OFFSET_FIRST, idle, client), threads));
            for (Moment first : Moment.values()) {
                for (Moment second : EnumSet.range(first, Moment.AFTER_THE_RESTART)) {
                    String name = "%s-%d-%s-%s".formatted(kind, cut, first, second);
                    starts.add(CompletableFuture.supplyAsync(
                            () -> new Survivor(name, List.of(first, second), client), threads));
                }
            }
        });
        starts.forEach(start -> all.add(start.join()));
    }

    void write(Moment now) {
        together(survivor -> survivor.write(now));
    }

    /** While the nodes start. */
    void finishEarly() {
        together(survivor -> {
            if (!survivor.needsLiveBrokers()) {
                survivor.finish();
            }
        });
    }

    /** When all brokers are back. */
    void finishTheRest() {
        all.stream().filter(Survivor::needsLiveBrokers).forEach(Survivor::finish);
    }

    /** Each commit is whole. No transaction may be open any more. */
    void check() {
        List<String> read =
                Clients.readAll(servers, TOPIC, CutWorkload.clientSettings("isolation.level", "read_committed"))
                        .stream()
                        .map(ConsumerRecord::value)
                        .toList();
        for (Survivor one : all) {
            assertThat(Collections.frequency(read, one.name))
                    .as("records of %s", one.name)
                    .isEqualTo(2);
            assertThat(Collections.frequency(read, one.name + "-next"))
                    .as("records after %s", one.name)
                    .isEqualTo(2);
        }
    }

    @Override
    public void close() {
        all.forEach(survivor -> survivor.producer.close());
        threads.shutdownNow();
    }

    private void together(Consumer<Survivor> step) {
        all.stream()
                .map(survivor -> CompletableFuture.runAsync(() -> step.accept(survivor), threads)
                        .exceptionally(failure -> {
                            throw new AssertionError(survivor.name + " has failed", failure);
                        }))
                .toList()
                .forEach(CompletableFuture::join);
    }
}
