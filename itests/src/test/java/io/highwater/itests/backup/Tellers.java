package io.highwater.itests.backup;

import io.highwater.itests.rig.Clients;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;

/**
 * Producers that move money between accounts in different partitions, each transfer in a transaction. They abort one in
 * five. After an error, a teller begins anew with the same transactional id. They only trickle, except from
 * {@link #awaitCommits} until {@link #slowDown}.
 */
final class Tellers implements AutoCloseable {
    static final String TOPIC = "transfers";
    static final int PARTITIONS = 3;

    private static final int COUNT = 4;
    private static final int ACCOUNTS = 10 * PARTITIONS;
    private static final Duration PAUSE = Duration.ofMillis(10);
    private static final Duration SLOW_PAUSE = Duration.ofMillis(500);

    /** Transfers have different names in all clusters. */
    private static final AtomicLong TRANSFERS = new AtomicLong();

    private final String servers;
    private final Duration pause;
    private final Queue<Row> committed = new ConcurrentLinkedQueue<>();
    private final Set<String> aborted = ConcurrentHashMap.newKeySet();
    private final AtomicIntegerArray commits = new AtomicIntegerArray(COUNT);
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean isSlow = true;
    private volatile boolean isStopped;

    Tellers(String servers) {
        this(servers, PAUSE);
    }

    /** @param pause of each teller after each transfer */
    Tellers(String servers, Duration pause) {
        this.pause = pause;
        this.servers = servers;
        for (int number = 0; number < COUNT; number++) {
            int teller = number;
            Thread thread = new Thread(() -> work(teller), "teller-" + teller);
            thread.setDaemon(true);
            thread.start();
            threads.add(thread);
        }
    }

    /** The records of the transfers whose commit has returned. */
    List<Row> committed() {
        return List.copyOf(committed);
    }

    /** The transfers that were not meant to be committed. */
    Set<String> aborted() {
        return Set.copyOf(aborted);
    }

    /** Returns when each teller has committed some more transfers. They keep their full pace. */
    void awaitCommits() {
        isSlow = false;
        threads.forEach(LockSupport::unpark);
        int[] before = IntStream.range(0, COUNT).map(commits::get).toArray();
        Awaitility.await("commits of each teller")
                .until(() -> IntStream.range(0, COUNT).allMatch(teller -> commits.get(teller) > before[teller] + 3));
    }

    void slowDown() {
        isSlow = true;
    }

    /** Lets each teller end its transfer. */
    void finish() {
        isStopped = true;
        threads.forEach(LockSupport::unpark);
        Awaitility.await("the end of the tellers").until(() -> threads.stream().noneMatch(Thread::isAlive));
    }

    @Override
    public void close() {
        isStopped = true;
        threads.forEach(Thread::interrupt);
    }

    private void work(int teller) {
        Random random = new Random(teller);
        Map<String, String> settings =
                Map.of("transactional.id", "teller-" + teller, "linger.ms", "0", "reconnect.backoff.max.ms", "200");
        while (!isStopped) {
            KafkaProducer<String, String> producer = Clients.producer(servers, settings);
            try {
                producer.initTransactions();
                while (!isStopped) {
                    transfer(teller, producer, random);
                    LockSupport.parkNanos((isSlow ? SLOW_PAUSE : pause).toNanos());
                }
            } catch (KafkaException | ExecutionException | InterruptedException e) {
                // The last transfer may count or not.
                if (!isStopped) {
                    System.out.println("teller " + teller + " has failed: " + e);
                }
            } finally {
                Thread.interrupted(); // or closing throws
                producer.close(Duration.ZERO);
            }
        }
    }

    private void transfer(int teller, KafkaProducer<String, String> producer, Random random)
            throws ExecutionException, InterruptedException {
        String name = "t" + TRANSFERS.incrementAndGet();
        int amount = 1 + random.nextInt(100);
        int from = random.nextInt(ACCOUNTS);
        int to = (from + PARTITIONS * random.nextInt(ACCOUNTS) + 1 + random.nextInt(PARTITIONS - 1)) % ACCOUNTS;
        producer.beginTransaction();
        List<Row> rows =
                List.of(write(producer, new Entry(name, from, -amount)), write(producer, new Entry(name, to, amount)));
        if (random.nextInt(5) == 0) {
            aborted.add(name);
            producer.abortTransaction();
        } else {
            producer.commitTransaction();
            committed.addAll(rows);
            commits.incrementAndGet(teller);
        }
    }

    /** Waits, so that a transaction often has only its debit. */
    private static Row write(KafkaProducer<String, String> producer, Entry entry)
            throws ExecutionException, InterruptedException {
        TopicPartition partition = new TopicPartition(TOPIC, entry.account() % PARTITIONS);
        RecordMetadata written = producer.send(
                        new ProducerRecord<>(TOPIC, partition.partition(), entry.transfer(), entry.toValue()))
                .get();
        return new Row(partition, written.offset(), written.timestamp(), entry.transfer(), entry.toValue());
    }
}
