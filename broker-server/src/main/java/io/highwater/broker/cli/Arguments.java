package io.highwater.broker.cli;

import io.highwater.broker.boot.Reason;
import io.highwater.broker.boot.StartRefusedException;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.config.InvalidSettingException;
import io.highwater.broker.config.SettingsFile;
import io.highwater.controlplane.format.FirstMetadata;
import io.highwater.controlplane.format.InitialVoters;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The options of a command. We parse them ourselves, because a library would take a tenth of the start time.
 *
 * @param file {@code -c FILE}, in the format of Kafka's server.properties; null for a single node on the loopback
 *     address
 * @param settings {@code --set NAME=VALUE}, which override the file
 * @param clusterId {@code -t ID}
 * @param voters {@code --standalone}, {@code --initial-controllers LIST} or {@code --no-initial-controllers}, as in
 *     Kafka's storage tool
 * @param firstMetadata {@code --release-version}, and the repeated {@code --add-scram} and {@code --feature}
 * @param ignoreFormatted {@code --ignore-formatted}
 * @param format {@code --format}
 * @param bootstrapServer {@code --bootstrap-server HOST:PORT}
 * @param commandConfig {@code --command-config FILE}
 * @param directories the words that are no options
 * @param json {@code --json}
 */
record Arguments(
        @Nullable Path file,
        Map<String, String> settings,
        @Nullable String clusterId,
        @Nullable InitialVoters voters,
        FirstMetadata firstMetadata,
        boolean ignoreFormatted,
        boolean format,
        @Nullable String bootstrapServer,
        @Nullable Path commandConfig,
        List<Path> directories,
        boolean json) {
    private static final String DEFAULT_TIMEOUT_MS = "20000";

    /** The command line is invalid; the message says why. */
    static final class WrongUsageException extends Exception {
        private static final long serialVersionUID = 1L;

        WrongUsageException(String sentence) {
            super(sentence);
        }
    }

    /**
     * Parses the options after the command.
     *
     * @param from the index of the first option
     */
    static Arguments parse(String[] words, int from) throws WrongUsageException {
        Path file = null;
        String clusterId = null;
        InitialVoters voters = null;
        List<String> scramUsers = new ArrayList<>();
        String releaseVersion = null;
        Map<String, Short> features = new LinkedHashMap<>();
        boolean ignoreFormatted = false;
        boolean format = false;
        String bootstrapServer = null;
        Path commandConfig = null;
        List<Path> directories = new ArrayList<>();
        boolean json = false;
        Map<String, String> settings = new LinkedHashMap<>();
        for (int at = from; at < words.length; at++) {
            String option = words[at];
            switch (option) {
                case "-c", "--config" -> file = path(value(words, at++));
                case "-t", "--cluster-id" -> clusterId = value(words, at++);
                case "--set" -> set(settings, value(words, at++));
                case "--bootstrap-server" -> bootstrapServer = value(words, at++);
                case "--command-config" -> commandConfig = path(value(words, at++));
                case "--ignore-formatted" -> ignoreFormatted = true;
                case "--format" -> format = true;
                case "-S", "--add-scram" -> scramUsers.add(value(words, at++));
                case "-r", "--release-version" -> releaseVersion = value(words, at++);
                case "-f", "--feature" -> addFeature(features, value(words, at++));
                case "--standalone" -> voters = InitialVoters.standalone();
                case "--no-initial-controllers" -> voters = InitialVoters.joining();
                case "--initial-controllers" -> voters = InitialVoters.listed(value(words, at++));
                case "--json" -> json = true;
                default -> {
                    if (option.startsWith("-")) {
                        throw new WrongUsageException("unknown option " + option);
                    }
                    directories.add(path(option));
                }
            }
        }
        if (bootstrapServer == null && commandConfig != null) {
            throw new WrongUsageException("--command-config needs --bootstrap-server");
        }
        if (bootstrapServer != null && (file != null || !settings.isEmpty())) {
            throw new WrongUsageException(
                    "--bootstrap-server takes no settings of a node; those of a client go into --command-config FILE");
        }
        return new Arguments(
                file,
                settings,
                clusterId,
                voters,
                new FirstMetadata(scramUsers, releaseVersion, features),
                ignoreFormatted,
                format,
                bootstrapServer,
                commandConfig,
                directories,
                json);
    }

    /**
     * Loads and checks the configuration.
     *
     * @throws StartRefusedException if the file cannot be read or a setting is invalid
     */
    BrokerConfig config() {
        try {
            return BrokerConfig.load(file, settings);
        } catch (IOException e) {
            throw new StartRefusedException("cannot read the settings file " + file + ": " + Reason.of(e), e);
        } catch (InvalidSettingException e) {
            throw new StartRefusedException(Reason.of(e), e);
        }
    }

    /** The settings of a client of {@code --bootstrap-server}. */
    Map<String, Object> clientSettings() {
        Map<String, Object> client = new HashMap<>();
        try {
            client.putAll(commandConfig == null ? Map.of() : SettingsFile.read(commandConfig, Map.of()));
        } catch (IOException e) {
            throw new StartRefusedException("cannot read " + commandConfig + ": " + Reason.of(e), e);
        }
        client.put("bootstrap.servers", Objects.requireNonNull(bootstrapServer));
        Object timeoutMs = client.getOrDefault(
                "request.timeout.ms", client.getOrDefault("default.api.timeout.ms", DEFAULT_TIMEOUT_MS));
        client.putIfAbsent("request.timeout.ms", timeoutMs);
        client.putIfAbsent("default.api.timeout.ms", timeoutMs);
        return client;
    }

    /** Describes where the settings come from. */
    String origin() {
        return (file == null
                        ? "no file: a single node on loopback"
                        : file.toAbsolutePath().normalize().toString())
                + (settings.isEmpty() ? "" : ", and " + settings.size() + " from the command line");
    }

    static String value(String[] words, int at) throws WrongUsageException {
        if (at + 1 == words.length) {
            throw new WrongUsageException(words[at] + " needs a value");
        }
        return words[at + 1];
    }

    private static Path path(String text) throws WrongUsageException {
        try {
            return Path.of(text);
        } catch (InvalidPathException e) {
            throw new WrongUsageException("invalid path: " + text);
        }
    }

    private static void addFeature(Map<String, Short> features, String text) throws WrongUsageException {
        String[] nameAndLevel = text.split("=", 2);
        if (nameAndLevel.length < 2 || !nameAndLevel[1].trim().matches("\\d{1,4}")) {
            throw new WrongUsageException("--feature takes NAME=LEVEL, not " + text);
        }
        if (features.put(nameAndLevel[0].trim(), Short.valueOf(nameAndLevel[1].trim())) != null) {
            throw new WrongUsageException("--feature names " + nameAndLevel[0] + " twice");
        }
    }

    private static void set(Map<String, String> settings, String text) throws WrongUsageException {
        int equals = text.indexOf('=');
        if (equals < 1) {
            throw new WrongUsageException("--set takes NAME=VALUE, not " + text);
        }
        settings.put(
                text.substring(0, equals).trim(), text.substring(equals + 1).trim());
    }
}
