package io.highwater.itests.soak;

import io.highwater.itests.rig.Clients;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;

/**
 * A transactional producer that lives until the next cut. Each transaction writes its name to both partitions of a
 * topic, and each fourth is aborted.
 */
final class PairWriter implements AutoCloseable {
    static final String TOPIC = "pairs";

    /** What the application knows of a transaction. */
    enum Outcome {
        /** Open or aborted. */
        NEVER_COMMITTED,
        /** Both records were sent, and the commit was not confirmed. */
        UNKNOWN,
        COMMITTED
    }

    private final String servers;
    private final String name;
    private final Map<String, String> settings;
    private final boolean mayTimeOut;
    private final Map<String, Outcome> outcomes;
    private final PacedLoop loop;
    private @Nullable KafkaProducer<String, String> producer;
    private int transactions;
    private volatile boolean hasCommitted;

    /** Odd while a transaction is to stay open. */
    private final AtomicInteger holds = new AtomicInteger();

    private volatile int heldAt;
    private @Nullable String open;

    private PairWriter(
            String servers,
            String id,
            int cut,
            boolean mayTimeOut,
            Map<String, Outcome> outcomes,
            Supplier<Duration> pause) {
        this.servers = servers;
        this.name = id + " after cut " + cut;
        this.mayTimeOut = mayTimeOut;
        this.outcomes = outcomes;
        settings = CutWorkload.clientSettings("transactional.id", id);
        settings.put("transaction.timeout.ms", mayTimeOut ? "1000" : "600000");
        settings.put("max.block.ms", Long.toString(Conditions.TIMEOUT.toMillis()));
        loop = new PacedLoop(name, pause, this::step);
        loop.start();
    }

    /** Has the id of a writer before the cut, whose transaction ends only by this start. Nothing may fail. */
    static PairWriter restarted(
            String servers, int number, int cut, Map<String, Outcome> outcomes, Supplier<Duration> pause) {
        return new PairWriter(servers, "restarted-" + number, cut, false, outcomes, pause);
    }

    /** Has an id that is not used after the next cut, and a timeout of 1 s, which a busy machine can exceed. */
    static PairWriter abandoned(String servers, int cut, Map<String, Outcome> outcomes, Supplier<Duration> pause) {
        return new PairWriter(servers, "abandoned-" + cut, cut, true, outcomes, pause);
    }

    void awaitCommit() {
        Conditions.await(name + " commits").failFast(loop::assertNotFailed).until(() -> hasCommitted);
    }

    /** Returns when it has written the records of a transaction that it does not end before {@link #goOn}. */
    void holdOpen() {
        int hold = holds.incrementAndGet();
        Conditions.await(name + " writes").failFast(loop::assertNotFailed).until(() -> heldAt == hold);
    }

    void goOn() {
        holds.incrementAndGet();
    }

    void assertNotFailed() {
        loop.assertNotFailed();
    }

    /** Tells the brokers nothing. */
    @Override
    public void close() {
        loop.stop();
        dropProducer();
    }

    private void step() {
        try {
            if (producer == null) {
                producer = Clients.producer(servers, settings);
                producer.initTransactions();
            }
            int hold = holds.get();
            if (open == null) {
                open = begin(producer);
            } else if (hold % 2 == 1) {
                heldAt = hold;
            } else {
                end(producer, open);
                open = null;
            }
        } catch (KafkaException e) {
            if (!mayTimeOut || Thread.currentThread().isInterrupted()) {
                throw e;
            }
            dropProducer();
        }
    }

    private String begin(KafkaProducer<String, String> through) {
        String transaction = name + " no. " + ++transactions;
        outcomes.put(transaction, Outcome.NEVER_COMMITTED);
        through.beginTransaction();
        for (int partition = 0; partition < 2; partition++) {
            var unused = through.send(new ProducerRecord<>(TOPIC, partition, "", transaction));
        }
        through.flush();
        return transaction;
    }

    private void end(KafkaProducer<String, String> through, String transaction) {
        if (transactions % 4 == 0) {
            through.abortTransaction();
        } else {
            outcomes.put(transaction, Outcome.UNKNOWN);
            through.commitTransaction();
            outcomes.put(transaction, Outcome.COMMITTED);
            hasCommitted = true;
        }
    }

    private void dropProducer() {
        if (producer != null) {
            producer.close(Duration.ZERO);
            producer = null;
            open = null;
        }
    }
}
