package io.highwater.benchmark.network;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.highwater.benchmark.load.LibrdkafkaClient;
import io.highwater.benchmark.nodes.OpenClients;
import io.highwater.benchmark.nodes.Poll;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;

/** One producer that writes to the partitions in turn. A record's key names the client, and its value is its number. */
final class NumberedWriter {
    static final int PER_SECOND = 120;

    /** Those with {@code acks=1} are last, because some rows lack their columns. */
    enum Client {
        JAVA("Java"),
        LIBRDKAFKA("librdkafka"),
        JAVA_ACKS_ONE("Java, `acks=1`"),
        LIBRDKAFKA_ACKS_ONE("librdkafka, `acks=1`");

        final String title;

        Client(String title) {
            this.title = title;
        }

        boolean hasAcksOne() {
            return this == JAVA_ACKS_ONE || this == LIBRDKAFKA_ACKS_ONE;
        }
    }

    private interface Sender {
        void send(int partition, int number) throws IOException;
    }

    private final Client client;
    private final Future<?> writing;

    /** Guarded by this, as is {@link #acknowledged}. */
    private final BitSet answered = new BitSet();

    private final BitSet acknowledged = new BitSet();
    private volatile int sent;
    private volatile boolean isWriting = true;

    NumberedWriter(Client client, OpenClients clients, String topic, ExecutorService threads) throws IOException {
        this.client = client;
        Sender sender = switch (client) {
            case JAVA, JAVA_ACKS_ONE -> java(clients, topic);
            case LIBRDKAFKA, LIBRDKAFKA_ACKS_ONE -> librdkafka(clients, topic, threads);
        };
        writing = threads.submit(() -> write(sender));
    }

    /** Waits for the answers to all records that were sent so far, and to the first at the steady rate. */
    void awaitAnswers() throws Exception {
        int count = Math.max(sent, OutageTopic.PARTITIONS + 1);
        Poll.until("the answers to " + client, () -> {
            if (writing.isDone()) {
                writing.get();
            }
            return areAnswered(count);
        });
    }

    void stop() throws Exception {
        isWriting = false;
        writing.get();
    }

    /** @param stored by key, the numbers in each partition */
    synchronized Damage damage(Map<String, List<List<Integer>>> stored) {
        return Damage.of(
                acknowledged,
                answered.cardinality() - acknowledged.cardinality(),
                stored.getOrDefault(client.name(), List.of()));
    }

    private boolean write(Sender sender) throws Exception {
        // Only one record for each partition at first, so that the retries at a new topic reorder none.
        while (sent < OutageTopic.PARTITIONS) {
            sendNext(sender);
        }
        Poll.until("the first answers to " + client, () -> areAnswered(OutageTopic.PARTITIONS));
        for (long dueNanos = System.nanoTime(); isWriting; dueNanos += 1_000_000_000 / PER_SECOND) {
            TimeUnit.NANOSECONDS.sleep(dueNanos - System.nanoTime());
            sendNext(sender);
        }
        return true;
    }

    private void sendNext(Sender sender) throws IOException {
        int number = sent;
        sender.send(number % OutageTopic.PARTITIONS, number);
        sent = number + 1;
    }

    private synchronized void onAnswered(int number, boolean isAcknowledged) {
        answered.set(number);
        acknowledged.set(number, isAcknowledged);
    }

    private synchronized boolean areAnswered(int count) {
        return answered.nextClearBit(0) >= count;
    }

    private Sender java(OpenClients clients, String topic) {
        Producer<byte[], byte[]> producer = clients.producer(client.hasAcksOne() ? Map.of("acks", "1") : Map.of());
        byte[] key = client.name().getBytes(UTF_8);
        return (partition, number) -> {
            var unused = producer.send(
                    new ProducerRecord<>(
                            topic, partition, key, Integer.toString(number).getBytes(UTF_8)),
                    (position, error) -> onAnswered(number, error == null));
        };
    }

    private Sender librdkafka(OpenClients clients, String topic, ExecutorService threads) throws IOException {
        List<String> words = new ArrayList<>(List.of(topic));
        if (client.hasAcksOne()) {
            words.add("acks=1");
        }
        Process process = LibrdkafkaClient.start("numbered_writer.py", clients, words);
        var unused = threads.submit(() -> process.inputReader(UTF_8)
                .lines()
                .map(line -> line.split(" ", -1))
                .forEach(answer -> onAnswered(Integer.parseInt(answer[0]), answer[1].equals("ok"))));
        return (partition, number) -> process.outputWriter(UTF_8)
                .append(partition + " " + client.name() + " " + number + "\n")
                .flush();
    }
}
