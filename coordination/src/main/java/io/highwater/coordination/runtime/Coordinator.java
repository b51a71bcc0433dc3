package io.highwater.coordination.runtime;

import io.highwater.scheduling.Clock;
import io.highwater.scheduling.ThreadPool;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.errors.CoordinatorNotAvailableException;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.coordinator.common.runtime.CoordinatorLoader;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.Deserializer;
import org.apache.kafka.coordinator.common.runtime.PartitionWriter;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.server.util.timer.Timer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The common part of all coordinators whose state is in an internal topic. It coordinates what belongs to the
 * partitions of this topic that this broker leads. A subclass adds the requests, and the engine from Kafka's library
 * that does the work.
 *
 * <p>The first election or request starts the engine: a broker without groups never pays for the group coordinator.
 * Elections, resignations and requests reach the engine in the order in which they came, also those that came before it
 * was there. So do metadata updates, on a thread of their own, because the engine may wait there.
 *
 * <p>All public methods may be called from any thread and return at once, except {@link #close}. Guarded by itself.
 *
 * @param <E> the engine
 */
public abstract class Coordinator<E> implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Coordinator.class);
    private static final int CLOSE_TIMEOUT_S = 10;

    private final String name;
    private final StateTopic stateTopic;
    private final LeaderTerms terms = new LeaderTerms();
    private final StateLedger ledger = new StateLedger();
    private final Metrics metrics = new Metrics();
    private final ThreadPool metadataThread;
    private final CompletableFuture<E> started = new CompletableFuture<>();

    /** The calls that came while the engine was being started, in their order. */
    private final List<Consumer<E>> waiting = new ArrayList<>();

    private volatile @Nullable E engine;
    private volatile StateRoom room = StateRoom.UNLIMITED;
    private boolean starting;
    private volatile boolean closed;

    /** The latest metadata, until the engine exists. For the metadata thread only. */
    private MetadataImage unseenImage = MetadataImage.EMPTY;

    /**
     * Starts nothing yet.
     *
     * @param name as in {@code group-coordinator}: threads, log lines and Kafka's group of metrics have it
     */
    protected Coordinator(String name, StateTopic stateTopic) {
        this.name = name;
        this.stateTopic = stateTopic;
        this.metadataThread = ThreadPool.single(name + "-metadata", ThreadPool.LIMITED_BY_CALLER);
    }

    // -- the engine

    /**
     * Builds and starts the engine. Called once at most.
     *
     * @param partitionCount of the state topic; decides which partition owns an id
     */
    protected abstract E start(int partitionCount);

    /** This broker leads a partition now, or has a new leader epoch: its state must be loaded. Does not wait. */
    protected abstract void load(E running, int partition, int leaderEpoch);

    /** This broker no longer leads a partition. Does not wait. */
    protected abstract void unload(E running, int partition, OptionalInt leaderEpoch);

    /** The cluster has changed. May wait. */
    protected abstract void update(E running, MetadataDelta delta, MetadataImage image);

    /** Stops all threads of the engine and waits for them. */
    protected abstract void stop(E running);

    /** What a record of the state topic adds to {@link #stateBytes}. Any thread; may consume both buffers. */
    protected RecordWeight weigh(ByteBuffer key, ByteBuffer value) {
        return RecordWeight.NONE;
    }

    /** See {@link RecordWeight.Scale#countedAs}. */
    protected ByteBuffer countedAs(ByteBuffer key) {
        return key;
    }

    /** Writes to the state topic. */
    protected final PartitionWriter newWriter() {
        return new StateTopicWriter(stateTopic, terms, ledger);
    }

    /**
     * Loads state from the topic.
     *
     * @param readBytes how much to read at once
     */
    protected final CoordinatorLoader<CoordinatorRecord> newLoader(
            Deserializer<CoordinatorRecord> deserializer, int readBytes) {
        RecordWeight.Scale scale = new RecordWeight.Scale() {
            @Override
            public RecordWeight weigh(ByteBuffer key, ByteBuffer value) {
                return Coordinator.this.weigh(key, value);
            }

            @Override
            public ByteBuffer countedAs(ByteBuffer key) {
                return Coordinator.this.countedAs(key);
            }
        };
        return new StateTopicLoader(name + "-loader", stateTopic, terms, deserializer, ledger, scale, readBytes);
    }

    /** A timer with a thread of its own. */
    protected final Timer newTimer() {
        return new SleepingTimer(name);
    }

    /** Where the engine registers its metrics, in Kafka's group {@code <name>-metrics}. */
    protected final Metrics registry() {
        return metrics;
    }

    /** The leader epoch in which this broker may write to a partition, -1 if in none. */
    protected final int leaderEpoch(int partition) {
        return terms.writingEpoch(partition);
    }

    /** Sends a request to the engine, after all that came before. */
    protected final <T> CompletableFuture<T> ask(Function<E, CompletableFuture<T>> request) {
        CompletableFuture<E> turn = engine == null ? inTurn() : started;
        return turn.thenCompose(running -> terms.barrier().ask(() -> request.apply(running)));
    }

    /** Runs a step that does not wait, after all that came before. */
    protected final synchronized void inOrder(Consumer<E> step) {
        if (closed || started.isCompletedExceptionally()) {
            return;
        }
        E running = engine;
        if (running != null) {
            step.accept(running);
        } else {
            waiting.add(step);
            if (!starting) {
                starting = true;
                metadataThread.execute(this::start);
            }
        }
    }

    // -- the size of the state

    /** An estimate of the heap for what is coordinated here. */
    public long stateBytes() {
        return ledger.bytes();
    }

    /** From now on, what needs {@link #reserve} is refused unless it has room there. */
    public final void limitBy(StateRoom newRoom) {
        room = newRoom;
    }

    /** Removes what has expired, without waiting for the next regular round. Starts no engine. */
    public final void forgetExpired() {
        E running = engine;
        if (running != null && !closed) {
            forgetExpired(running);
        }
    }

    /** Does not wait. A failure is left to the next round. */
    protected void forgetExpired(E running) {}

    /** See {@link StateRoom#reserve}. */
    protected final StateRoom.Reservation reserve(long bytes, StateRoom.Need need) {
        return room.reserve(bytes, need);
    }

    /** What a group or id has in its partition of the state topic; null unless that is loaded here. */
    protected final @Nullable StateAccount account(int partition, String id) {
        return ledger.account(partition, id);
    }

    // -- elections and metadata

    /** The settings with which the state topic is created when it is first needed. */
    public abstract StateTopicSettings stateTopic();

    /**
     * This broker leads the partitions from now on. Called after the partitions themselves take records in those
     * epochs. Partitions of one call are taken up together: requests wait until those without records are ready and the
     * others load.
     *
     * @param leaderEpochs leader epoch by partition
     */
    public final void onElections(Map<Integer, Integer> leaderEpochs) {
        Map<Integer, Integer> elected = Map.copyOf(leaderEpochs);
        inOrder(running -> {
            terms.barrier().begin();
            elected.forEach((partition, leaderEpoch) ->
                    terms.onElected(partition, leaderEpoch, () -> load(running, partition, leaderEpoch)));
            terms.barrier().end();
        });
    }

    /**
     * This broker leads the partition no more.
     *
     * @param leaderEpoch the epoch in which another leads, or empty if the partition is gone
     */
    public final void onResignation(int partition, OptionalInt leaderEpoch) {
        inOrder(running -> terms.onResigned(partition, leaderEpoch, () -> {
            ledger.onUnloaded(partition);
            unload(running, partition, leaderEpoch);
        }));
    }

    /** The cluster has changed. Called in the order of the metadata log, and before the first election or request. */
    public final synchronized void onMetadataUpdate(MetadataDelta delta, MetadataImage image) {
        if (closed) {
            return;
        }
        metadataThread.execute(() -> {
            E running = engine;
            if (running == null) {
                unseenImage = image;
            } else {
                updateOrLog(running, delta, image);
            }
        });
    }

    /** Whether the engine has started. Before, this broker coordinates nothing. */
    public final boolean isInUse() {
        return engine != null;
    }

    /** What this broker leads and could not load, in the order of the partitions. Its requests fail until an election. */
    public final List<LoadFailure> loadFailures() {
        String topic = stateTopic().name();
        if (closed) {
            return List.of();
        }
        if (started.isCompletedExceptionally()) {
            return List.of(new LoadFailure(topic, started.exceptionNow()));
        }
        return terms.failedLoads().entrySet().stream()
                .map(failed -> new LoadFailure(topic + "-" + failed.getKey(), failed.getValue()))
                .toList();
    }

    /** The metrics of the engine. */
    public final Collection<CoordinatorMetric> metrics() {
        List<CoordinatorMetric> all = new ArrayList<>();
        metrics.metrics().forEach((metric, reading) -> {
            if (metric.group().equals(name + "-metrics") && reading.metricValue() instanceof Number value) {
                all.add(new CoordinatorMetric(metric.name(), metric.tags(), value.doubleValue()));
            }
        });
        return all;
    }

    /** Stops all threads and waits for them. Unanswered requests get NOT_COORDINATOR. */
    @Override
    public void close() {
        E running;
        synchronized (this) {
            if (closed) {
                return;
            }
            closed = true;
            running = engine;
            metadataThread.shutdown();
        }
        started.completeExceptionally(new CoordinatorNotAvailableException("this broker is shutting down"));
        if (running != null) {
            stop(running);
        }
        if (!ThreadPool.stop(metadataThread, CLOSE_TIMEOUT_S)) {
            LOG.warn("The metadata thread of {} is still busy after {} s", name, CLOSE_TIMEOUT_S);
        }
        metrics.close();
    }

    // -- steps

    private CompletableFuture<E> inTurn() {
        CompletableFuture<E> turn = new CompletableFuture<>();
        inOrder(turn::complete);
        // Only for failures, because callbacks of one future are not called in their order.
        var unused = started.whenComplete((running, failure) -> {
            if (failure != null) {
                turn.completeExceptionally(failure);
            }
        });
        return turn;
    }

    /** Metadata thread. */
    private void start() {
        try {
            long startNs = Clock.SYSTEM.nanos();
            TopicImage existing = unseenImage.topics().getTopic(stateTopic().name());
            int partitionCount = existing == null
                    ? stateTopic().partitions()
                    : existing.partitions().size();
            E fresh = start(partitionCount);
            // No state is loaded yet, so there is nothing that a delta could change.
            updateOrLog(fresh, new MetadataDelta.Builder().setImage(unseenImage).build(), unseenImage);
            unseenImage = MetadataImage.EMPTY;
            if (takeOver(fresh)) {
                LOG.info(
                        "{} is up after {} ms; {} has {} partitions",
                        name,
                        (Clock.SYSTEM.nanos() - startNs) / 1_000_000,
                        stateTopic().name(),
                        partitionCount);
            } else {
                stop(fresh);
            }
        } catch (Throwable e) {
            LOG.error("{} cannot be started; its requests fail until the broker restarts", name, e);
            started.completeExceptionally(e);
        }
    }

    /** Passes the waiting calls to the engine; false if the coordinator is closed. */
    private synchronized boolean takeOver(E fresh) {
        if (closed) {
            return false;
        }
        waiting.forEach(step -> step.accept(fresh));
        waiting.clear();
        started.complete(fresh);
        engine = fresh;
        return true;
    }

    /** Metadata thread. */
    private void updateOrLog(E running, MetadataDelta delta, MetadataImage image) {
        try {
            update(running, delta, image);
        } catch (RuntimeException e) {
            // A stopped engine refuses the updates that were still queued.
            if (!closed) {
                LOG.error("{} could not handle the metadata at offset {}", name, image.offset(), e);
            }
        }
    }
}
