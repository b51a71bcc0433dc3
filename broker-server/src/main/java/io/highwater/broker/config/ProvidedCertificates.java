package io.highwater.broker.config;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigTransformer;
import org.apache.kafka.common.config.provider.DirectoryConfigProvider;

/**
 * The keys and certificates that a settings file takes from a directory, such as a mounted Secret, by Kafka's
 * {@link DirectoryConfigProvider}. Other providers may call a server, so they are asked only at the start. Immutable.
 */
public final class ProvidedCertificates {
    private static final Pattern PEM_SETTING = Pattern.compile(
            "(listener\\.name\\..+\\.)?ssl\\.(keystore\\.key|keystore\\.certificate\\.chain|truststore\\.certificates)");

    private final Map<String, String> providers = new HashMap<>();

    /** With their variables. */
    private final Map<String, String> texts = new HashMap<>();

    /** @param file its settings, with their variables */
    ProvidedCertificates(Map<String, String> file) {
        List<String> ofDirectories = Stream.of(
                        file.getOrDefault(Variables.PROVIDERS, "").split(","))
                .map(String::strip)
                .filter(name -> file.getOrDefault(Variables.PROVIDERS + "." + name + ".class", "")
                        .strip()
                        .equals(DirectoryConfigProvider.class.getName()))
                .toList();
        file.forEach((name, text) -> {
            if (Variables.configures(name)) {
                providers.put(name, text);
            } else if (PEM_SETTING.matcher(name).matches() && hasOnlyVariablesOf(ofDirectories, text)) {
                texts.put(name, text);
            }
        });
        providers.put(Variables.PROVIDERS, String.join(",", ofDirectories));
    }

    /**
     * Their values now, by the names of their settings. Reads files.
     *
     * @throws InvalidSettingException if a file cannot be read
     */
    public Map<String, String> read() {
        Variables variables = new Variables(providers, Variables.MAX_WAIT_MS);
        Map<String, String> values = new HashMap<>(texts);
        values.replaceAll((name, text) -> {
            String value = variables.resolve(name, text);
            if (Variables.remain(text, value)) {
                throw new InvalidSettingException(name, name + " cannot be resolved: there is no file for " + text);
            }
            return value;
        });
        return values;
    }

    private static boolean hasOnlyVariablesOf(List<String> providers, String text) {
        List<String> used = ConfigTransformer.DEFAULT_PATTERN
                .matcher(text)
                .results()
                .map(variable -> variable.group(1))
                .toList();
        return !used.isEmpty() && providers.containsAll(used);
    }
}
