package io.highwater.tiering.store;

import static io.highwater.tiering.store.ObjectStores.settingOf;

import java.lang.reflect.InvocationTargetException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.utils.internals.ChildFirstClassLoader;
import org.apache.kafka.server.log.remote.storage.ClassLoaderAwareRemoteStorageManager;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager;
import org.jspecify.annotations.Nullable;

/** Chooses, loads and configures the store of a broker: the built-in one, or a plug-in written for Kafka. */
public final class StorePlugins {
    private static final String STORE = "highwater.tiered.store";
    private static final String CLASS_NAME = "remote.log.storage.manager.class.name";
    private static final String CLASS_PATH = "remote.log.storage.manager.class.path";
    private static final String PREFIX = "remote.log.storage.manager.impl.prefix";
    private static final String DEFAULT_PREFIX = "rsm.config.";
    private static final String USAGE_FILE_NAME = "tiered-store-in-use";

    private StorePlugins() {}

    /**
     * Returns the store, configured. The built-in one is not touched yet.
     *
     * @throws ConfigException if the settings are wrong, or the plug-in cannot be loaded or configured
     */
    public static RemoteStorageManager open(Map<String, String> brokerSettings, int nodeId) {
        return open(brokerSettings, nodeId, ClusterHistory.UNKNOWN);
    }

    /** The same for a broker that can ask its cluster before it creates a directory store. */
    public static RemoteStorageManager open(Map<String, String> brokerSettings, int nodeId, ClusterHistory history) {
        Map<String, Object> settings = settingsOfStore(brokerSettings, nodeId);
        String plugin = pluginName(brokerSettings);
        if (plugin != null) {
            return load(plugin, settingOf(brokerSettings, CLASS_PATH), settings);
        }
        return new BuiltInStorage(ObjectStores.open(settings, history));
    }

    /** Null for the built-in store. */
    static @Nullable String pluginName(Map<String, String> brokerSettings) {
        String className = settingOf(brokerSettings, CLASS_NAME);
        boolean hasAddress = settingOf(brokerSettings, STORE) != null;
        if (className == null && !hasAddress) {
            throw new ConfigException("Tiered storage needs a store: set " + STORE
                    + " to file:/path or s3://bucket/prefix, or name a plug-in in " + CLASS_NAME);
        }
        if (className == null || className.equals(BuiltInStorage.class.getName())) {
            return null;
        }
        if (hasAddress) {
            throw new ConfigException(
                    STORE + " and " + CLASS_NAME + " (" + className + ") each choose a store: remove one of them");
        }
        return className;
    }

    static Map<String, Object> settingsOfStore(Map<String, String> brokerSettings, int nodeId) {
        String given = settingOf(brokerSettings, PREFIX);
        String prefix = given == null ? DEFAULT_PREFIX : given;
        Map<String, Object> settings = new HashMap<>();
        brokerSettings.forEach((name, value) -> {
            if (name.startsWith(prefix) && name.length() > prefix.length()) {
                settings.put(name.substring(prefix.length()), value);
            }
        });
        settings.put("broker.id", nodeId);
        settings.put("node.id", nodeId);
        if (pluginName(brokerSettings) == null) {
            addAddress(brokerSettings, prefix, settings);
            addUsageFile(brokerSettings, settings);
        }
        return settings;
    }

    private static void addAddress(Map<String, String> brokerSettings, String prefix, Map<String, Object> settings) {
        String address = settingOf(brokerSettings, STORE);
        if (address == null) {
            return;
        }
        String other = settingOf(settings, ObjectStores.ADDRESS);
        if (other != null && !other.equals(address)) {
            throw new ConfigException(
                    STORE + " and " + prefix + ObjectStores.ADDRESS + " name different stores: remove one of them");
        }
        settings.put(ObjectStores.ADDRESS, address);
    }

    private static void addUsageFile(Map<String, String> brokerSettings, Map<String, Object> settings) {
        logDirectories(brokerSettings).stream()
                .findFirst()
                .ifPresent(first -> settings.putIfAbsent(
                        ObjectStores.USAGE_FILE, first.resolve(USAGE_FILE_NAME).toString()));
    }

    static List<Path> logDirectories(Map<String, String> brokerSettings) {
        String list = settingOf(brokerSettings, "log.dirs");
        String directories = list == null ? settingOf(brokerSettings, "log.dir") : list;
        return directories == null
                ? List.of()
                : Stream.of(directories.split(",", -1))
                        .map(each -> Path.of(each.strip()).toAbsolutePath())
                        .toList();
    }

    private static RemoteStorageManager load(String name, @Nullable String classPath, Map<String, Object> settings) {
        ClassLoader own = StorePlugins.class.getClassLoader();
        RemoteStorageManager plugin = null;
        try {
            ClassLoader loader = classPath == null ? own : new ChildFirstClassLoader(classPath, own);
            Class<?> type = loader.loadClass(name);
            if (!RemoteStorageManager.class.isAssignableFrom(type)) {
                throw new ConfigException("it does not implement " + RemoteStorageManager.class.getName()
                        + ", or its class path holds a second copy of kafka-storage-api");
            }
            plugin = (RemoteStorageManager) type.getDeclaredConstructor().newInstance();
            if (classPath != null) {
                plugin = new ClassLoaderAwareRemoteStorageManager(plugin, loader);
            }
            plugin.configure(settings);
            return plugin;
        } catch (Throwable e) { // a plug-in may throw anything
            ConfigException failure = new ConfigException(
                    "Cannot load the plug-in " + name + " of " + CLASS_NAME + ": " + describe(e, classPath));
            failure.initCause(e);
            closeAfter(failure, plugin);
            throw failure;
        }
    }

    private static String describe(Throwable failure, @Nullable String classPath) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof ClassNotFoundException) {
                return "the class " + cause.getMessage() + " is missing. Put its jar into a directory, and "
                        + (classPath == null
                                ? "set " + CLASS_PATH + "=DIRECTORY/*"
                                : "add DIRECTORY/* to " + CLASS_PATH + ", which is " + classPath);
            }
        }
        boolean wrapped =
                failure instanceof InvocationTargetException || failure instanceof ExceptionInInitializerError;
        Throwable cause = wrapped && failure.getCause() != null ? failure.getCause() : failure;
        return cause instanceof ConfigException ? String.valueOf(cause.getMessage()) : cause.toString();
    }

    private static void closeAfter(ConfigException failure, @Nullable RemoteStorageManager plugin) {
        try {
            if (plugin != null) {
                plugin.close();
            }
        } catch (Throwable e) {
            failure.addSuppressed(e);
        }
    }
}
