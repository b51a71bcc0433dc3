package io.highwater.testkit;

import io.highwater.broker.boot.Preparation;
import io.highwater.cli.apply.ClusterFile;
import io.highwater.cli.apply.ClusterFiles;
import io.highwater.cli.prepare.FilePreparation;
import io.highwater.storage.system.OperatingSystem;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * A cluster of brokers in the test's JVM. Each broker is also a controller. When {@link Builder#start} returns, all are
 * registered and not fenced. {@link #close} stops them and deletes their data.
 *
 * <pre>{@code
 * try (HighwaterTestCluster cluster = HighwaterTestCluster.builder().config("num.partitions", "3").start()) {
 *     cluster.createTopic("orders", 3);
 *     ... new KafkaProducer<>(Map.of("bootstrap.servers", cluster.bootstrapServers(), ...)) ...
 * }
 * }</pre>
 *
 * <p>Connections between brokers can be {@linkplain #cut cut}, and a test can {@linkplain #state read} the state of a
 * partition or {@linkplain #await wait} for one. {@link TestBroker} has the faults of single brokers,
 * {@link RequestSelection} those of requests.
 *
 * <pre>{@code
 * try (HighwaterTestCluster cluster = HighwaterTestCluster.builder().brokers(3).start()) {
 *     cluster.createTopic("orders", List.of(List.of(1, 2, 3)), Map.of("min.insync.replicas", "2"));
 *     cluster.cut(3, 1);                                                       // broker 3 cannot fetch from its leader any more
 *     cluster.await("orders", 0, PartitionCondition.inSyncReplicas(1, 2));
 *     cluster.heal();
 *     cluster.await("orders", 0, PartitionCondition.fullyReplicated());
 * }
 * }</pre>
 *
 * <p>Clients connect to {@link #bootstrapServers}. A client that first connects to a paused broker has to wait for its
 * own timeout.
 *
 * <p>For one thread at a time.
 */
public final class HighwaterTestCluster implements AutoCloseable {
    private final Path directory;
    private final boolean ownsDirectory;
    private final List<TestBroker> brokers = new CopyOnWriteArrayList<>();
    private final ConnectedClients connected = new ConnectedClients(() -> ClusterInspection.newestImage(brokers));
    private final TestNetwork network;
    private final Events events = new Events();
    private final OwnClients own = new OwnClients(this::innerServers);
    private final TestTopics topics = new TestTopics(this, own, connected);
    private final SharedClients clients = new SharedClients();
    private final Declared declared;
    private final @Nullable Preparation preparation;
    private final String host;
    private final Map<String, String> common;
    private final @Nullable MeterRegistry registry;

    /** The first brokers are controllers; added ones are not. */
    private final int controllers;

    private final int firstId;

    /** Counts restores too. */
    private final AtomicInteger resets = new AtomicInteger();

    /** Number of snapshots so far. */
    private int snapshots;

    /** Null if the brokers are the controllers. */
    private @Nullable TestBroker separateController;

    private HighwaterTestCluster(Builder builder) {
        Declared named = new Declared(builder.declaredTopics());
        ClusterFile file =
                builder.file == null ? null : FileForTests.of(builder.file, builder.brokers, builder.settingsOfFirst());
        this.declared = file == null ? named : named.with(file, TestSettings.defaultPartitions(builder.settings));
        this.preparation = file == null ? null : builder.preparation(file);
        this.network = new TestNetwork(connected, builder.isKafka3);
        this.ownsDirectory = builder.directory == null;
        this.directory = builder.directory == null ? Directories.temporary() : builder.directory;
        this.common = TestSettings.common(builder.brokers, builder.settings);
        this.registry = builder.registry;
        this.controllers = builder.brokers;
        this.firstId = builder.firstId;
        this.host = builder.host;
    }

    private HighwaterTestCluster started(Builder builder) {
        try {
            for (int id = 1; id <= builder.brokers; id++) {
                Map<String, String> settings = new HashMap<>(common);
                settings.putAll(builder.settingsOfBroker.getOrDefault(id, Map.of()));
                if (builder.hasSeparateController) {
                    settings.put("process.roles", "broker");
                }
                brokers.add(newBroker(settings, id <= builder.ports.size() ? builder.ports.get(id - 1) : 0));
            }
            String clusterId = ClusterId.of(brokers);
            builder.onAddresses.accept(bootstrapServers());
            if (builder.hasSeparateController) {
                startController(clusterId);
            } else {
                brokers.forEach(broker -> broker.configure(TestSettings.own(broker, brokers, clusterId)));
            }
            if (!builder.advertised.isEmpty()) {
                advertise(builder.advertised);
            }
            startAll();
            broker(firstId).warnOfIgnoredSettings();
            topics.create(builder.declaredTopics().stream()
                    .filter(topic -> partitionCount(topic.name()) == 0)
                    .toList());
            FirstStart.onServing();
            return this;
        } catch (RuntimeException | AssertionError e) {
            close();
            throw e;
        }
    }

    private void startController(String clusterId) {
        TestBroker controller = newBroker(TestSettings.ofController(common), 0);
        separateController = controller;
        List<TestBroker> voters = List.of(controller);
        controller.configure(TestSettings.ofAdded(controller, voters, clusterId));
        brokers.forEach(broker -> broker.configure(TestSettings.ofAdded(broker, voters, clusterId)));
        controller.start();
    }

    private TestBroker newBroker(Map<String, String> settings, int port) {
        int id = firstId + brokers.size();
        if (!settings.getOrDefault("node.id", Integer.toString(id)).trim().equals(Integer.toString(id))) {
            throw new IllegalArgumentException(
                    "the brokers have the ids 1, 2 and so on; leave the setting node.id out");
        }
        TestListeners listeners = new TestListeners(settings, host, port);
        TestBroker broker = new TestBroker(
                id, directory.resolve("broker-" + id), settings, listeners, network, events, registry, brokers);
        broker.prepareWith(preparation);
        return broker;
    }

    /**
     * A builder for a cluster of one broker. The settings are Kafka's defaults, with these exceptions: internal topics
     * have as many replicas as there are brokers, at most three, and groups form without a delay. Internal topics
     * have one partition for each broker. With several brokers, dead ones are noticed earlier:
     * {@code broker.heartbeat.interval.ms} is 500, {@code controller.quorum.election.timeout.ms} 200 and for the first
     * one 50. {@code controller.quorum.fetch.timeout.ms} is 4000, so that the controller stays the same on a busy machine.
     */
    public static Builder builder() {
        FirstStart.prepare();
        OperatingSystem.avoidWarningOfJvm();
        return new Builder();
    }

    /** Addresses of all brokers for clients, including stopped ones. */
    public String bootstrapServers() {
        return brokers.stream().map(TestBroker::address).collect(Collectors.joining(","));
    }

    /** The {@code security.protocol} that clients need. */
    String securityProtocol() {
        return broker(firstId).listeners().securityProtocol();
    }

    /** The broker with that node id, from 1. */
    public TestBroker broker(int id) {
        if (id < firstId || id - firstId >= brokers.size()) {
            throw new IllegalArgumentException("no broker " + id + ": there are " + brokers.size());
        }
        return brokers.get(id - firstId);
    }

    /** All brokers, by node id. */
    public List<TestBroker> brokers() {
        return List.copyOf(brokers);
    }

    /** The leader of the partition in the latest metadata; waits until there is one. */
    public TestBroker leaderOf(String topic, int partition) {
        return broker(await(topic, partition, PartitionCondition.hasLeader()).leader());
    }

    /** The active controller; waits until there is one. */
    public TestBroker controller() {
        Await.until(
                () -> activeController() != null, Await.TIMEOUT, () -> "no active controller; " + describeLastEvents());
        TestBroker found = activeController();
        if (found == null) {
            throw new IllegalStateException("there is no active controller any more; " + events);
        }
        return found;
    }

    /**
     * The current state of a partition.
     *
     * @throws IllegalArgumentException if no running broker knows it
     */
    public PartitionState state(String topic, int partition) {
        return ClusterInspection.state(brokers, topic, partition)
                .orElseThrow(() ->
                        new IllegalArgumentException("no running broker knows " + topic + "-" + partition + " (yet)"));
    }

    /**
     * Waits up to half a minute until the condition holds for the partition, and returns that state.
     *
     * @throws AssertionError with the state and the last events, if it does not hold in time
     */
    public PartitionState await(String topic, int partition, PartitionCondition condition) {
        return await(topic, partition, condition, Await.TIMEOUT);
    }

    /** As {@link #await(String, int, PartitionCondition)}, with another timeout. */
    public PartitionState await(String topic, int partition, PartitionCondition condition, Duration atMost) {
        AtomicReference<@Nullable PartitionState> found = new AtomicReference<>();
        Await.until(
                () -> {
                    PartitionState now =
                            ClusterInspection.state(brokers, topic, partition).orElse(null);
                    found.set(now);
                    return now != null && condition.holds(now);
                },
                atMost,
                () -> topic + "-" + partition + " is not as expected (" + condition + "); "
                        + (found.get() == null ? "it does not exist" : "it is\n" + found.get()) + "\n"
                        + quorumHint() + events.about(new TopicPartition(topic, partition)));
        return Objects.requireNonNull(found.get());
    }

    /**
     * The last events of the cluster, one line each, the oldest first: changes of its partitions, and actions of the
     * test.
     */
    public List<String> lastEvents() {
        return events.last();
    }

    /** The text of the newest of {@link #lastEvents}, for a message. */
    String describeLastEvents() {
        return quorumHint() + events;
    }

    /**
     * Cuts one direction: nothing that {@code from} sends reaches {@code to}, on all connections between the two. As in
     * a network that loses every packet, the bytes wait, and they arrive after {@link #heal}.
     */
    public void cut(int from, int to) {
        if (from == to) {
            throw new IllegalArgumentException("cannot cut broker " + from + " from itself");
        }
        events.record(
                broker(from).id(), "can no longer send to broker " + broker(to).id());
        network.links().cut(from, to);
        network.relays().onLinksChanged();
    }

    /** Undoes {@link #cut} of that direction. */
    public void heal(int from, int to) {
        events.record(
                broker(from).id(), "can send again to broker " + broker(to).id());
        network.links().heal(from, to);
        network.relays().onLinksChanged();
    }

    /**
     * Selects requests of an API to any of the present brokers, to cause a fault. {@code first} and {@code nth} count
     * them together.
     *
     * @param api Kafka's name of the API, for example {@code "PRODUCE"} or {@code "OFFSET_COMMIT"}
     * @throws IllegalArgumentException if there is no such API
     */
    public RequestSelection requests(String api) {
        return new RequestSelection(brokers.stream().map(TestBroker::faults).toList(), KafkaNames.api(api));
    }

    /**
     * Makes another broker the leader of a partition, if possible one with a replica in sync, and returns it.
     *
     * @throws IllegalStateException if there is none
     */
    public TestBroker moveLeader(String topic, int partition) {
        TestBroker next = moves("move a leader").nextLeader(new TopicPartition(topic, partition));
        moveLeader(topic, partition, next.id());
        return next;
    }

    /**
     * Makes this broker the leader and the preferred leader of a partition, and returns when it leads. If it has no
     * replica, it gets that of the former leader.
     *
     * @throws IllegalStateException if it is stopped, paused or fenced
     */
    public void moveLeader(String topic, int partition, int brokerId) {
        events.record(broker(brokerId).id(), "is asked to lead " + topic + "-" + partition);
        moves("move a leader").move(new TopicPartition(topic, partition), broker(brokerId));
    }

    /** The coordinator of a group, which need not exist yet; waits until there is one. */
    public TestBroker coordinatorOf(String group) {
        TopicPartition state = new LeaderMoves(this, own.admin()).partitionOf(group);
        return leaderOf(state.topic(), state.partition());
    }

    /** Makes another broker the coordinator of a group, as {@link #moveLeader(String, int)} does, and returns it. */
    public TestBroker moveCoordinator(String group) {
        LeaderMoves moves = moves("move a coordinator");
        TestBroker next = moves.nextLeader(moves.partitionOf(group));
        moveCoordinator(group, next.id());
        return next;
    }

    /** Makes this broker the coordinator of a group, and of those that share its partition of the offsets topic. */
    public void moveCoordinator(String group, int brokerId) {
        TopicPartition state = moves("move a coordinator").partitionOf(group);
        moveLeader(state.topic(), state.partition(), brokerId);
    }

    /**
     * Gives clients other addresses of the brokers, such as the mapped ports of a container. Running brokers are
     * restarted for that. They and the kit then reach each other on loopback.
     *
     * @param addresses HOST:PORT for each broker, or one host for all; a host alone keeps the broker's port
     */
    public void advertise(List<String> addresses) {
        AddressRules.requireNoAdvertisedListeners(common);
        List<String> ofEach = AddressRules.checkAdvertised(brokers.size(), addresses);
        List<TestBroker> running =
                brokers.stream().filter(TestBroker::isRunning).toList();
        own.close();
        BrokersInParallel.end(running, false);
        brokers.forEach(broker -> broker.listeners().advertise(ofEach.get(broker.id() - firstId)));
        BrokersInParallel.start(running);
        awaitAllKnown();
    }

    /** Undoes every {@link #cut}. */
    public void heal() {
        network.links().heal();
        network.relays().onLinksChanged();
    }

    /** Ends all faults of links, clients, disks and requests, and all pauses. Does not start brokers that are stopped. */
    public void endFaults() {
        heal();
        for (TestBroker broker : brokers) {
            broker.faults().endAll();
            broker.resumeDisk();
            broker.resume();
        }
    }

    /** Whether the broker is fenced or not registered in the latest metadata. */
    public boolean isFenced(int brokerId) {
        return ClusterInspection.isFenced(brokers, brokerId);
    }

    /**
     * Waits until {@link #isFenced} is {@code fenced}.
     *
     * @throws AssertionError with the last events, if it is not within half a minute
     */
    public void awaitFenced(int brokerId, boolean fenced) {
        Await.until(
                () -> isFenced(brokerId) == fenced,
                Await.TIMEOUT,
                () -> "broker " + brokerId + " is " + (fenced ? "not fenced; " : "fenced; ") + events);
    }

    /**
     * Waits until every running broker knows all changes of metadata that were confirmed before this call, and has
     * opened and deleted its partitions accordingly.
     */
    public void awaitSameMetadata() {
        long committed = ClusterInspection.committedOffset(brokers);
        Await.until(
                () -> ClusterInspection.allHaveApplied(brokers, committed),
                Await.TIMEOUT,
                () -> "not all brokers have the metadata up to offset " + committed + "; " + events);
        ClusterInspection.awaitPartitions(brokers, () -> "brokers still open or delete partitions; " + events);
    }

    /** Starts all stopped brokers at the same time, and returns when they serve. */
    public void startAll() {
        BrokersInParallel.start(
                brokers.stream().filter(broker -> !broker.isRunning()).toList());
        awaitAllKnown();
    }

    private void awaitAllKnown() {
        Await.until(
                () -> ClusterInspection.allKnowAll(brokers),
                Await.TIMEOUT,
                () -> "not all brokers know each other; " + events);
    }

    /** Starts one more broker, with the next id and the settings for all, and returns it when all know it. */
    public TestBroker addBroker() {
        return addBroker(Map.of());
    }

    /**
     * As {@link #addBroker()}. The broker is no controller. It gets existing replicas only by {@link #balance}.
     *
     * @param overrides its own settings, such as {@code broker.rack}
     */
    public TestBroker addBroker(Map<String, String> overrides) {
        requireQuorum("add a broker");
        String clusterId = Objects.requireNonNull(controller().inside()).clusterId();
        Map<String, String> settings = new HashMap<>(common);
        settings.remove("listeners"); // its ports are taken
        settings.put("process.roles", "broker");
        overrides.forEach((name, value) -> settings.put(name, RelocatedClasses.in(value)));
        TestBroker broker = newBroker(settings, 0);
        try {
            if (broker(firstId).listeners().isAdvertised()) {
                broker.listeners().advertise(broker.address()); // so it has the listener that the others use
            }
            broker.configure(TestSettings.ofAdded(broker, brokers.subList(0, controllers), clusterId));
            broker.start();
        } catch (RuntimeException e) {
            broker.close();
            throw e;
        }
        brokers.add(broker);
        awaitAllKnown();
        return broker;
    }

    /**
     * Moves all replicas off a broker, running or not, as {@code highwater drain} does, and returns when it is empty. It
     * gets no new replicas afterwards.
     *
     * @throws IllegalStateException with the reason, if that is refused or cannot go on for a minute
     */
    public void drain(int brokerId) {
        events.record(broker(brokerId).id(), "is drained");
        requireQuorum("drain a broker");
        ReplicaBalancing.drain(innerServers(), brokerId);
        awaitSameMetadata();
    }

    /**
     * Evens out replicas and leaders, as {@code highwater balance} does, and returns when that is done.
     *
     * @throws IllegalStateException with the reason, if that is refused or cannot go on for a minute
     */
    public void balance() {
        requireQuorum("balance");
        ReplicaBalancing.balance(innerServers());
        awaitSameMetadata();
    }

    /** Creates a topic with one replica of each partition, and returns when it has leaders. */
    public void createTopic(String name, int partitions) {
        createTopic(name, partitions, 1);
    }

    /** Creates a topic with that many replicas of each partition, and returns when it has leaders. */
    public void createTopic(String name, int partitions, int replicas) {
        createTopic(name, partitions, replicas, Map.of());
    }

    /**
     * Creates a topic, and returns when it has leaders.
     *
     * @param configs the topic's own settings
     */
    public void createTopic(String name, int partitions, int replicas, Map<String, String> configs) {
        if (replicas != (short) replicas) {
            throw new IllegalArgumentException("a partition cannot have " + replicas + " replicas");
        }
        create(new NewTopic(name, partitions, (short) replicas).configs(configs));
    }

    /**
     * Creates a topic with replicas on the given brokers, and returns when it has leaders.
     *
     * @param replicas the brokers of each partition, the preferred leader first
     */
    public void createTopic(String name, List<List<Integer>> replicas, Map<String, String> configs) {
        Map<Integer, List<Integer>> byPartition = new HashMap<>();
        replicas.forEach(brokersOfOne -> byPartition.put(byPartition.size(), brokersOfOne));
        create(new NewTopic(name, byPartition).configs(configs));
    }

    private void create(NewTopic topic) {
        requireQuorum("create the topic " + topic.name());
        topics.create(List.of(topic));
    }

    /**
     * Writes each line of a text file as a record, and returns their number when all are acknowledged. A line is a
     * value, or a key, a tab and a value. A topic that is missing is created. The file is in UTF-8.
     */
    public int produce(String topic, Path lines) {
        if (partitionCount(topic) == 0) {
            requireQuorum("create the topic " + topic);
            topics.createWithDefaults(topic);
        }
        return TopicFile.produce(own.connection(), topic, lines);
    }

    /**
     * The committed records of a topic, by partition and offset. Those of open and aborted transactions are left out.
     * No fault of requests affects this. Any thread.
     *
     * @throws IllegalArgumentException if there is no such topic
     * @throws IllegalStateException if they need over 128 MiB
     */
    public List<TestRecord> records(String topic) {
        if (partitionCount(topic) == 0) {
            throw new IllegalArgumentException("no running broker knows the topic " + topic);
        }
        return awaitRecords(topic, 0);
    }

    /**
     * Waits up to half a minute until the topic has at least so many {@link #records}, and returns all of them.
     *
     * @throws AssertionError with the first records and the last events, if it has not in time
     */
    public List<TestRecord> awaitRecords(String topic, int count) {
        return awaitRecords(topic, count, Await.TIMEOUT);
    }

    /** As {@link #awaitRecords(String, int)}, with another timeout. */
    public List<TestRecord> awaitRecords(String topic, int count, Duration atMost) {
        int before = resets.get();
        IntSupplier partitions = () -> {
            if (resets.get() != before) {
                throw new IllegalStateException("the cluster was reset or restored while " + topic + " was read");
            }
            return partitionCount(topic);
        };
        try (TopicReader reader = new TopicReader(own.connectionOfReader(), topic, partitions)) {
            return reader.read(count, atMost, this::describeLastEvents);
        }
    }

    /**
     * Prepares the cluster for the next test, while clients stay connected. Ends all faults, starts stopped brokers,
     * empties every topic, and deletes groups, ACLs, quotas and passwords of users. What the file of
     * {@link Builder#apply(Path)} has made stays.
     *
     * <p>Topics keep their partitions and settings, and their offsets and epochs go on: clients see what they see when
     * records expire. {@code createTopic} takes such a topic over, unless it asks for fewer partitions or another number
     * of replicas. A transaction that stays open for one more second is aborted, which fences its producer. Members of
     * groups whose connections are closed are removed; a group with other members stays.
     */
    public void clear() {
        endFaults();
        startAll();
        resets.incrementAndGet();
        new ClusterReset(this, own.admin(), topics, network.members()).clear(declared);
    }

    /**
     * Deletes all topics, groups, ACLs, quotas and passwords of users, while the brokers run. A group that has connected
     * members stays. Faults stay too: see {@link #endFaults}. Prefer {@link #clear} if clients stay connected.
     *
     * <p>The ACLs and quotas of the file of {@link Builder#apply(Path)} stay. So do its topics, and those of the
     * annotation or the builder, without their records. Their offsets go on, so a connected
     * consumer that has read them all notices nothing. One that is compacted, has an open transaction or records that
     * are not yet replicated, or has got other settings or partitions is deleted and created again.
     *
     * <p>A connected consumer of a deleted topic begins anew when the topic is back, as its {@code auto.offset.reset}
     * says; with {@code group.protocol=consumer} it can get a record twice. It may bring the topic back itself, by
     * automatic creation; {@code createTopic} replaces such an empty one.
     *
     * @throws IllegalStateException if a broker is paused, or too many are stopped
     */
    public void reset() {
        requireQuorum("reset the cluster");
        brokers.stream().filter(TestBroker::isPaused).findFirst().ifPresent(paused -> {
            throw new IllegalStateException(
                    "cannot reset the cluster while broker " + paused.id() + " is paused; call endFaults() first");
        });
        resets.incrementAndGet();
        new ClusterReset(this, own.admin(), topics, network.members()).reset(declared);
    }

    /**
     * Saves the data of all brokers, which takes milliseconds. For this, running brokers are restarted; their clients
     * connect again.
     */
    public ClusterSnapshot snapshot() {
        List<TestBroker> running =
                brokers.stream().filter(TestBroker::isRunning).toList();
        var logs = ClusterInspection.logs(brokers);
        BrokersInParallel.end(running, false);
        snapshots++;
        try {
            return new ClusterSnapshot(brokers, directory.resolve("snapshot-" + snapshots), logs);
        } finally {
            BrokersInParallel.start(running);
        }
    }

    /**
     * Replaces the data of all brokers with those of a snapshot, and starts all brokers. Consumers and producers that
     * are not closed before connect again. A consumer that has read records which are gone begins anew, as its
     * {@code auto.offset.reset} says. A transactional producer gets an error, because the cluster has an older
     * state of its transactions. Brokers that were added after the snapshot are removed.
     *
     * @throws IllegalStateException if a log was truncated since the snapshot, so that the snapshot has changed too
     */
    public void restore(ClusterSnapshot snapshot) {
        if (!snapshot.isOf(broker(firstId))) {
            throw new IllegalArgumentException("this is a snapshot of another cluster");
        }
        snapshot.refuseIfChanged();
        resets.incrementAndGet();
        connected.restore(ClusterInspection.logs(brokers), snapshot.logs(), () -> BrokersInParallel.end(brokers, true));
        while (!snapshot.isOf(brokers.get(brokers.size() - 1))) {
            TestBroker addedLater = brokers.remove(brokers.size() - 1);
            addedLater.wipe();
            addedLater.close();
        }
        snapshot.restore(brokers);
        startAll();
    }

    /**
     * A client that all callers share, for example an admin client. The first call creates it, with the addresses of
     * {@link #bootstrapServers}, and {@link #close} closes it.
     *
     * <pre>{@code
     * Admin admin = cluster.client(Admin.class, servers -> Admin.create(Map.of("bootstrap.servers", servers)));
     * }</pre>
     */
    public <T extends AutoCloseable> T client(Class<T> type, Function<String, T> create) {
        return clients.get(type, () -> create.apply(bootstrapServers()));
    }

    /** Ends every fault, stops all brokers, and deletes their data, unless its directory was given. */
    @Override
    public void close() {
        clients.close();
        own.close();
        endFaults();
        BrokersInParallel.end(brokers, ownsDirectory);
        brokers.forEach(TestBroker::close);
        if (separateController != null) {
            separateController.kill();
            separateController.close();
        }
        network.close();
        if (ownsDirectory) {
            Directories.delete(directory);
        }
    }

    /** 0 if there is no such topic. */
    int partitionCount(String topic) {
        return ClusterInspection.partitionCount(brokers, topic);
    }

    List<String> declaredNames() {
        return declared.topics().stream().map(NewTopic::name).toList();
    }

    /** Those of the first declared topic, or else {@code num.partitions}. */
    int defaultPartitions() {
        return declared.topics().isEmpty()
                ? TestSettings.defaultPartitions(common)
                : declared.topics().get(0).numPartitions();
    }

    private String innerServers() {
        return brokers.stream().map(broker -> broker.listeners().innerAddress()).collect(Collectors.joining(","));
    }

    /** Refuses at once what would wait for a controller in vain. */
    private void requireQuorum(String what) {
        String reason = ClusterInspection.whyNoQuorum(brokers);
        if (reason != null) {
            throw new IllegalStateException("cannot " + what + ": " + reason);
        }
    }

    private String quorumHint() {
        String reason = ClusterInspection.whyNoQuorum(brokers);
        return reason == null ? "" : "Nothing can change: " + reason + "\n";
    }

    private LeaderMoves moves(String what) {
        requireQuorum(what);
        return new LeaderMoves(this, own.admin());
    }

    /**
     * After a pause, a former controller also considers itself active until it hears of the new one. The new one has
     * committed more.
     */
    private @Nullable TestBroker activeController() {
        return brokers.stream()
                .filter(ClusterInspection::isActiveController)
                .max(Comparator.comparingLong(broker -> ClusterInspection.committedOffset(List.of(broker))))
                .orElse(null);
    }

    /** The settings of a new cluster. */
    public static final class Builder {
        private int brokers = 1;
        private int firstId = 1;
        private boolean hasSeparateController;
        private boolean isKafka3;
        private Consumer<String> onAddresses = servers -> {};
        private String host = TestListeners.LOOPBACK;
        private List<Integer> ports = List.of();
        private List<String> advertised = List.of();
        private final Map<String, Integer> topics = new LinkedHashMap<>();
        private @Nullable ClusterFile file;
        private @Nullable Path directory;
        private @Nullable MeterRegistry registry;
        private final Map<String, String> settings = new HashMap<>();
        private final Map<Integer, Map<String, String>> settingsOfBroker = new HashMap<>();

        private Builder() {}

        /** Number of brokers. Each is also a controller. */
        public Builder brokers(int count) {
            if (count < 1) {
                throw new IllegalArgumentException("at least one broker, not " + count);
            }
            brokers = count;
            return this;
        }

        /** A setting for all brokers, with Kafka's name. */
        public Builder config(String name, String value) {
            settings.put(name, RelocatedClasses.in(value));
            return this;
        }

        /** A setting for one broker, by its node id from 1. Overrides the setting for all. */
        public Builder config(int brokerId, String name, String value) {
            settingsOfBroker.computeIfAbsent(brokerId, id -> new HashMap<>()).put(name, RelocatedClasses.in(value));
            return this;
        }

        /**
         * A topic that exists from the start, with a replica on each broker. {@link HighwaterTestCluster#reset} keeps it.
         *
         * @param partitions 0 for {@code num.partitions}
         */
        public Builder topic(String name, int partitions) {
            if (partitions < 0) {
                throw new IllegalArgumentException("the topic " + name + " cannot have " + partitions + " partitions");
            }
            topics.put(name, partitions);
            return this;
        }

        /**
         * Prepares the cluster with a file or a folder of {@code highwater apply}. All that it has exists from the start,
         * and {@link HighwaterTestCluster#reset} keeps that. What this cluster cannot have is capped or skipped, and logged.
         *
         * @throws io.highwater.broker.boot.StartRefusedException with the line and cause of each mistake
         */
        public Builder apply(Path yaml) {
            return apply(new ClusterFiles().add(yaml).result());
        }

        /** As {@link #apply(Path)}, with a file that is named as {@code classpath:NAME} or {@code file:PATH}. */
        public Builder apply(String location) {
            try (InputStream yaml = SettingTexts.open(location)) {
                return apply(new ClusterFiles()
                        .add(
                                yaml,
                                location,
                                Path.of(location.startsWith("file:") ? location.substring("file:".length()) : "")
                                        .resolveSibling(""))
                        .result());
            } catch (IOException e) {
                throw new IllegalArgumentException("cannot read " + location + ": " + e.getMessage(), e);
            }
        }

        private Builder apply(ClusterFile read) {
            if (file != null) {
                throw new IllegalStateException("a cluster takes one file, and this one has " + file.name());
            }
            file = read;
            return this;
        }

        private Preparation preparation(ClusterFile read) {
            FilePreparation preparation = new FilePreparation(read);
            preparation.checkSettings(settingsOfFirst());
            return preparation;
        }

        private Map<String, String> settingsOfFirst() {
            Map<String, String> all = new HashMap<>(settings);
            all.putAll(settingsOfBroker.getOrDefault(1, Map.of()));
            return all;
        }

        /** The port for clients of each broker. By default, or with 0, it is any free one. */
        public Builder ports(int... ofBrokers) {
            ports = Arrays.stream(ofBrokers).boxed().toList();
            return this;
        }

        /**
         * The address on which the brokers listen for clients, by default 127.0.0.1. With 0.0.0.0, other machines and
         * containers can connect, if they get an address that they can reach by {@link #advertise}.
         */
        public Builder listenOn(String address) {
            host = address;
            return this;
        }

        /** See {@link HighwaterTestCluster#advertise}. */
        public Builder advertise(List<String> addresses) {
            advertised = List.copyOf(addresses);
            return this;
        }

        /** For Spring's brokers, whose ids begin at 0. The methods of this builder still count from 1. */
        Builder firstId(int id) {
            firstId = id;
            return this;
        }

        /** Then any brokers can stop. Only for {@link PlainBrokers}, because other calls look for controllers. */
        Builder separateController() {
            hasSeparateController = true;
            return this;
        }

        /** See {@link io.highwater.broker.api.configs.Kafka3Topics}. */
        Builder topicsAsInKafka3() {
            isKafka3 = true;
            return this;
        }

        /** The listener gets the addresses before the brokers start. */
        Builder onAddresses(Consumer<String> listener) {
            onAddresses = listener;
            return this;
        }

        private List<NewTopic> declaredTopics() {
            List<NewTopic> all = new ArrayList<>();
            topics.forEach((name, partitions) -> all.add(new NewTopic(
                    name, partitions > 0 ? partitions : TestSettings.defaultPartitions(settings), (short) brokers)));
            return all;
        }

        /**
         * The directory for the data. The default is a temporary directory that {@link HighwaterTestCluster#close}
         * deletes.
         */
        public Builder directory(Path path) {
            directory = path;
            return this;
        }

        /** Gets the meters of every broker while it runs, each with the tag {@code broker}. */
        Builder meterRegistry(MeterRegistry meterRegistry) {
            registry = meterRegistry;
            return this;
        }

        /** Starts the brokers and returns when they serve. */
        public HighwaterTestCluster start() {
            for (int id : settingsOfBroker.keySet()) {
                if (id < 1 || id > brokers) {
                    throw new IllegalArgumentException(
                            "there are settings for broker " + id + ", but the ids are 1 to " + brokers);
                }
            }
            RelocatedClasses.addToSystemProperties();
            AddressRules.checkPorts(brokers, ports, settings);
            AddressRules.checkHost(host, settings);
            return new HighwaterTestCluster(this).started(this);
        }
    }
}
