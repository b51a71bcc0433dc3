package io.highwater.controlplane.format;

import io.highwater.controlplane.ControlPlaneException;
import io.highwater.controlplane.ControlPlaneException.Reason;
import io.highwater.controlplane.LogDirectoryIdentity;
import io.highwater.controlplane.NodeIdentity;
import io.highwater.controlplane.NodeSettings;
import io.highwater.controlplane.quorum.StaticConfig;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.text.DecimalFormatSymbols;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.metadata.properties.MetaProperties;
import org.apache.kafka.metadata.properties.MetaPropertiesEnsemble;
import org.apache.kafka.metadata.properties.MetaPropertiesVersion;
import org.apache.kafka.metadata.storage.Formatter;
import org.apache.kafka.raft.DynamicVoter;
import org.apache.kafka.raft.DynamicVoters;
import org.apache.kafka.server.common.Feature;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the {@code meta.properties} of a node's log directories, and writes missing ones. */
final class FormattedDirectories {
    private static final Logger LOG = LoggerFactory.getLogger(FormattedDirectories.class);

    private final NodeSettings settings;
    private final StaticConfig config;
    private final MetaPropertiesEnsemble found;
    private final FirstVoters firstVoters;
    private final StartRules rules;

    private FormattedDirectories(NodeSettings settings, StaticConfig config, MetaPropertiesEnsemble found) {
        this.settings = settings;
        this.config = config;
        this.found = found;
        this.firstVoters = new FirstVoters(settings, config, FirstVoters.Wording.ofProcess());
        this.rules = new StartRules(settings, config, firstVoters);
    }

    static FormattedDirectories load(NodeSettings settings) {
        StaticConfig config = new StaticConfig(settings.properties());
        MetaPropertiesEnsemble.Loader loader = new MetaPropertiesEnsemble.Loader();
        loader.addLogDirs(texts(settings.logDirectories()));
        loader.addMetadataLogDir(settings.metadataLogDirectory().toString());
        try {
            FormattedDirectories directories = new FormattedDirectories(settings, config, loader.load());
            directories.check();
            return directories;
        } catch (IOException failed) {
            throw new ControlPlaneException(Reason.DISK, "cannot read meta.properties: " + failed.getMessage(), failed);
        }
    }

    private void check() {
        String metadataDirectory = settings.metadataLogDirectory().toString();
        if (found.errorLogDirs().contains(metadataDirectory)) {
            throw new ControlPlaneException(
                    Reason.DISK,
                    "the metadata log's directory " + metadataDirectory
                            + (Files.isRegularFile(settings.metadataLogDirectory())
                                    ? " is not a directory"
                                    : " or its meta.properties cannot be read"));
        }
        String clusterId = null;
        Set<Uuid> ids = new TreeSet<>();
        for (Map.Entry<String, MetaProperties> directory : found.logDirProps().entrySet()) {
            MetaProperties owner = directory.getValue();
            String path = directory.getKey();
            OptionalInt nodeId = owner.nodeId();
            if (owner.version() == MetaPropertiesVersion.V0 && nodeId.isPresent()) {
                throw foreign(
                        "log directory " + path + " has the data of a broker with ZooKeeper, which stay untouched:"
                                + " migrate them to KRaft with Kafka 3.9, or begin with an empty directory or volume");
            }
            if (nodeId.isPresent() && nodeId.getAsInt() != settings.nodeId()) {
                throw foreign("log directory " + path + " belongs to node " + nodeId.getAsInt() + ", this is node "
                        + settings.nodeId() + ": mount this node's disk there, or mend node.id or log.dirs");
            }
            String itsCluster = owner.clusterId()
                    .orElseThrow(() -> foreign(path
                            + "/meta.properties is damaged, it has no cluster.id: remove the file and run highwater format"
                            + " -c FILE"));
            if (clusterId != null && !clusterId.equals(itsCluster)) {
                throw foreign("log directory " + path + " belongs to cluster " + itsCluster
                        + ", others of this node to cluster " + clusterId + ": mount this cluster's disk there, or mend"
                        + " log.dirs");
            }
            clusterId = itsCluster;
            if (owner.directoryId().isPresent() && !ids.add(owner.directoryId().get())) {
                throw foreign("log directory " + path + " has the directory.id of another one, "
                        + owner.directoryId().get() + ": leave the copy out of log.dirs");
            }
        }
    }

    /**
     * Checks whether a start may use or format the directories.
     *
     * @param clusterId that the settings name, or null
     * @throws ControlPlaneException with what is wrong and how to mend it
     */
    void requireStartable(@Nullable String clusterId) {
        rules.check(paths(found.logDirProps().keySet()), paths(found.emptyLogDirs()), clusterId);
        requireCluster(clusterId);
    }

    /** Whether every readable directory is formatted. */
    boolean complete() {
        return found.emptyLogDirs().isEmpty();
    }

    /** Nodes that format themselves would each invent another cluster id. */
    void requireClusterIdUnlessAlone(@Nullable String wished, @Nullable InitialVoters named) {
        boolean isAlone = (named == null || !config.staticVoters().isEmpty())
                ? rules.isOnlyVoter()
                : named.kind() == InitialVoters.Kind.STANDALONE;
        if (lacksClusterId(wished) && !(settings.isController() && isAlone)) {
            throw rules.unknownCluster();
        }
    }

    /** Checks, without writing, whether a start that formats first would get that far. */
    void requireFormattable(@Nullable String wished, @Nullable InitialVoters named) {
        rules.checkPlaceOfMetadataLog();
        requireCluster(wished);
        requireClusterIdUnlessAlone(wished, named);
        var unused = voters(named, new AssumedLeader());
    }

    /** They matter only for a controller whose metadata log begins now. */
    private InitialVoters voters(@Nullable InitialVoters named, OtherControllers others) {
        Path metadata = settings.metadataLogDirectory();
        if (beginsMetadataLog()) {
            boolean isInCluster = found.clusterId().isPresent()
                    || settings.logDirectories().stream()
                            .anyMatch(other -> !other.equals(metadata) && DirectoryContent.holdsData(other));
            return firstVoters.choose(named, others, isInCluster);
        }
        return named == null ? InitialVoters.joining() : named;
    }

    private boolean beginsMetadataLog() {
        Path metadata = settings.metadataLogDirectory();
        return settings.isController()
                && found.emptyLogDirs().contains(metadata.toString())
                && !DirectoryContent.holdsMetadata(metadata);
    }

    private boolean lacksClusterId(@Nullable String wished) {
        return wished == null && found.clusterId().isEmpty();
    }

    private void requireCluster(@Nullable String wished) {
        found.clusterId().filter(own -> wished != null && !wished.equals(own)).ifPresent(own -> {
            throw foreign("the log directories belong to cluster " + own + ", not to " + wished
                    + ": use those of that cluster, or the cluster id of these");
        });
    }

    /** Kafka before 3.7 wrote no {@code directory.id}. It is added, as later releases of Kafka do at a start. */
    FormattedDirectories withDirectoryIds() {
        List<Path> lacking = found.logDirProps().entrySet().stream()
                .filter(each -> each.getValue().directoryId().isEmpty())
                .map(each -> Path.of(each.getKey()))
                .toList();
        if (lacking.isEmpty() || found.clusterId().isEmpty()) {
            return this;
        }
        LOG.warn("meta.properties in {} has no directory.id, and gets one", lacking);
        new LostIdentities(settings, ids()).complete(lacking, found.clusterId().get());
        return load(settings);
    }

    NodeIdentity identity(boolean newlyFormatted) {
        Set<String> empty = new TreeSet<>(found.emptyLogDirs());
        if (!empty.isEmpty()) {
            throw new ControlPlaneException(Reason.NOT_FORMATTED, "not formatted: " + join(empty));
        }
        String clusterId = found.clusterId()
                .orElseThrow(() -> new ControlPlaneException(Reason.DISK, "no log directory can be read"));
        List<LogDirectoryIdentity> directories = new ArrayList<>();
        List<Path> failed = new ArrayList<>();
        for (Path path : settings.allDirectories()) {
            MetaProperties properties = found.logDirProps().get(path.toString());
            if (properties == null) {
                failed.add(path);
            } else {
                Uuid id = properties
                        .directoryId()
                        .orElseThrow(() -> foreign(path + " has a meta.properties without directory.id"));
                directories.add(new LogDirectoryIdentity(path, id));
            }
        }
        return new NodeIdentity(clusterId, settings.nodeId(), directories, failed, newlyFormatted);
    }

    /**
     * Writes missing files, and reads all directories again. A directory with data gets its old id back.
     *
     * @throws ControlPlaneException if nothing is missing, or it cannot be found out whose data there is
     */
    NodeIdentity format(
            @Nullable String wishedClusterId,
            @Nullable InitialVoters named,
            FirstMetadata first,
            OtherControllers others) {
        if (!first.scramUsers().isEmpty() && !settings.isController()) {
            throw new ControlPlaneException(
                    Reason.BAD_SETTING, "only a controller can be formatted with SCRAM users; this node is none");
        }
        if (complete()) {
            throw new ControlPlaneException(
                    Reason.FOREIGN_DIRECTORY,
                    "already formatted: " + join(found.logDirProps().keySet()));
        }
        rules.checkPlaceOfMetadataLog();
        requireCluster(wishedClusterId);
        InitialVoters voters = voters(named, others);
        Optional<String> notice = beginsMetadataLog() ? firstVoters.noticeOfNewQuorum(named, voters) : Optional.empty();
        NodeIdentity identity = write(wishedClusterId, voters, first);
        // It is no surprise on a node that no other controller can have joined.
        notice.ifPresent(firstVoters.othersCanJoin() ? LOG::warn : LOG::info);
        return identity;
    }

    private NodeIdentity write(@Nullable String wishedClusterId, InitialVoters voters, FirstMetadata first) {
        Set<Path> withData = paths(found.emptyLogDirs()).stream()
                .filter(DirectoryContent::holdsData)
                .collect(Collectors.toCollection(TreeSet::new));
        if (withData.isEmpty()) {
            if (lacksClusterId(wishedClusterId) && !rules.foundsCluster(voters)) {
                throw rules.unknownCluster();
            }
            String clusterId = found.clusterId()
                    .orElseGet(() -> wishedClusterId == null ? Uuid.randomUuid().toString() : wishedClusterId);
            return formatEmpty(clusterId, voters, first);
        }
        String clusterId = found.clusterId()
                .or(() -> Optional.ofNullable(wishedClusterId))
                .orElseThrow(() -> new ControlPlaneException(
                        Reason.NOT_FORMATTED,
                        "the cluster id of the data in " + join(withData) + " is not known: give it with -t CLUSTER_ID"
                                + " (other brokers know it; for a cluster without others any will do)"));
        new LostIdentities(settings, ids()).restore(withData, clusterId);
        FormattedDirectories restored = load(settings);
        return restored.complete() ? restored.identity(true) : restored.formatEmpty(clusterId, voters, first);
    }

    private Set<Uuid> ids() {
        return found.logDirProps().values().stream()
                .flatMap(owner -> owner.directoryId().stream())
                .collect(Collectors.toSet());
    }

    private NodeIdentity formatEmpty(String clusterId, InitialVoters voters, FirstMetadata first) {
        Formatter formatter = new Formatter()
                .setPrintStream(new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8))
                .setNodeId(settings.nodeId())
                .setClusterId(clusterId)
                .setDirectories(texts(settings.allDirectories()))
                .setMetadataLogDirectory(settings.metadataLogDirectory().toString())
                .setControllerListenerName(settings.controllerListenerNames().get(0))
                .setSupportedFeatures(Feature.PRODUCTION_FEATURES)
                .setIgnoreFormatted(true)
                .setWriteBootstrapSnapshot(settings.isController());
        first.applyTo(formatter);
        if (config.staticVoters().isEmpty()) {
            formatter.setHasDynamicQuorum(true);
            dynamicVoters(voters).ifPresent(formatter::setInitialControllers);
        }
        try {
            formatter.run();
            correctNameOfMetadataLog();
        } catch (Exception failed) {
            throw new ControlPlaneException(Reason.DISK, "cannot format: " + failed.getMessage(), failed);
        }
        return load(settings).identity(true);
    }

    /** The formatter writes the 0 of the name as the JVM's locale does, which in the test kit is the user's. */
    private void correctNameOfMetadataLog() throws IOException {
        char zero = DecimalFormatSymbols.getInstance().getZeroDigit();
        if (zero == '0' || !settings.isController()) {
            return;
        }
        Path right = settings.metadataLogDirectory().resolve(DirectoryContent.METADATA_LOG);
        Path written = right.resolveSibling(DirectoryContent.METADATA_LOG.replace('0', zero));
        for (Path file : DirectoryContent.list(written)) {
            Files.move(
                    file, Files.createDirectories(right).resolve(file.getFileName()), StandardCopyOption.ATOMIC_MOVE);
        }
        Files.deleteIfExists(written);
    }

    private Optional<DynamicVoters> dynamicVoters(InitialVoters voters) {
        return switch (voters.kind()) {
            case JOINING -> Optional.empty();
            case LISTED -> Optional.of(parse(voters.list()));
            case STANDALONE -> {
                Endpoint own = settings.quorumEndpoint()
                        .orElseThrow(() -> new ControlPlaneException(
                                Reason.BAD_SETTING,
                                "a quorum of one needs a controller with a listener named "
                                        + settings.controllerListenerNames().get(0)));
                yield Optional.of(new DynamicVoters(
                        List.of(new DynamicVoter(Uuid.randomUuid(), settings.nodeId(), own.host(), own.port()))));
            }
        };
    }

    private static DynamicVoters parse(String list) {
        try {
            return DynamicVoters.parse(list);
        } catch (IllegalArgumentException wrong) {
            throw new ControlPlaneException(Reason.BAD_SETTING, "initial controllers: " + wrong.getMessage(), wrong);
        }
    }

    private static ControlPlaneException foreign(String sentence) {
        return new ControlPlaneException(Reason.FOREIGN_DIRECTORY, sentence);
    }

    private static Set<Path> paths(Collection<String> texts) {
        return texts.stream().map(Path::of).collect(Collectors.toSet());
    }

    private static String join(Collection<?> paths) {
        return paths.stream().map(Object::toString).sorted().collect(Collectors.joining(", "));
    }

    private static List<String> texts(Collection<Path> paths) {
        return paths.stream().map(Path::toString).toList();
    }

    /** For a check that asks nobody and writes nothing: it cannot know that a leader is missing. */
    private static final class AssumedLeader implements OtherControllers {
        @Override
        public Optional<String> findMember() {
            return Optional.empty();
        }

        @Override
        public boolean haveLeader() {
            return true;
        }

        @Override
        public Optional<String> findCaller() {
            return Optional.empty();
        }
    }
}
