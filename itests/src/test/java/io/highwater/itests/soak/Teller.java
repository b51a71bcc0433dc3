package io.highwater.itests.soak;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Moves random amounts between accounts, one transaction for each transfer; every tenth it takes back. If anything goes
 * wrong it begins anew with the same transactional id, as an application would that was started again. It then does not
 * know whether the last transfer counts.
 */
final class Teller implements Runnable {
    private static final Duration AT_ONCE = Duration.ZERO;

    private final String topic;
    private final int partitions;
    private final int accounts;
    private final int number;
    private final Random random;
    private final CyclicBarrier pause;
    private final Map<String, Object> settings = new HashMap<>();
    private Duration openFor = Duration.ZERO;
    private long transfers;
    private volatile boolean pausing;
    private volatile boolean stopped;

    /** Transfers whose commit was confirmed. */
    final Set<Long> committed = ConcurrentHashMap.newKeySet();

    /** Transfers whose abort was confirmed. */
    final Set<Long> aborted = ConcurrentHashMap.newKeySet();

    /** Why it has had to begin anew. */
    final List<KafkaException> failures = new CopyOnWriteArrayList<>();

    /** @param pause where it waits when it is to pause, and again until it may go on */
    Teller(String servers, String topic, int partitions, int accounts, int number, CyclicBarrier pause) {
        this.topic = topic;
        this.partitions = partitions;
        this.accounts = accounts;
        this.number = number;
        this.random = new Random(number);
        this.pause = pause;
        settings.put("bootstrap.servers", servers);
        settings.put("transactional.id", "teller-" + number);
        settings.put("max.block.ms", "60000");
        settings.put("request.timeout.ms", "10000");
    }

    /** Keeps each transaction open for this time, which leaves the brokers the processor. Before {@link #run}. */
    Teller pacedBy(Duration time) {
        openFor = time;
        return this;
    }

    /** After the present transfer. */
    void pause() {
        pausing = true;
    }

    /** At the next pause. */
    void stop() {
        stopped = true;
    }

    @Override
    public void run() {
        while (!stopped) {
            try (KafkaProducer<byte[], byte[]> producer =
                    new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
                try {
                    producer.initTransactions();
                    while (!stopped) {
                        if (pausing) {
                            pausing = false;
                            pause.await();
                            pause.await();
                        } else {
                            transfer(producer);
                        }
                    }
                } catch (KafkaException e) {
                    failures.add(e);
                    producer.close(AT_ONCE);
                }
            } catch (Exception e) {
                throw new IllegalStateException("teller " + number, e);
            }
        }
    }

    private void transfer(KafkaProducer<byte[], byte[]> producer) {
        long id = ((long) number << 32) + transfers++;
        int amount = 1 + random.nextInt(100);
        int from = random.nextInt(accounts);
        int to = (from + 1 + random.nextInt(accounts - 1)) % accounts;
        producer.beginTransaction();
        send(producer, from, new Transfer(id, -amount));
        LockSupport.parkNanos(openFor.toNanos());
        send(producer, to, new Transfer(id, amount));
        if (random.nextInt(10) == 0) {
            producer.flush();
            producer.abortTransaction();
            aborted.add(id);
        } else {
            producer.commitTransaction();
            committed.add(id);
        }
    }

    private void send(KafkaProducer<byte[], byte[]> producer, int account, Transfer transfer) {
        var unused = producer.send(new ProducerRecord<>(topic, account % partitions, key(account), transfer.toBytes()));
    }

    private static byte[] key(int account) {
        return Integer.toString(account).getBytes(StandardCharsets.US_ASCII);
    }
}
