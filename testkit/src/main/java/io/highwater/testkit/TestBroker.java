package io.highwater.testkit;

import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.boot.Broker;
import io.highwater.broker.boot.NodeHost;
import io.highwater.broker.boot.NodeInspection;
import io.highwater.broker.boot.Preparation;
import io.highwater.broker.boot.StartRefusedException;
import io.highwater.broker.boot.StopRequest;
import io.highwater.broker.boot.TestHooks;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.disk.DiskFaults;
import io.highwater.controlplane.TopicView;
import io.highwater.controlplane.access.Authorizer;
import io.highwater.scheduling.Clock;
import io.micrometer.core.instrument.MeterRegistry;
import io.vertx.core.Future;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One broker of a {@link HighwaterTestCluster}. It can be stopped, killed, paused, and started again on the same ports,
 * with or without its data. For one thread at a time.
 *
 * <pre>{@code
 * TestBroker leader = cluster.leaderOf("orders", 0);
 * leader.kill();
 * cluster.await("orders", 0, PartitionCondition.hasLeader());
 * leader.start();
 * }</pre>
 */
public final class TestBroker {
    /** A pause ends by itself after this. */
    public static final Duration LONGEST_PAUSE = Duration.ofMinutes(2);

    /** A start fails after this time, for example if there are not enough controllers for a quorum. */
    public static final Duration LONGEST_START = Duration.ofSeconds(60);

    /**
     * A restored cluster does not know the producer ids that it assigned after the snapshot. So that no two producers
     * get the same one, it assigns others than before.
     */
    private static final long PRODUCER_IDS_BETWEEN_RESTORES = 1_000_000_000;

    /** How long a controller with a new disk lets the others elect. Faults of the test may keep them from it. */
    private static final Duration MAX_ELECTION_WAIT = Duration.ofSeconds(10);

    private static final Logger LOG = LoggerFactory.getLogger(TestBroker.class);

    private final int id;
    private final Path directory;
    private final Map<String, String> settings;
    private final TestListeners listeners;
    private final TestNetwork network;
    private final Events events;

    /** Gets its meters; null if nobody asked for them. */
    private final @Nullable MeterRegistry registry;

    /** Those of its cluster at any time, with itself. */
    private final List<TestBroker> brokers;

    private final RequestFaults faults;
    private volatile @Nullable Broker running;

    private volatile boolean isEnding;

    /** How often its data was replaced by those of a snapshot. */
    private int restores;

    /** Whether its disk is new and has to be formatted, which a controller in a quorum does not do by itself. */
    private boolean diskIsNew = true;

    /** Since {@link #damage} it checks all that it reads, so that no consumer gets a damaged batch. */
    private volatile boolean isDamaged;

    private @Nullable Preparation preparation;
    private Clock clock = Clock.SYSTEM;
    private @Nullable DiskBrake brake;
    private @Nullable EventLoopPause pause;
    private @Nullable ScheduledFuture<?> endOfPause;

    TestBroker(
            int id,
            Path directory,
            Map<String, String> settings,
            TestListeners listeners,
            TestNetwork network,
            Events events,
            @Nullable MeterRegistry registry,
            List<TestBroker> brokers) {
        this.id = id;
        this.directory = directory;
        this.settings = new HashMap<>(settings);
        this.network = network;
        this.events = events;
        this.registry = registry;
        this.brokers = brokers;
        this.listeners = listeners;
        listeners.ports().forEach(port -> network.addPort(id, port));
        this.faults =
                new RequestFaults(id, network::source, new RequestTopics(this::topicName), network.clock(), events);
    }

    /** Adds default settings. To be called before the first start. */
    void configure(Map<String, String> more) {
        more.forEach(settings::putIfAbsent);
    }

    /** For each start from now on. */
    void prepareWith(@Nullable Preparation steps) {
        preparation = steps;
    }

    /** For each start from now on. */
    void useClock(Clock other) {
        clock = other;
    }

    /** The node id. */
    public int id() {
        return id;
    }

    /** Its address for clients, as host:port; the same after every start. */
    public String address() {
        return listeners.clientAddress();
    }

    boolean isController() {
        return settings.getOrDefault("process.roles", "").contains("controller");
    }

    TestListeners listeners() {
        return listeners;
    }

    /**
     * Its HTTP port, which is different after every start. HTTP is off unless the cluster has the setting
     * {@code highwater.http.port=0}.
     */
    public int httpPort() {
        Broker up = running;
        if (up == null) {
            throw new IllegalStateException("broker " + id + " does not run");
        }
        Integer port = up.ports().get("highwater.http.port");
        if (port == null) {
            throw new IllegalStateException("broker " + id + " has no HTTP port; set highwater.http.port=0");
        }
        return port;
    }

    /** Its address for controllers, as host:port. */
    String controllerAddress() {
        return listeners.controllerAddress();
    }

    /** The directory with its data. */
    public Path directory() {
        return directory;
    }

    /** Whether it runs, paused or not. It stops by itself if an event loop ends or a mapped file fails. */
    public boolean isRunning() {
        Broker broker = running;
        return broker != null && !broker.isBroken();
    }

    /** Whether it is paused. */
    public boolean isPaused() {
        EventLoopPause current = pause;
        return current != null && !current.hasEnded();
    }

    /**
     * Starts it and returns when it serves and its metadata says so. Does nothing if it runs.
     *
     * @throws io.highwater.broker.boot.StartRefusedException if it refuses to start, or does not serve within
     *     {@link #LONGEST_START}
     */
    public void start() {
        start(LONGEST_START);
    }

    /** As {@link #start()}, with another timeout, for a start that may fail. */
    public void start(Duration atMost) {
        start(new StopRequest(), atMost);
    }

    /** As {@link #start()}, and stops the start on request. */
    void start(StopRequest stopRequest) {
        start(stopRequest, LONGEST_START);
    }

    private void start(StopRequest stopRequest, Duration atMost) {
        if (isRunning()) {
            return;
        }
        kill(); // waits for the end of one that has broken down
        ScheduledFuture<?> timeout =
                network.clock().schedule(stopRequest::bySignal, atMost.toMillis(), TimeUnit.MILLISECONDS);
        isEnding = false;
        network.relays().onUp(id);
        listeners.release(settings);
        try {
            BrokerConfig config = config();
            if (diskIsNew) {
                if (isController()) {
                    awaitElection(timeout);
                }
                Broker.format(config);
                diskIsNew = false;
            }
            Broker broker = Broker.start(
                    config,
                    "a test",
                    stopRequest,
                    NodeHost.ofTest(
                                    new TestHooks(
                                            this::intercept,
                                            destination -> network.relayTo(id, destination),
                                            Authorizer.ALLOWS_EVERYTHING,
                                            listener -> events.recording(id, listener),
                                            restores * PRODUCER_IDS_BETWEEN_RESTORES,
                                            () -> isDamaged),
                                    preparation)
                            .withClock(clock));
            running = broker;
            if (registry != null) {
                broker.addMetersTo(registry);
            }
            network.members().onBrokerStarted();
            events.record(id, "started");
        } catch (StartRefusedException e) {
            throw timeout.getDelay(TimeUnit.NANOSECONDS) > 0
                    ? e
                    : new StartRefusedException(
                            "broker " + id + " did not serve within " + atMost.toMillis() + " ms; it needs more than"
                                    + " half of the controllers: " + e.getMessage(),
                            e);
        } finally {
            timeout.cancel(false);
            if (running == null) {
                ended();
            }
        }
    }

    /** An empty controller votes for any other, also for one that lacks committed metadata. */
    private void awaitElection(ScheduledFuture<?> timeout) {
        String reason = "it has a new disk, and waits until the others have elected an active one";
        long endNanos = Clock.SYSTEM.nanos() + MAX_ELECTION_WAIT.toNanos();
        Await.until(
                () -> !ClusterInspection.isElecting(brokers) || timeout.isDone() || Clock.SYSTEM.nanos() - endNanos > 0,
                Await.TIMEOUT,
                () -> reason);
        if (timeout.isDone()) {
            throw new StartRefusedException(reason);
        }
    }

    /** Stops it with a controlled shutdown, and returns when it has ended. Does nothing if it does not run. */
    public void stop() {
        Broker broker = running;
        if (broker != null) {
            resumeDisk();
            resume();
            events.record(id, "stops");
            isEnding = true;
            broker.stop();
            running = null;
            ended();
        }
    }

    /**
     * Ends it like SIGKILL: it does not inform the controller, writes nothing more, and its connections are reset.
     * Written data is kept, as after the death of a process, and there is no marker of a clean shutdown. Returns when
     * it has ended. Does nothing if it does not run.
     */
    public void kill() {
        Broker broker = running;
        if (broker != null) {
            events.record(id, "killed");
            isEnding = true;
            network.links().resume(id);
            network.relays().onDown(id);
            running = null;
            endPause();
            resumeDisk();
            broker.kill();
            ended();
        }
    }

    /**
     * Pauses it like SIGSTOP: its sockets stay open and connections are accepted, but it reads and sends nothing. Ends
     * with {@link #resume}, {@link #stop} or {@link #kill}, and by itself after {@link #LONGEST_PAUSE}.
     *
     * @throws IllegalStateException if it does not run
     */
    public void pause() {
        Broker broker = running;
        if (broker == null) {
            throw new IllegalStateException("broker " + id + " does not run");
        }
        if (isPaused()) {
            return;
        }
        events.record(id, "paused");
        network.links().pause(id);
        network.relays().onLinksChanged();
        pause = EventLoopPause.begin(broker.inside().eventLoops(), LONGEST_PAUSE);
        endOfPause = network.clock().schedule(this::reopenLinks, LONGEST_PAUSE.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Ends the pause. Does nothing if it is not paused. */
    public void resume() {
        if (pause != null) {
            events.record(id, "resumed");
            network.members().onDisturbance();
            reopenLinks();
            endPause();
        }
    }

    /**
     * Hangs the disks of its log directories: appends and syncs wait, and block their threads as on a real disk. The
     * metadata log goes on. Ends with {@link #resumeDisk}, {@link #stop} or {@link #kill}, and by itself after
     * {@link #LONGEST_PAUSE}.
     *
     * @throws IllegalStateException if it does not run
     */
    public void hangDisk() {
        brake("disk hangs", new DiskBrake(LONGEST_PAUSE, LONGEST_PAUSE));
    }

    /** As {@link #hangDisk}, but each sync only takes so much longer, and appends go to memory as usual. */
    public void slowDisk(Duration eachSync) {
        brake("disk is slow", new DiskBrake(Duration.ZERO, eachSync));
    }

    /** Ends {@link #hangDisk} and {@link #slowDisk}. Does nothing if its disks work. */
    public void resumeDisk() {
        if (brake != null) {
            events.record(id, "disk works");
            brake.release();
            brake = null;
            NodeInspection inside = inside();
            if (inside != null) {
                inside.setDiskFaults(DiskFaults.NONE);
            }
        }
    }

    private void brake(String event, DiskBrake next) {
        NodeInspection inside = inside();
        if (inside == null) {
            throw new IllegalStateException("broker " + id + " does not run");
        }
        resumeDisk();
        inside.setDiskFaults(next);
        events.record(id, event);
        brake = next;
    }

    /**
     * Cuts its clients off, until {@link #healClients}, also across a restart. Their requests and its responses wait, as
     * in a network that loses every packet, but new connections are accepted. It still works with the other brokers, so
     * it keeps its leaderships.
     */
    public void cutClients() {
        events.record(id, "is cut from clients");
        faults.cutClients();
    }

    /** Undoes {@link #cutClients}: what has waited arrives. */
    public void healClients() {
        events.record(id, "can be reached by clients");
        faults.healClients();
    }

    /** Calls {@link #stop} and {@link #start}, with the same data. */
    public void restart() {
        stop();
        start();
    }

    /**
     * Deletes its data, as if it got a new disk. Partitions that had their only replica here stay offline, unless their
     * topic has {@code unclean.leader.election.enable=true}. If it is a controller and enough others run, its next start
     * waits up to 10 s until one of them is active.
     *
     * @throws IllegalStateException if it runs
     */
    public void wipe() {
        if (isRunning()) {
            throw new IllegalStateException("broker " + id + " runs");
        }
        kill();
        events.record(id, "wiped");
        diskIsNew = true;
        if (Files.exists(directory)) {
            Directories.delete(directory);
        }
    }

    /**
     * Flips a bit on disk, in its replica's batch with this offset, whether it runs or not. It notices that at the next
     * read, and no reader gets the batch; a short {@code highwater.scrub.interval.ms} finds what nobody reads. An earlier
     * snapshot that shares the segment cannot be restored afterwards.
     *
     * @throws IllegalArgumentException if it has no valid batch with this offset
     */
    public DamagedBatch damage(String topic, int partition, long offset) {
        String name = topic + "-" + partition;
        DamagedBatch batch = new DamagedBatch(
                config().logDirs().stream().map(path -> path.resolve(name)).toList(), offset);
        isDamaged = true;
        batch.flipBit();
        events.record(id, "damaged at offset " + offset + " of " + name);
        return batch;
    }

    /** Copies its data, while it does not run, and returns the files that are links. */
    List<Path> copyTo(Path copy) {
        if (!directory.toString().equals(settings.get("log.dirs")) || settings.containsKey("metadata.log.dir")) {
            throw new IllegalStateException(
                    "broker " + id + " has data elsewhere, because of log.dirs or metadata.log.dir");
        }
        return Files.exists(directory) ? SegmentLinks.copy(directory, copy) : List.of();
    }

    /**
     * Gives it a copy of other data, while it does not run.
     *
     * @param data does not exist for an empty disk
     */
    void replaceData(Path data) {
        wipe();
        if (Files.exists(data)) {
            SegmentLinks.copy(data, directory);
            diskIsNew = false;
        }
        restores++;
    }

    /**
     * Selects requests of an API to this broker, to cause a fault. Possible also while it does not run, for its next
     * start.
     *
     * @param api Kafka's name of the API, for example {@code "FETCH"} or {@code "OFFSET_COMMIT"}
     * @throws IllegalArgumentException if there is no such API
     */
    public RequestSelection requests(String api) {
        return new RequestSelection(List.of(faults), KafkaNames.api(api));
    }

    RequestFaults faults() {
        return faults;
    }

    /** Access to its internal state; null if it does not run. */
    @Nullable
    NodeInspection inside() {
        Broker broker = running;
        return broker == null ? null : broker.inside();
    }

    /** Releases its ports, when the broker is not needed any more. */
    void close() {
        listeners.close();
    }

    /** The summary of a start has these too, but the kit hides it. */
    void warnOfIgnoredSettings() {
        config().warnings().stream()
                .filter(text -> text.contains(" is ignored"))
                .forEach(LOG::warn);
    }

    private BrokerConfig config() {
        return BrokerConfig.of(listeners.in(settings));
    }

    private @Nullable String topicName(Uuid topicId) {
        NodeInspection inside = inside();
        TopicView topic = inside == null ? null : inside.image().topic(topicId);
        return topic == null ? null : topic.name();
    }

    private Future<@Nullable ApiMessage> intercept(
            ApiRequest request, Executor loop, Supplier<Future<@Nullable ApiMessage>> handler) {
        Supplier<Future<@Nullable ApiMessage>> withFaults =
                () -> faults.intercept(request, loop, () -> network.answer(request, () -> !isEnding, handler));
        if (network.source(request).isPresent() || OwnClients.include(request.clientId())) {
            return withFaults.get();
        }
        var response = network.members().watch(id, request, this::mayCloseConnections, withFaults);
        if (TestSettings.hasFastRebalances(settings)) {
            new WaitingMembers(this, network.members(), network.clock()).onRequest(request.body(), response);
        }
        return response;
    }

    /** The settings are those that limit the idle time and the age of a connection. */
    private boolean mayCloseConnections() {
        return isEnding || settings.keySet().stream().anyMatch(name -> name.contains("connections.max."));
    }

    private void reopenLinks() {
        network.links().resume(id);
        network.relays().onLinksChanged();
    }

    private void endPause() {
        if (endOfPause != null) {
            endOfPause.cancel(false);
            endOfPause = null;
        }
        if (pause != null) {
            pause.end();
            pause = null;
        }
    }

    private void ended() {
        network.relays().onDown(id);
        faults.onBrokerEnded();
        network.members().onBrokerEnded(id);
        listeners.reserve();
    }
}
