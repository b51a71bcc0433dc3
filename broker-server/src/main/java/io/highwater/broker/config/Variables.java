package io.highwater.broker.config;

import io.highwater.controlplane.access.PluginFailure;
import io.highwater.controlplane.access.PluginThreads;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigTransformer;

/** Replaces <code>${provider:path:key}</code> with the values from Kafka's {@code config.providers}. One object serves one change of settings: after a timeout it asks no provider again. */
public final class Variables {
    static final String PROVIDERS = "config.providers";

    /** Kafka's controller reads these from the metadata as they are. */
    private static final Set<String> OF_CONTROLLER = Set.of("min.insync.replicas", "unclean.leader.election.enable");

    /** For one dynamic setting. The metadata of this node wait meanwhile. */
    static final long MAX_WAIT_MS = 10_000;

    public static final long MAX_WAIT_FOR_FILE_MS = 120_000;
    private static final Pattern WORD = Pattern.compile("[\\p{L}\\p{N}]+");

    /** Limits the threads that providers can keep for ever. Idle ones end. */
    private static final ExecutorService THREADS =
            PluginThreads.pool("config-providers").shared();

    private final Map<String, String> file;
    private final long maxWaitMs;
    private boolean timedOut;

    /** @param file only its providers count: with its own, a client could read any file of the node */
    public Variables(Map<String, String> file, long maxWaitMs) {
        this.file = file;
        this.maxWaitMs = maxWaitMs;
    }

    /** The settings of a file with the values of their variables. */
    static Map<String, String> resolve(Map<String, String> file) {
        return new Variables(file, MAX_WAIT_FOR_FILE_MS).askProviders(file);
    }

    /** Whether a variable of the text is still in its value. */
    static boolean remain(String text, String value) {
        return ConfigTransformer.DEFAULT_PATTERN.matcher(text).results().anyMatch(each -> value.contains(each.group()));
    }

    /** Hides what providers gave. Word by word, because messages quote parts of a value, also in upper case. */
    static String hide(String message, Map<String, String> texts, Map<String, String> values) {
        Set<String> hidden = new HashSet<>();
        texts.forEach((name, text) -> {
            Set<String> given = words(values.getOrDefault(name, text));
            given.removeAll(words(text));
            hidden.addAll(given);
        });
        return WORD.matcher(message)
                .replaceAll(word -> hidden.contains(Listeners.upper(word.group())) ? "[hidden]" : word.group());
    }

    private static Set<String> words(String text) {
        return WORD.matcher(text)
                .results()
                .map(word -> Listeners.upper(word.group()))
                .collect(Collectors.toCollection(HashSet::new));
    }

    /** Whether the setting names or configures providers. */
    static boolean configures(String name) {
        return name.equals(PROVIDERS) || name.startsWith(PROVIDERS + ".");
    }

    /** Whether the value has a variable. */
    static boolean areIn(String value) {
        return value.contains("${");
    }

    /** The value of one dynamic setting. Waits for its provider. */
    public String resolve(String name, String value) {
        if (!areIn(value)) {
            return value;
        }
        if (OF_CONTROLLER.contains(name)) {
            throw new InvalidSettingException(name, name + " cannot have a variable, because the controller reads it");
        }
        Map<String, String> one = new LinkedHashMap<>(file);
        one.keySet().removeIf(each -> !each.startsWith(PROVIDERS));
        one.put(name, value);
        try {
            return askProviders(one).getOrDefault(name, value);
        } catch (RuntimeException e) {
            throw new InvalidSettingException(name, name + " cannot be resolved: " + e.getMessage());
        }
    }

    private Map<String, String> askProviders(Map<String, String> settings) {
        if (!settings.containsKey(PROVIDERS) || settings.values().stream().noneMatch(Variables::areIn)) {
            return settings;
        }
        if (timedOut) {
            throw timeout();
        }
        ClassLoader plugins = Thread.currentThread().getContextClassLoader();
        Future<Map<String, String>> call = THREADS.submit(() -> {
            Thread.currentThread().setContextClassLoader(plugins);
            return new AbstractConfig(new ConfigDef(), settings, false).originalsStrings();
        });
        try {
            Map<String, String> resolved = new LinkedHashMap<>(settings);
            resolved.putAll(call.get(maxWaitMs, TimeUnit.MILLISECONDS));
            return resolved;
        } catch (ExecutionException e) {
            throw failure(PluginFailure.reason(Objects.requireNonNullElse(e.getCause(), e)));
        } catch (TimeoutException e) {
            timedOut = true;
            throw timeout();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw failure("interrupted");
        } finally {
            call.cancel(true);
        }
    }

    private InvalidSettingException timeout() {
        return failure("no response within " + maxWaitMs + " ms");
    }

    private static InvalidSettingException failure(String reason) {
        return new InvalidSettingException(PROVIDERS, PROVIDERS + ": " + reason);
    }
}
