package io.highwater.coordination.txn;

import io.highwater.coordination.txn.TransactionInvariants.Invariant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest.TxnMarkerEntry;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.transaction.generated.TransactionLogKey;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.server.common.TransactionVersion;
import org.jspecify.annotations.Nullable;

/**
 * Clients, partitions and the coordinators of one partition of {@code __transaction_state}, in one thread on virtual
 * time; the seed determines everything. Coordinators die at any moment and lose what was not committed, or go on
 * without knowing that another leads. So do the leaders of partitions. Requests, markers and answers are late, lost or
 * come twice; logs stall. {@link TransactionInvariants} are checked after every event. When the faults end, every id
 * must soon be usable.
 */
final class TransactionSimulation {
    static final int TIMEOUT_MS = 3_000;

    /** The id with one client for the whole run: it has no rival, and its transactions never time out. */
    static final String UNRIVALLED_ID = "d";

    private static final TransactionSettings SETTINGS =
            TransactionSettings.of(Map.of("transaction.abort.timed.out.transaction.cleanup.interval.ms", "1000"));
    private static final int PARTITIONS = 4;
    private static final List<String> IDS = List.of("a", "b", "c");
    private static final int FAULTS_MS = 30_000;
    private static final int LATEST_MS = 2_000;
    private static final int RECOVERY_MS = 15_000;

    private final long seed;
    final Random random;
    final VirtualTime time = new VirtualTime(this::judge);
    final List<SimulatedPartition> partitions = IntStream.range(0, PARTITIONS)
            .mapToObj(index -> new SimulatedPartition(new TopicPartition("accounts", index), time))
            .toList();

    /** Those of which a client or a consumer has learned something since the last event. */
    final Set<ClientTransaction> changed = new HashSet<>();

    /** The fatal error that the client of {@link #UNRIVALLED_ID} got, if any. */
    @Nullable
    String fatalError;

    private final SimulatedLog log = new SimulatedLog();
    private final AtomicLong producerIds = new AtomicLong(1);
    private final List<SimulatedRuntime> coordinators = new ArrayList<>();
    private final List<ClientTransaction> transactions = new ArrayList<>();

    /** How many of four clients use the newer versions of requests. */
    private final int newClients;

    private long records;
    private boolean isCalm;

    /** Ids with a transaction that was committed after the faults. */
    private final Set<String> usable = new HashSet<>();

    TransactionSimulation(long seed) {
        this.seed = seed;
        this.random = new Random(seed);
        this.newClients = random.nextInt(5);
    }

    /** Runs to the end. */
    void run() {
        useUpEpochs(IDS.get(0), 20);
        useUpEpochs(UNRIVALLED_ID, 6);
        elect();
        startClient(UNRIVALLED_ID);
        IDS.forEach(this::startClient);
        for (long endMs = time.milliseconds() + FAULTS_MS; time.milliseconds() < endMs; ) {
            time.advance(random.nextInt(100));
            fault(random.nextInt(100));
        }
        isCalm = true;
        usable.remove(UNRIVALLED_ID);
        log.refusing(false);
        replicate(true);
        partitions.forEach(partition -> partition.replicating(true));
        time.advance(LATEST_MS);
        IDS.forEach(usable::remove);
        IDS.forEach(this::startClient);
        String problem = "it was not checked";
        for (long endMs = time.milliseconds() + RECOVERY_MS; problem != null && time.milliseconds() < endMs; ) {
            time.advance(100);
            problem = problem();
        }
        if (problem != null) {
            throw failure("every id is usable soon after the faults, and every transaction has ended", problem);
        }
    }

    private void fault(int dice) {
        if (dice < 3) {
            coordinators.remove(coordinators.size() - 1).close();
            log.loseFrom(log.committed() + random.nextInt(3));
            elect();
        } else if (dice < 7) {
            elect();
        } else if (dice < 17) {
            replicate(random.nextInt(4) > 0);
        } else if (dice < 22) {
            log.refusing(random.nextInt(4) == 0);
        } else if (dice < 26) {
            startClient(IDS.get(random.nextInt(IDS.size())));
        } else if (dice < 28) {
            somePartition().failOver(random.nextInt(3));
        } else if (dice < 36) {
            SimulatedPartition stalled = somePartition();
            stalled.replicating(false);
            time.after(random.nextInt(1_000), () -> stalled.replicating(true));
        }
    }

    private void judge() {
        for (Invariant invariant : TransactionInvariants.ALL) {
            String counterexample = invariant.counterexample().apply(this);
            if (counterexample != null) {
                throw failure(invariant.sentence(), counterexample);
            }
        }
        changed.clear();
        partitions.forEach(partition -> partition.read(changed));
    }

    /** Why the ids are not all usable, or what is still open; null if all is well. */
    private @Nullable String problem() {
        if (!usable.containsAll(IDS) || !usable.contains(UNRIVALLED_ID)) {
            return "only " + usable + " could commit a transaction";
        }
        for (SimulatedPartition partition : partitions) {
            if (!partition.isReadToTheEnd()) {
                return partition.toString();
            }
        }
        for (ClientTransaction transaction : transactions) {
            if (transaction.told == TransactionResult.COMMIT
                    && !transaction.read.containsAll(transaction.acknowledged)) {
                return transaction.toString();
            }
        }
        return null;
    }

    private AssertionError failure(String sentence, String counterexample) {
        return new AssertionError("seed " + seed + ", " + time.milliseconds() + " ms: it is not true that " + sentence
                + ": " + counterexample + "\nreplay with -Dseed=" + seed);
    }

    long committed() {
        return transactions.stream()
                .filter(transaction -> transaction.told == TransactionResult.COMMIT)
                .count();
    }

    // -- coordinators

    /** The id has been used for long: soon its producer needs a new producer id. */
    private void useUpEpochs(String id, int maxLeft) {
        short epoch = (short) (Producer.LAST_EPOCH - random.nextInt(maxLeft));
        Producer producer = new Producer(producerIds.getAndIncrement(), epoch);
        log.append(CoordinatorRecord.record(
                new TransactionLogKey().setTransactionalId(id),
                new ApiMessageAndVersion(
                        TransactionState.created(producer, TIMEOUT_MS, time.milliseconds()),
                        TransactionVersion.TV_2.transactionLogValueVersion())));
    }

    /** One more coordinator; the one before learns of it later. */
    private void elect() {
        SimulatedRuntime[] self = new SimulatedRuntime[1];
        MarkerSender sender = new MarkerSender(
                this::write,
                () -> self[0].epoch(),
                (id, decided) -> self[0].write(shard -> shard.complete(id, decided)),
                retry -> time.after(100, retry));
        // Nothing committed is lost here, so these doubts are needless. They must do no harm.
        Set<Integer> inDoubt = new HashSet<>(log.end() % 3 == 0 ? Set.of(0) : Set.of());
        self[0] = new SimulatedRuntime(
                log,
                time,
                context -> new TransactionShard(
                        context,
                        SETTINGS,
                        () -> TransactionVersion.TV_2,
                        producerIds::getAndIncrement,
                        sender,
                        new DoubtedLogs(inDoubt, partition -> true),
                        FencingListener.NONE,
                        new ExpectedPartitions(ExpectedPartitions.newMemory())));
        coordinators.forEach(former -> time.after(random.nextInt(LATEST_MS), () -> {
            if (coordinators.remove(former)) {
                former.close();
            }
        }));
        coordinators.add(self[0]);
        self[0].start();
    }

    private void replicate(boolean now) {
        log.replicating(now);
        List.copyOf(coordinators).forEach(SimulatedRuntime::onCommitted);
    }

    /**
     * Brings a marker to its partitions. It may come late or twice, but those for old clients not after the answer:
     * their next transaction has the same epoch.
     */
    private CompletableFuture<Map<TopicPartition, Errors>> write(TxnMarkerEntry marker) {
        CompletableFuture<Map<TopicPartition, Errors>> answer = new CompletableFuture<>();
        Map<TopicPartition, Errors> errors = new HashMap<>();
        boolean mayBeLate = marker.transactionVersion() >= TransactionState.BUMPS_EPOCH;
        for (SimulatedPartition partition : partitions) {
            if (marker.partitions().contains(partition.name)) {
                if (!fails(20)) {
                    time.after(random.nextInt(20), () -> {
                        boolean isAnswerLost = fails(20);
                        var unused = partition.end(marker).thenAccept(error -> {
                            if (!isAnswerLost) {
                                errors.put(partition.name, error);
                            }
                        });
                    });
                }
                if (mayBeLate && fails(10)) {
                    time.after(random.nextInt(LATEST_MS), () -> {
                        var unused = partition.end(marker);
                    });
                }
            }
        }
        time.after(20, () -> answer.complete(Map.copyOf(errors)));
        return answer;
    }

    // -- what clients use

    void startClient(String id) {
        new TransactionalClient(this, id, random.nextInt(4) < newClients).init(null);
    }

    /** Whether something goes wrong that does so in this share of cases; never after the faults. */
    boolean fails(int percent) {
        return !isCalm && random.nextInt(100) < percent;
    }

    /** The same, mostly at once. */
    <T> CompletableFuture<T> late(T answer) {
        CompletableFuture<T> later = new CompletableFuture<>();
        time.after(random.nextInt(fails(20) ? 1_000 : 5), () -> later.complete(answer));
        return later;
    }

    SimulatedRuntime coordinator() {
        return coordinators.get(coordinators.size() - 1);
    }

    /** Mostly the present one. */
    SimulatedRuntime someCoordinator() {
        return fails(30) ? coordinators.get(0) : coordinator();
    }

    SimulatedPartition somePartition() {
        return partitions.get(random.nextInt(PARTITIONS));
    }

    /** Whether the client with that id is to begin one more transaction. */
    boolean isWanted(String id) {
        return !isCalm || !usable.contains(id);
    }

    ClientTransaction newTransaction() {
        ClientTransaction transaction = new ClientTransaction(transactions.size());
        transactions.add(transaction);
        return transaction;
    }

    long newRecord() {
        return ++records;
    }

    /** A client was told that its transaction has ended. */
    void onEnd(String id, ClientTransaction transaction, TransactionResult result) {
        transaction.told = result;
        changed.add(transaction);
        if (result == TransactionResult.COMMIT) {
            usable.add(id);
        }
    }
}
