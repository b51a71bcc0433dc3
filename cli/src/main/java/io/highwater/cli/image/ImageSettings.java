package io.highwater.cli.image;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.config.InvalidSettingException;
import io.highwater.broker.config.Listeners;
import io.highwater.broker.config.SettingsFile;
import io.highwater.broker.config.ZooKeeperSettings;
import io.highwater.cli.apply.ClusterFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a node in a container: those of a mounted file, overridden by variables, and completed as the images of
 * Apache, Confluent and Bitnami would do it. Without a file and without roles, one node runs alone.
 *
 * <p>Nothing here may leave a node more open than its file and variables ask for.
 */
public final class ImageSettings {
    private static final String LISTENERS = "KAFKA_LISTENERS";
    private static final String ADVERTISED = "KAFKA_ADVERTISED_LISTENERS";
    private static final String LOG_DIRS = "log.dirs";
    private static final String METADATA_DIR = "metadata.log.dir";

    /** What the settings are for. */
    public enum Purpose {
        /** A node starts. */
        START,
        /** A node starts, with the settings that {@link #SAVE} has written, if there are any. */
        START_SAVED,
        /** A start is checked, so nothing that outlives the container is written. */
        CHECK,
        /** They are written to a file. */
        SAVE
    }

    private final ImageVariables variables;
    private final @Nullable Path file;
    private final boolean isWhole;
    private final DraftSettings settings;
    private final BitnamiConventions bitnami;

    /**
     * Reads the container's files, and runs the commands that variables name.
     *
     * @param root of the container's file system
     * @param loginFile the JAAS file that the JVM's options name
     * @param notes gets a sentence for each thing that the user should know
     * @throws InvalidSettingException if the container cannot start so
     */
    public ImageSettings(
            Map<String, String> environment,
            Path root,
            Purpose purpose,
            @Nullable String loginFile,
            Consumer<String> notes) {
        variables = new ImageVariables(environment, root, notes);
        file = variables.files().settingsFile(purpose == Purpose.START_SAVED).orElse(null);
        isWhole = file != null || variables.has("KAFKA_PROCESS_ROLES");
        settings = new DraftSettings(file == null ? Map.of() : read(file));
        String httpHostInFile = settings.get("highwater.http.host");
        completeVariables();
        addVariables();
        addSecrets();
        DataFolder folders = new DataFolder(variables.files(), notes);
        if (logDirectories().isEmpty()) {
            chooseDataFolder(folders, purpose != Purpose.CHECK);
        }
        if (purpose != Purpose.SAVE) {
            logDirectories().stream().findFirst().ifPresent(folders::warnOfUnusedMount);
        }
        bitnami = new BitnamiConventions(variables, settings, file, loginFile);
        ImageHttp.apply(variables, settings, httpHostInFile);
    }

    /** The settings as a properties file; empty for a node that runs alone, which needs none. */
    public String asFile() {
        return isWhole ? SettingsFile.write(settings.all()) : "";
    }

    /** Writes {@link #asFile} to the place where {@link Purpose#START_SAVED} reads it. */
    public void save() throws IOException {
        variables.files().save(asFile());
    }

    /** Decides the cluster id, and how empty directories are formatted. Reads the log directories. */
    public ImageFormat format() {
        return ImageFormat.of(variables, settings, file, logDirectories(), bitnami.firstUsers());
    }

    /**
     * The configuration of the node.
     *
     * @throws InvalidSettingException if a value is wrong, or values contradict each other
     */
    public BrokerConfig config(ImageFormat format) {
        Map<String, String> given = new HashMap<>(settings.all());
        if (format.clusterId() != null) {
            given.put(ImageFormat.CLUSTER_ID, format.clusterId());
        }
        return LoneBroker.configOf(given, isWhole, variables::note).withHttpBesideListeners();
    }

    /** Whether the settings are those of a broker with ZooKeeper, and so of Kafka 3 or older. */
    public boolean isLoneBroker() {
        return ZooKeeperSettings.areAmong(settings.all());
    }

    /** The JAAS file that the JVM is to use; null for none. */
    public @Nullable String loginFile() {
        return bitnami.loginFile();
    }

    /** The SCRAM users that the variables name, also on a node that does not store them. */
    public List<FirstUser> scramUsers() {
        return bitnami.firstUsers();
    }

    /** Reads the topics, ACLs and quotas that the variables name. */
    public @Nullable ClusterFile preparingFiles() {
        return PreparingFiles.of(null, variables.all());
    }

    /** Describes where the settings come from. */
    public String origin() {
        return (file == null ? "" : file + " and ") + "the container's variables";
    }

    private static Map<String, String> read(Path mounted) {
        try {
            return SettingsFile.read(mounted, Map.of());
        } catch (IOException e) {
            throw new InvalidSettingException(
                    mounted.toString(),
                    Files.isReadable(mounted)
                            ? "cannot read the settings file " + mounted + ": " + e.getMessage()
                            : "the user of this container cannot read " + mounted);
        }
    }

    private void completeVariables() {
        if (variables.has("KAFKA_BROKER_ID")) {
            variables.set("KAFKA_NODE_ID", variables.get("KAFKA_NODE_ID", "KAFKA_BROKER_ID"));
        }
        if (variables.get(ADVERTISED).endsWith(",")) { // as Testcontainers for .NET writes it
            variables.set(ADVERTISED, variables.get(ADVERTISED).replaceFirst(",\\z", ""));
        }
        if (variables.has(LISTENERS) || settings.has(Listeners.LISTENERS)) {
            return;
        }
        if (variables.has(ADVERTISED)) {
            variables.set(LISTENERS, variables.get(ADVERTISED).replaceAll("://[^,\n]*:", "://0.0.0.0:"));
        } else if (!isWhole) {
            variables.set(LISTENERS, "PLAINTEXT://:9092");
        }
    }

    private void addVariables() {
        DraftSettings ofVariables = new DraftSettings(Map.of(
                Listeners.LISTENERS,
                variables.get(LISTENERS),
                Listeners.PROTOCOL_MAP,
                variables.get("KAFKA_LISTENER_SECURITY_PROTOCOL_MAP")));
        Set<String> listeners = new HashSet<>();
        for (DraftSettings source : List.of(settings, ofVariables)) {
            listeners.addAll(source.namesIn(Listeners.LISTENERS));
            listeners.addAll(source.namesIn(Listeners.PROTOCOL_MAP));
        }
        variables.settings(listeners).forEach((name, text) -> settings.set(name, valueOf(name, text)));
    }

    /** The images of Apache and Confluent name stores, and files with their passwords, in one folder. */
    private void addSecrets() {
        boolean hasTls = settings.protocols().values().stream().anyMatch(DraftSettings::isTls);
        for (String part : List.of("keystore", "truststore", "key")) {
            String variable = "KAFKA_SSL_" + Listeners.upper(part);
            if (!part.equals("key") && variables.has(variable + "_FILENAME")) {
                settings.set(
                        "ssl." + part + ".location",
                        secret(variable + "_FILENAME").toString());
            }
            variable += "_CREDENTIALS";
            if (variables.has(variable) && (hasTls || Files.isReadable(secret(variable)))) {
                settings.set(
                        "ssl." + part + ".password", valueOf(variable, ImageFiles.value(variable, secret(variable))));
            } else {
                variables.nameIgnored(variable, "its file cannot be read, and no listener uses TLS");
            }
        }
    }

    private Path secret(String variable) {
        return variables
                .files()
                .at("/etc/kafka/secrets/" + variables.get(variable).strip());
    }

    /** The other images write variables into a properties file. A node that runs alone takes them as they are. */
    private String valueOf(String name, String text) {
        return isWhole ? SettingsFile.value(name, text) : text.trim();
    }

    private List<String> logDirectories() {
        return Listeners.entries(settings.get(LOG_DIRS, "log.dir"));
    }

    private void chooseDataFolder(DataFolder folders, boolean claims) {
        String nodeId = settings.get("node.id", "broker.id");
        String folder = folders.choose(
                nodeId.isEmpty() ? "1" : nodeId,
                settings.get(METADATA_DIR),
                !variables.isBitnami() && !variables.has("KAFKA_ZOOKEEPER_CONNECT"),
                claims);
        settings.set(LOG_DIRS, folder);
    }
}
