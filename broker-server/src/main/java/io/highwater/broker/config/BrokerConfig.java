package io.highwater.broker.config;

import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.jspecify.annotations.Nullable;

/**
 * A broker's settings: those of its file and command line, and the dynamic ones in the metadata, which override them.
 * Immutable, and always valid.
 *
 * <p>Most settings are read by name, for example with {@link #getInt}. Those that are more difficult have their own
 * methods.
 */
public final class BrokerConfig {
    /** The name of the endpoint with the address of the HTTP port in a broker's registration. Not for Kafka clients. */
    public static final String HTTP_LISTENER = Listeners.HTTP;

    /** Stands before the options of a bucket for backups. */
    public static final String BACKUP_STORE_OPTIONS = "highwater.backup.config.";

    /** Stands before the address, login and TLS of a schema registry. The console checks them. */
    public static final String SCHEMA_REGISTRY_OPTIONS = "highwater.schema.registry.";

    /** See {@link #shareStateCodec}. */
    public static final String SHARE_STATE_CODEC = "share.coordinator.state.topic.compression.codec";

    static final String CORDONED_LOG_DIRS = "cordoned.log.dirs";

    /** The value of {@link #CORDONED_LOG_DIRS} that means all directories. */
    static final String ALL_LOG_DIRS = "*";

    private final Map<String, String> fromFile;
    private final ProvidedCertificates providedCertificates;
    private final Map<String, String> clusterDefaults;
    private final Map<String, String> ofThisBroker;
    private final Map<String, @Nullable Object> values;
    private final List<ListenerEndpoint> listeners;
    private final List<ListenerEndpoint> advertisedListeners;
    private final Map<String, SecurityProtocol> protocols;
    private final List<String> warnings;

    private BrokerConfig(
            Map<String, String> fromFile,
            ProvidedCertificates providedCertificates,
            Map<String, String> clusterDefaults,
            Map<String, String> ofThisBroker) {
        this.fromFile = Map.copyOf(fromFile);
        this.providedCertificates = providedCertificates;
        this.clusterDefaults = Map.copyOf(clusterDefaults);
        this.ofThisBroker = Map.copyOf(ofThisBroker);
        this.values = parseAll();
        this.protocols = Collections.unmodifiableMap(Listeners.protocols(
                Listeners.entries(getString(Listeners.PROTOCOL_MAP)),
                isSet(Listeners.PROTOCOL_MAP),
                getList(Listeners.CONTROLLER_NAMES),
                getList(Listeners.LISTENERS)));
        this.listeners = Listeners.parse(Listeners.LISTENERS, getList(Listeners.LISTENERS), protocols);
        this.advertisedListeners = value(Listeners.ADVERTISED) == null
                ? listeners.stream().map(ListenerEndpoint::asAdvertised).toList()
                : Listeners.parse(Listeners.ADVERTISED, getList(Listeners.ADVERTISED), protocols);
        Contradictions.refuse(this);
        this.warnings = Warnings.of(this);
    }

    /**
     * Reads a file in the form of Kafka's {@code server.properties}.
     *
     * @param file null for the settings of a single node, see {@link Defaults}
     * @param overrides settings that override those in the file
     * @throws InvalidSettingException if a value is wrong, or values contradict each other
     * @throws IOException if the file cannot be read
     */
    public static BrokerConfig load(@Nullable Path file, Map<String, String> overrides) throws IOException {
        return ofGiven(read(file, overrides), file != null);
    }

    /** The settings that {@link #load} would check. */
    public static Map<String, String> read(@Nullable Path file, Map<String, String> overrides) throws IOException {
        Map<String, String> given = file == null ? overrides : SettingsFile.read(file, overrides);
        if (file != null && given.isEmpty()) {
            throw new IOException("it has no settings");
        }
        return given;
    }

    /**
     * Checks settings that have been read.
     *
     * @param isFromFile whether the settings describe a whole node, and not only what differs from a single one
     */
    public static BrokerConfig ofGiven(Map<String, String> given, boolean isFromFile) {
        try {
            return of(isFromFile ? given : Defaults.singleNode(given));
        } catch (InvalidSettingException e) {
            throw ZooKeeperSettings.explain(e, given);
        }
    }

    /**
     * The configuration with these settings, and Kafka's defaults.
     *
     * @throws InvalidSettingException if a value is wrong, or values contradict each other
     */
    public static BrokerConfig of(Map<String, String> settings) {
        return new BrokerConfig(
                Defaults.withSynonyms(Variables.resolve(settings)),
                new ProvidedCertificates(settings),
                Map.of(),
                Map.of());
    }

    /**
     * This configuration with other dynamic settings, which replace all earlier ones.
     *
     * @param newClusterDefaults those for all brokers
     * @param newOfThisBroker those of this broker, which override the others
     * @throws InvalidSettingException if a value is wrong, or values contradict each other
     */
    public BrokerConfig withDynamic(Map<String, String> newClusterDefaults, Map<String, String> newOfThisBroker) {
        return new BrokerConfig(fromFile, providedCertificates, newClusterDefaults, newOfThisBroker);
    }

    /** For the image: unless the settings name an address, HTTP reaches as far as the listeners. */
    public BrokerConfig withHttpBesideListeners() {
        Map<String, String> settings = new LinkedHashMap<>(fromFile);
        settings.computeIfAbsent(HttpConfig.HOST, absent -> http().hostBesideListeners());
        return new BrokerConfig(settings, providedCertificates, clusterDefaults, ofThisBroker);
    }

    /** The certificates of the file that can change while the node runs. */
    public ProvidedCertificates providedCertificates() {
        return providedCertificates;
    }

    /** This configuration with the values from {@link ProvidedCertificates#read}. */
    public BrokerConfig withCertificates(Map<String, String> provided) {
        if (fromFile.entrySet().containsAll(provided.entrySet())) {
            return this;
        }
        Map<String, String> settings = new LinkedHashMap<>(fromFile);
        settings.putAll(provided);
        return new BrokerConfig(settings, providedCertificates, clusterDefaults, ofThisBroker);
    }

    /** Whether the setting has a value that is not the default. */
    public boolean isSet(String name) {
        return rawValue(name) != null;
    }

    /**
     * The value of a setting: a boxed type, a string, a list of strings; null when it has neither value nor default.
     */
    public @Nullable Object value(String name) {
        Object value = values.get(name);
        if (value == null) {
            SettingTable.BROKER.get(name); // throws if there is no such setting
        }
        return value;
    }

    /** A setting of type INT or SHORT. */
    public int getInt(String name) {
        return ((Number) present(name)).intValue();
    }

    /** A setting of type LONG, INT or SHORT. */
    public long getLong(String name) {
        return ((Number) present(name)).longValue();
    }

    /** A setting of type DOUBLE. */
    public double getDouble(String name) {
        return ((Number) present(name)).doubleValue();
    }

    /** A setting of type BOOLEAN. */
    public boolean getBoolean(String name) {
        return (Boolean) present(name);
    }

    /** A setting of type STRING, CLASS or PASSWORD as text; null when it is not set. */
    public @Nullable String getString(String name) {
        Object value = value(name);
        return value == null ? null : value instanceof Password password ? password.value() : value.toString();
    }

    /** A setting of type LIST; empty when it is not set. */
    public List<String> getList(String name) {
        Object value = value(name);
        return value instanceof List<?> list
                ? list.stream().map(String::valueOf).toList()
                : List.of();
    }

    /** {@code node.id}. */
    public int nodeId() {
        return getInt("node.id");
    }

    /** Whether this node is a broker ({@code process.roles}). */
    public boolean isBroker() {
        return getList("process.roles").contains("broker");
    }

    /** Whether this node is a controller ({@code process.roles}). */
    public boolean isController() {
        return getList("process.roles").contains("controller");
    }

    /** {@code broker.rack}; null when none. */
    public @Nullable String rack() {
        return getString("broker.rack");
    }

    /** All {@code listeners}, in their order, those for controllers among them. */
    public List<ListenerEndpoint> listeners() {
        return listeners;
    }

    /** The {@code listeners} that clients and brokers use. */
    public List<ListenerEndpoint> brokerListeners() {
        return listeners.stream()
                .filter(each -> !isControllerListener(each.name()))
                .toList();
    }

    /** The {@code listeners} that are named in {@code controller.listener.names}. */
    public List<ListenerEndpoint> controllerListeners() {
        return listeners.stream()
                .filter(each -> isControllerListener(each.name()))
                .toList();
    }

    /**
     * The addresses for clients and other brokers: {@code advertised.listeners}, or the listeners themselves. If a
     * listener has no host or port 0, the address that it is bound to must be used.
     */
    public List<ListenerEndpoint> advertisedBrokerListeners() {
        return advertisedListeners.stream()
                .filter(each -> !isControllerListener(each.name()))
                .toList();
    }

    /**
     * The addresses for the other nodes of the quorum: the advertised ones of the controller listeners, or the
     * listeners themselves.
     */
    public List<ListenerEndpoint> advertisedControllerListeners() {
        List<ListenerEndpoint> advertised = new ArrayList<>();
        for (ListenerEndpoint listener : controllerListeners()) {
            advertised.add(advertisedListeners.stream()
                    .filter(each -> each.name().equals(listener.name()))
                    .findFirst()
                    .orElse(listener.asAdvertised()));
        }
        return advertised;
    }

    /** Whether that listener is one of {@code controller.listener.names}. */
    public boolean isControllerListener(String listenerName) {
        return controllerListenerNames().contains(listenerName);
    }

    /** {@code controller.listener.names}, in upper case. */
    public List<String> controllerListenerNames() {
        return getList(Listeners.CONTROLLER_NAMES).stream()
                .map(Listeners::upper)
                .toList();
    }

    /** The security protocol of every listener name, in upper case, that may be used. */
    public Map<String, SecurityProtocol> listenerProtocols() {
        return protocols;
    }

    /** {@code inter.broker.listener.name}, or the name that {@code security.inter.broker.protocol} stands for. */
    public String interBrokerListenerName() {
        String name = getString("inter.broker.listener.name");
        return name != null
                ? Listeners.upper(name)
                : Objects.requireNonNull(getString("security.inter.broker.protocol"));
    }

    /** {@code log.dirs}, or else {@code log.dir}: absolute, in their order, never empty. */
    public List<Path> logDirs() {
        List<String> dirs = value("log.dirs") == null ? getList("log.dir") : getList("log.dirs");
        return dirs.stream().map(BrokerConfig::absolute).toList();
    }

    /** Those of {@link #logDirs} that take no new replicas: {@code cordoned.log.dirs}, where * means all. */
    public Set<Path> cordonedLogDirs() {
        List<String> cordoned = getList(CORDONED_LOG_DIRS);
        return cordoned.contains(ALL_LOG_DIRS)
                ? Set.copyOf(logDirs())
                : cordoned.stream().map(BrokerConfig::absolute).collect(Collectors.toUnmodifiableSet());
    }

    private static Path absolute(String directory) {
        try {
            return Path.of(directory).toAbsolutePath().normalize();
        } catch (InvalidPathException e) {
            throw new InvalidSettingException(
                    "log.dirs",
                    "the log directory " + directory
                            + " is no valid path; letters outside ASCII need a locale such as LANG=C.UTF-8");
        }
    }

    /** {@code metadata.log.dir}, or else the first of {@link #logDirs}. */
    public Path metadataLogDir() {
        String dir = getString("metadata.log.dir");
        return dir == null ? logDirs().get(0) : absolute(dir);
    }

    /** Static voters: {@code controller.quorum.voters} by node id; empty when the quorum is dynamic. */
    public Map<Integer, String> quorumVoters() {
        return Quorum.voters(getList(Quorum.VOTERS));
    }

    /** {@code controller.quorum.bootstrap.servers} as host:port. */
    public List<String> quorumBootstrapServers() {
        return getList(Quorum.BOOTSTRAP_SERVERS);
    }

    /** {@code max.connections.per.ip.overrides} by host name or address. */
    public Map<String, Integer> maxConnectionsPerIpOverrides() {
        String name = "max.connections.per.ip.overrides";
        Map<String, Integer> byAddress = new LinkedHashMap<>();
        for (String entry : Listeners.entries(getString(name))) {
            int colon = entry.lastIndexOf(':');
            if (colon <= 0 || !entry.substring(colon + 1).trim().matches("\\d{1,9}")) {
                throw new InvalidSettingException(name, name + " has the entry " + entry + "; allowed is HOST:COUNT");
            }
            byAddress.put(
                    entry.substring(0, colon).trim(),
                    Integer.valueOf(entry.substring(colon + 1).trim()));
        }
        return byAddress;
    }

    /** The id of the codec for the state of share groups. Earlier releases took any number, so an unknown one means none. */
    public int shareStateCodec() {
        int id = getInt(SHARE_STATE_CODEC);
        return id >= CompressionType.NONE.id && id <= CompressionType.ZSTD.id ? id : CompressionType.NONE.id;
    }

    /** Whether a silent link to another broker counts as broken. Step mode holds fetches back on purpose. */
    public boolean watchesLinks() {
        return getBoolean("highwater.link.watch.enable") && !getBoolean("highwater.step.enabled");
    }

    /** The address of the built-in tiered store; null if there is none. */
    public @Nullable String tieredStore() {
        return Stream.of("highwater.tiered.store", getString("remote.log.storage.manager.impl.prefix") + "address")
                .map(name -> fromFile.getOrDefault(name, "").strip())
                .filter(address -> !address.isEmpty())
                .findFirst()
                .orElse(null);
    }

    /** {@code highwater.http.*}. */
    public HttpConfig http() {
        return new HttpConfig(this);
    }

    /**
     * All settings of a topic by Kafka's names: those of the topic, or else this broker's for all topics, or else the
     * defaults.
     *
     * @param topicOverrides the topic's own settings
     */
    public Map<String, String> topicConfig(Map<String, String> topicOverrides) {
        return TopicConfigs.effective(topicOverrides, this);
    }

    /** The settings in the file and on the command line, also unknown ones. */
    public Map<String, String> fromFile() {
        return fromFile;
    }

    /** The dynamic settings for all brokers. */
    public Map<String, String> clusterDefaults() {
        return clusterDefaults;
    }

    /** The dynamic settings of this broker. */
    public Map<String, String> ofThisBroker() {
        return ofThisBroker;
    }

    /** The names of settings that have another value in the file than in the metadata, which counts. */
    public List<String> overridden() {
        return fromFile.entrySet().stream()
                .filter(given -> !given.getValue().equals(rawValue(given.getKey())))
                .map(Map.Entry::getKey)
                .filter(name -> !Variables.configures(name))
                .sorted()
                .toList();
    }

    /** All settings that have a value, without defaults. */
    public Map<String, String> raw() {
        Map<String, String> raw = new LinkedHashMap<>(fromFile);
        raw.putAll(clusterDefaults);
        raw.putAll(ofThisBroker);
        return raw;
    }

    /** One sentence for each unknown name and each unsafe setting. */
    public List<String> warnings() {
        return warnings;
    }

    @Nullable
    String rawValue(String name) {
        String own = ofThisBroker.get(name);
        if (own != null) {
            return own;
        }
        String clusterWide = clusterDefaults.get(name);
        return clusterWide != null ? clusterWide : fromFile.get(name);
    }

    private Map<String, @Nullable Object> parseAll() {
        Map<String, @Nullable Object> parsed = new LinkedHashMap<>();
        for (Setting setting : SettingTable.BROKER.all()) {
            String text = rawValue(setting.name());
            if (text == null && setting.required()) {
                throw new InvalidSettingException(
                        setting.name(),
                        setting.name() + " is missing and has no default; allowed is " + setting.allowedInWords());
            }
            parsed.put(setting.name(), text == null ? setting.defaultValue() : setting.parse(text));
        }
        return parsed;
    }

    private Object present(String name) {
        Object value = value(name);
        if (value == null) {
            throw new IllegalStateException(name + " has no value");
        }
        return value;
    }
}
