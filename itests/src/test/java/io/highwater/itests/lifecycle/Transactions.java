package io.highwater.itests.lifecycle;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.DescribeTransactionsResult;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidPidMappingException;
import org.apache.kafka.common.errors.OutOfOrderSequenceException;
import org.apache.kafka.common.errors.TransactionalIdNotFoundException;

/**
 * The transactional producers of a history. They have no rivals and no timeouts, so every error fails the history, with
 * two exceptions: an id may expire, and a partition may forget a producer whose records are deleted. For one thread.
 */
final class Transactions implements AutoCloseable {
    /** Longer than any history. */
    private static final int TIMEOUT_MS = 900_000;

    private static final int SHORT_TIMEOUT_MS = 500;

    private final TestedCluster tested;
    private final Map<String, Client> clients = new TreeMap<>();
    private final Map<String, ExpectedTransaction> open = new TreeMap<>();
    private final Set<String> usedIds = new TreeSet<>();

    private static final class Client {
        final KafkaProducer<String, byte[]> producer;

        /** The coordinator has updated the id at this time or later. */
        long usedAtMs = System.currentTimeMillis();

        Client(KafkaProducer<String, byte[]> producer) {
            this.producer = producer;
        }
    }

    Transactions(TestedCluster tested) {
        this.tested = tested;
    }

    List<String> openIds() {
        return List.copyOf(open.keySet());
    }

    Set<String> usedIds() {
        return usedIds;
    }

    /** Writes in the open transaction of an id, or in a new one, and waits for the acknowledgements. */
    void write(String id, ExpectedLog log, Batch batch) throws InterruptedException {
        Client client = client(id);
        boolean isNew = !open.containsKey(id);
        ExpectedTransaction transaction = open.computeIfAbsent(id, ExpectedTransaction::new);
        if (isNew) {
            client.producer.beginTransaction();
        }
        transaction.onWrite(log);
        try {
            tested.producers().send(client.producer, log, batch, transaction).awaitAcknowledgements();
        } catch (KafkaException | AssertionError e) {
            long idleMs = System.currentTimeMillis() - client.usedAtMs;
            tested.onTimePassed();
            if (hasCause(e, InvalidPidMappingException.class)
                    && isNew
                    && idleMs >= tested.expirationMs(ExpirySteps.TRANSACTIONAL_ID_MS)) {
                replace(id);
            } else if (hasCause(e, OutOfOrderSequenceException.class) && transaction.mayBeForgottenBy(log)) {
                end(id, false);
            } else {
                throw new AssertionError(
                        "the producer of %s has failed without a rival or a timeout: %s"
                                .formatted(id, Objects.requireNonNullElse(e.getCause(), e)),
                        e);
            }
        }
    }

    /** As {@link #end}, with an offset in the transaction. Each id has its own group. */
    void endWithOffset(String id, boolean commit, ExpectedLog log) {
        if (open.containsKey(id)) {
            String group = "of-" + id;
            client(id)
                    .producer
                    .sendOffsetsToTransaction(
                            Map.of(log.name(), new OffsetAndMetadata(log.end())), withoutMember(group));
            end(id, commit);
            Map<TopicPartition, Long> committed = tested.committed(group);
            if (commit) {
                committed.put(log.name(), log.end());
            }
        }
    }

    @SuppressWarnings("removal") // a consumer would only be created to call this constructor
    private static ConsumerGroupMetadata withoutMember(String group) {
        return new ConsumerGroupMetadata(group);
    }

    /** Ends the open transaction of an id, if there is one. Its markers may be written later. */
    void end(String id, boolean commit) {
        ExpectedTransaction transaction = open.remove(id);
        if (transaction != null) {
            Client client = client(id);
            client.usedAtMs = System.currentTimeMillis();
            if (commit) {
                client.producer.commitTransaction();
            } else {
                client.producer.abortTransaction();
            }
            transaction.onEnded(commit);
        }
    }

    /** The producer of an id crashes. Its successor makes the coordinator abort the open transaction. */
    void replace(String id) {
        close(id);
        client(id);
        ExpectedTransaction transaction = open.remove(id);
        if (transaction != null) {
            transaction.onEnded(false);
        }
    }

    /** Ends the open transaction of an id, and closes its producer. */
    void retire(String id, boolean commit) {
        end(id, commit);
        close(id);
    }

    /** A producer with a new id writes and crashes, and has no successor: its transaction has to time out. */
    void abandon(String id, ExpectedLog log, Batch batch) throws InterruptedException {
        ExpectedTransaction transaction = new ExpectedTransaction(id);
        transaction.onEnded(false);
        KafkaProducer<String, byte[]> producer = start(id, SHORT_TIMEOUT_MS).producer;
        long startMs = System.currentTimeMillis();
        try {
            producer.beginTransaction();
            tested.producers().send(producer, log, batch, transaction).awaitAcknowledgements();
        } catch (KafkaException | AssertionError e) {
            if (System.currentTimeMillis() - startMs < SHORT_TIMEOUT_MS) {
                throw e;
            }
        } finally {
            close(id);
        }
        tested.coverage().add(Coverage.Event.TRANSACTION_TIMED_OUT);
    }

    /** Waits until the coordinators have completed all transactions but the open ones. */
    void awaitMarkers() {
        if (!usedIds.isEmpty()) {
            ClientFutures.await(
                    "the incomplete transactions are " + open.keySet(),
                    this::incomplete,
                    found -> found.keySet().equals(open.keySet()));
        }
    }

    private Map<String, TransactionState> incomplete() throws Exception {
        Set<TransactionState> complete =
                Set.of(TransactionState.EMPTY, TransactionState.COMPLETE_ABORT, TransactionState.COMPLETE_COMMIT);
        Map<String, TransactionState> found = new TreeMap<>();
        describe(usedIds).forEach((id, description) -> {
            if (!complete.contains(description.state())) {
                found.put(id, description.state());
            }
        });
        return found;
    }

    /** Those of the ids that the coordinators know. */
    Map<String, TransactionDescription> describe(Set<String> ids) throws InterruptedException, ExecutionException {
        DescribeTransactionsResult result = tested.admin().describeTransactions(ids);
        Map<String, TransactionDescription> known = new TreeMap<>();
        for (String id : ids) {
            try {
                known.put(id, ClientFutures.of(result.description(id)));
            } catch (ExecutionException e) {
                if (!hasCause(e, TransactionalIdNotFoundException.class)) {
                    throw e;
                }
            }
        }
        return known;
    }

    private Client client(String id) {
        Client client = clients.get(id);
        return client != null ? client : start(id, TIMEOUT_MS);
    }

    private Client start(String id, int timeoutMs) {
        Client client = new Client(tested.producers()
                .create(Map.of("transactional.id", id, "transaction.timeout.ms", timeoutMs, "linger.ms", 0)));
        clients.put(id, client);
        usedIds.add(id);
        client.producer.initTransactions();
        return client;
    }

    private static boolean hasCause(Throwable failure, Class<? extends Exception> type) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).anyMatch(type::isInstance);
    }

    private void close(String id) {
        Client client = clients.remove(id);
        if (client != null) {
            client.producer.close(Duration.ZERO);
        }
    }

    @Override
    public void close() {
        List.copyOf(clients.keySet()).forEach(this::close);
    }
}
