package io.highwater.benchmark.nodes;

import io.highwater.benchmark.measure.ProcFiles;
import io.highwater.benchmark.measure.Stopwatch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;

/** The nodes of one product, with the clients and topics of the current scenario. */
public final class MeasuredCluster implements AutoCloseable {
    public static final String TOPIC_PREFIX = "benchmark-";

    private static final int TOPICS_PER_REQUEST = 500;

    private final Workspace workspace;
    private final Product product;
    private final ClusterPlan plan;
    private final Path directory;
    private final Path keyStore;
    private final OpenClients clients;
    private final List<MeasuredNode> nodes = new ArrayList<>();
    private final Map<Integer, LoopDisk> disks = new HashMap<>();
    private final Map<Integer, ControlGroup> groups = new HashMap<>();
    private final List<String> topics = new ArrayList<>();
    private int topicsCreated;

    public MeasuredCluster(Workspace workspace, Product product, ClusterPlan plan) throws IOException {
        this.workspace = workspace;
        this.product = product;
        this.plan = plan;
        directory = workspace.newDirectory();
        keyStore = directory.resolve("key.p12");
        clients = new OpenClients(plan.clientSettings(keyStore));
    }

    /** Formats and starts the nodes. The names of their logs begin with the label. */
    public void start(String label) throws Exception {
        plan.checkPortsAreFree();
        if (plan.tls()) {
            workspace.run(plan.keyCommand(keyStore), workspace.log("keytool"));
        }
        List<String> slowSyncs = plan.disks().haveSlowSyncs() ? slowSyncs().build(workspace) : List.of();
        for (int id = 1; id <= plan.nodes(); id++) {
            List<String> limits = new ArrayList<>(limits(id));
            limits.addAll(slowSyncs);
            Path log = workspace.log(label + "-" + name().replace(' ', '-') + "-node-" + id);
            Path data = directory.resolve("node-" + id);
            if (plan.disks() == ClusterPlan.Disks.OWN) {
                disks.put(id, LoopDisk.mount(workspace, data));
                data = data.resolve("data");
            } else if (plan.disks() == ClusterPlan.Disks.VOLUMES) {
                disks.put(id, LoopDisk.mountVolume(workspace, data));
                data = data.resolve("data");
            }
            MeasuredNode node = new MeasuredNode(workspace, product, data, log, plan.port(id));
            node.configure(plan.nodeSettings(id, node.data(), keyStore, store()));
            node.runWithin(limits);
            node.format();
            nodes.add(node);
        }
        for (MeasuredNode node : nodes) {
            node.start();
        }
    }

    /** Makes the node's cgroup if it needs one, and returns the words before its start command. */
    private List<String> limits(int id) throws IOException {
        if (plan.memoryMiB() == 0 && plan.disks() != ClusterPlan.Disks.VOLUMES) {
            return List.of();
        }
        ControlGroup group = new ControlGroup();
        groups.put(id, group);
        workspace.beforeClose(group::remove);
        List<String> words = new ArrayList<>(group.wrapper());
        if (plan.memoryMiB() > 0) {
            group.limitMemory(plan.memoryMiB());
            words.addAll(product.heapOf(plan.heapMiB()));
        }
        return words;
    }

    /** After a turn that has killed all nodes, starts them without their data. */
    public void startAnewIfKilled() throws Exception {
        if (nodes.stream().anyMatch(MeasuredNode::isStarted)) {
            return;
        }
        topics.clear();
        for (MeasuredNode node : nodes) {
            node.format();
            node.syncFileSystem();
            node.start();
        }
        awaitReady();
    }

    /** Each node's volume gets these limits. */
    public void limitDisks(DiskLimits limits) throws IOException {
        for (Map.Entry<Integer, ControlGroup> group : groups.entrySet()) {
            group.getValue().limitDisk(diskOf(node(group.getKey())).deviceNumbers(), limits);
        }
    }

    /** They have an effect only if the plan has them. */
    public SlowSyncs slowSyncs() {
        return new SlowSyncs(directory);
    }

    public void awaitReady() throws Exception {
        for (MeasuredNode node : nodes) {
            node.awaitListening();
        }
        Poll.until(
                "all nodes of " + name() + " to be unfenced",
                () -> clients.admin().describeCluster().nodes().get().size() == size());
    }

    /** Creates a topic with a replica on each node, and waits until all its leaders serve. */
    public MeasuredTopic createTopic(int partitions, Map<String, String> settings) throws Exception {
        return createTopic(partitions, name -> new NewTopic(name, partitions, (short) size()).configs(settings));
    }

    /** The same for a topic that the caller describes, given its name. */
    public MeasuredTopic createTopic(int partitions, Function<String, NewTopic> described) throws Exception {
        return create(described.apply(TOPIC_PREFIX + topicsCreated++), partitions);
    }

    /** The same for a topic whose name is not free to choose. */
    public MeasuredTopic createTopic(NewTopic described) throws Exception {
        return create(described, described.numPartitions());
    }

    private MeasuredTopic create(NewTopic described, int partitions) throws Exception {
        String name = described.name();
        clients.admin().createTopics(List.of(described)).all().get();
        topics.add(name);
        MeasuredTopic topic = new MeasuredTopic(clients.admin(), name, partitions);
        Poll.until("the leaders of " + name, () -> topic.records() == 0);
        return topic;
    }

    /** Creates topics of one partition, waits until all their leaders serve, and returns their names. */
    public List<String> createTopics(int count) throws Exception {
        List<String> names = Stream.generate(() -> TOPIC_PREFIX + topicsCreated++)
                .limit(count)
                .toList();
        for (int from = 0; from < count; from += TOPICS_PER_REQUEST) {
            List<String> part = names.subList(from, Math.min(count, from + TOPICS_PER_REQUEST));
            clients.admin()
                    .createTopics(part.stream()
                            .map(name -> new NewTopic(name, 1, (short) size()))
                            .toList())
                    .all()
                    .get();
            topics.addAll(part);
            Map<TopicPartition, OffsetSpec> ends = new HashMap<>();
            part.forEach(name -> ends.put(new TopicPartition(name, 0), OffsetSpec.latest()));
            Poll.until(
                    "the leaders of new topics",
                    () -> clients.admin().listOffsets(ends).all().get().size() == part.size());
        }
        return names;
    }

    /** Closes the clients and deletes the topics. Waits until the files are gone, so that no turn pays for it. */
    public void clear() throws Exception {
        clients.closeAll();
        if (!topics.isEmpty()) {
            deleteTopics(List.copyOf(topics));
        }
    }

    /** Waits until their files are gone. */
    public void deleteTopics(List<String> names) throws Exception {
        clients.admin().deleteTopics(names).all().get();
        Set<String> deleted = Set.copyOf(names);
        topics.removeAll(deleted);
        for (MeasuredNode node : nodes) {
            Poll.until("deleted topics to leave " + node.data(), () -> {
                try (Stream<Path> files = Files.list(node.data())) {
                    return files.map(file -> file.getFileName().toString().replaceFirst("-\\d+(\\..*)?$", ""))
                            .noneMatch(deleted::contains);
                }
            });
        }
    }

    /** Writes all of the nodes' file system to its disk, which would otherwise happen in the other cluster's turn. */
    public void syncFileSystem() throws Exception {
        workspace.run(List.of("sync", "--file-system", directory.toString()), workspace.log("sync"));
    }

    public LoopDisk diskOf(MeasuredNode node) {
        return Objects.requireNonNull(disks.get(nodes.indexOf(node) + 1), "the node has no disk of its own");
    }

    public String name() {
        return product.name();
    }

    public boolean isKafka() {
        return product.isKafka();
    }

    public int size() {
        return plan.nodes();
    }

    /** Ids begin at 1. */
    public MeasuredNode node(int id) {
        return nodes.get(id - 1);
    }

    /** For other files, on the file system of the nodes. */
    public Path scratch() throws IOException {
        return Files.createDirectories(directory.resolve("scratch"));
    }

    /** The directory of backups, which all nodes share. */
    public Path store() {
        return directory.resolve("store");
    }

    public OpenClients clients() {
        return clients;
    }

    public Stopwatch stopwatch() throws IOException {
        return new Stopwatch(nodes.stream().map(MeasuredNode::pid).toList());
    }

    /** All CPU time of the nodes so far, in steps of 10 ms. */
    public double cpuSeconds() throws IOException {
        double seconds = 0;
        for (MeasuredNode node : nodes) {
            seconds += ProcFiles.cpuSeconds(node.pid());
        }
        return seconds;
    }

    public double memoryMiB() throws IOException {
        double bytes = 0;
        for (MeasuredNode node : nodes) {
            bytes += (double) ProcFiles.anonymousBytes(node.pid());
        }
        return bytes / (1 << 20);
    }

    /** Says how a node ended, if one did so by itself. */
    public Optional<String> crash() {
        return nodes.stream().flatMap(node -> node.crash().stream()).findFirst();
    }

    @Override
    public void close() {
        if (!groups.isEmpty()) {
            nodes.forEach(MeasuredNode::kill); // or their end with the group would count as a crash
            groups.values().forEach(ControlGroup::remove);
        }
        disks.values().forEach(LoopDisk::release);
        nodes.forEach(MeasuredNode::kill);
        Thread.interrupted(); // set by a crash; clients cannot close with it
        workspace.delete(directory);
        clients.closeAll();
    }
}
