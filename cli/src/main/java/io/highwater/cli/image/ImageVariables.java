package io.highwater.cli.image;

import io.highwater.broker.config.InvalidSettingException;
import io.highwater.broker.config.Listeners;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * The environment of a container, in the spellings of the images of Apache, Confluent and Bitnami. {@code KAFKA_CFG_X}
 * is {@code KAFKA_X}, and wins over it. An empty variable counts as missing, unless it is a setting.
 */
final class ImageVariables {
    private static final String PREFIX = "KAFKA_";
    private static final String BITNAMI_PREFIX = "KAFKA_CFG_";
    private static final String FILE = "_FILE";
    private static final String COMMAND = "_COMMAND";
    private static final String MOUNTED_CONFIG = "KAFKA_MOUNTED_CONF_DIR";
    private static final long MAX_COMMAND_MINUTES = 10;

    /** Those of Bitnami's image that are no settings. */
    private static final Pattern OF_BITNAMI = Pattern.compile("KAFKA_(CERTIFICATE_PASSWORD|TLS_TYPE"
            + "|TLS_TRUSTSTORE_FILE|TLS_.*CLIENT_AUTH|CLIENT_(USERS|PASSWORDS|LISTENER_NAME|SASL_MECHANISM)"
            + "|(INTER_BROKER|CONTROLLER)_(USER|PASSWORD)|(NODE_ID|BROKER_ID|CONTROLLER_QUORUM_VOTERS)_COMMAND"
            + "|INITIAL_CONTROLLERS|MOUNTED_CONF_DIR)");

    /** Older names of these. Start scripts for other images use them too, so they do not bring Bitnami's defaults. */
    private static final Pattern OF_OLD_BITNAMI =
            Pattern.compile("KAFKA_((BROKER|CLIENT)_(USER|PASSWORD)|CLIENT_LISTENER)");

    /** The others for which Bitnami's image also takes a file. The start script reads those for the JVM. */
    private static final Pattern MAY_HAVE_FILE =
            Pattern.compile("KAFKA_((KRAFT_)?CLUSTER_ID|CFG_((ADVERTISED_)?LISTENERS"
                    + "|LISTENER_SECURITY_PROTOCOL_MAP|SASL_ENABLED_MECHANISMS|SASL_MECHANISM_INTER_BROKER_PROTOCOL"
                    + "|AUTO_CREATE_TOPICS_ENABLE))");

    /** Those that the launcher or another class reads, and two that say nothing. */
    private static final Pattern NO_SETTING =
            Pattern.compile("KAFKA_(BROKER_ID|(KRAFT_)?CLUSTER_ID|ENABLE_KRAFT|VERSION|CREATE_TOPICS(_SEPARATOR)?"
                    + "|SSL_(KEY|TRUST)STORE_FILENAME|SSL_(KEY|KEYSTORE|TRUSTSTORE)_CREDENTIALS"
                    + "|((HEAP|JVM_PERFORMANCE|GC_LOG|JMX|LOG4J)_)?OPTS|DEBUG|JMX_(PORT|HOSTNAME)"
                    + "|LOG4J_(ROOT_LOGLEVEL|LOGGERS)|TOOLS_LOG4J_LOGLEVEL)");

    private final Map<String, String> variables;
    private final Consumer<String> notes;
    private final ImageFiles files;
    private final boolean isBitnami;

    /** Reads the files and runs the commands that variables name. */
    ImageVariables(Map<String, String> environment, Path root, Consumer<String> notes) {
        this.variables = new TreeMap<>(environment);
        this.notes = notes;
        boolean hasBitnamis = variables.keySet().stream()
                .anyMatch(name -> name.startsWith(BITNAMI_PREFIX)
                        || OF_BITNAMI.matcher(without(name, FILE)).matches());
        for (String variable : List.copyOf(variables.keySet())) {
            if (variable.startsWith(PREFIX) && has(variable)) {
                resolve(variable, environment);
            }
        }
        for (String variable : List.copyOf(variables.keySet())) {
            if (variable.startsWith(BITNAMI_PREFIX)) {
                variables.put(PREFIX + variable.substring(BITNAMI_PREFIX.length()), variables.remove(variable));
            }
        }
        files = new ImageFiles(
                root, has(MOUNTED_CONFIG) ? Path.of(get(MOUNTED_CONFIG)) : root.resolve("bitnami/kafka/config"));
        isBitnami = hasBitnamis || Files.isDirectory(files.mountedConfig());
    }

    /** Whether the container is set up for Bitnami's image, and so gets its defaults. */
    boolean isBitnami() {
        return isBitnami;
    }

    ImageFiles files() {
        return files;
    }

    /** The first of these that has a value; otherwise empty. */
    String get(String... names) {
        for (String name : names) {
            if (has(name)) {
                return variables.getOrDefault(name, "");
            }
        }
        return "";
    }

    Map<String, String> all() {
        return variables;
    }

    boolean has(String name) {
        return !variables.getOrDefault(name, "").isEmpty();
    }

    void set(String name, String value) {
        variables.put(name, value);
    }

    /** The names that match and have a value. */
    List<String> named(String pattern) {
        return variables.keySet().stream()
                .filter(Pattern.compile(pattern).asMatchPredicate())
                .filter(this::has)
                .toList();
    }

    void note(String sentence) {
        notes.accept(sentence);
    }

    /** Tells the user of each variable that matches, and why it has no effect. */
    void nameIgnored(String pattern, String reason) {
        named(pattern).forEach(name -> note(name + " is ignored: " + reason));
    }

    /**
     * The settings that the variables name.
     *
     * @param listeners a name such as SASL_SSL keeps its underscore in a setting of this listener
     */
    Map<String, String> settings(Collection<String> listeners) {
        Map<String, String> settings = new HashMap<>();
        // Of two variables for one setting, that with its dots or dashes comes last, and wins.
        List<String> names = variables.keySet().stream()
                .filter(name -> name.startsWith(PREFIX))
                .sorted(Comparator.comparing(name -> name.contains("-") || name.contains(".")))
                .toList();
        for (String name : names) {
            if (NO_SETTING.matcher(name).matches() || isOfBitnami(name)) {
                continue;
            }
            if (name.endsWith("_OPTS")) {
                note(name + " is ignored: options for the JVM belong in KAFKA_OPTS");
            } else if (name.startsWith("KAFKA_SSL_") && (name.endsWith("_FILENAME") || name.endsWith("_CREDENTIALS"))) {
                note(name + " is ignored: the images of Apache and Confluent have no such variable");
            } else {
                settings.put(settingOf(name, listeners), variables.getOrDefault(name, ""));
            }
        }
        return settings;
    }

    private static String settingOf(String variable, Collection<String> listeners) {
        String name = variable.substring(PREFIX.length())
                .toLowerCase(Locale.ROOT)
                .replace('_', '.')
                .replace("...", "-")
                .replace("..", "_");
        // The longest first, because SASL_SSL begins like SASL.
        for (String listener : listeners.stream()
                .sorted(Comparator.comparing(String::length).reversed())
                .toList()) {
            String prefix = Listeners.prefixOf(listener);
            if (name.startsWith(prefix.replace('_', '.'))) {
                return prefix + name.substring(prefix.length());
            }
        }
        return name;
    }

    private void resolve(String variable, Map<String, String> environment) {
        String plain = without(variable, FILE);
        if (!plain.equals(variable)
                && (isOfBitnami(plain) || MAY_HAVE_FILE.matcher(plain).matches())) {
            variables.put(plain, ImageFiles.value(variable, Path.of(get(variable))));
            variables.remove(variable);
        } else if (variable.endsWith(COMMAND) && isOfBitnami(variable)) {
            variables.put(
                    BITNAMI_PREFIX + without(variable, COMMAND).substring(PREFIX.length()),
                    outputOf(variable, environment));
        }
    }

    private String outputOf(String variable, Map<String, String> environment) {
        ProcessBuilder command =
                new ProcessBuilder("bash", "-c", get(variable)).redirectError(ProcessBuilder.Redirect.INHERIT);
        command.environment().putAll(environment);
        try {
            Process process = command.start();
            process.getOutputStream().close();
            try (InputStream output = process.getInputStream()) {
                if (!process.waitFor(MAX_COMMAND_MINUTES, TimeUnit.MINUTES)) {
                    throw failed(variable, "has not ended within " + MAX_COMMAND_MINUTES + " minutes");
                } else if (process.exitValue() != 0) {
                    throw failed(variable, "has failed");
                }
                return ImageFiles.withoutLineEnds(output.readNBytes(output.available()));
            } finally {
                process.destroyForcibly();
            }
        } catch (IOException e) {
            throw failed(variable, "cannot be run (" + e.getMessage() + ")");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw failed(variable, "was interrupted");
        }
    }

    private InvalidSettingException failed(String variable, String what) {
        return new InvalidSettingException(variable, variable + " " + what + ": " + get(variable));
    }

    private static boolean isOfBitnami(String name) {
        return OF_BITNAMI.matcher(name).matches()
                || OF_OLD_BITNAMI.matcher(name).matches();
    }

    private static String without(String name, String suffix) {
        return name.endsWith(suffix) ? name.substring(0, name.length() - suffix.length()) : name;
    }
}
