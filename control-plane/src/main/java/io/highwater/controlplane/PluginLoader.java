package io.highwater.controlplane;

import io.highwater.controlplane.access.PluginFailure;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import org.apache.kafka.common.utils.Utils;

/** Creates the plugin that a setting names, or says why it cannot. */
public final class PluginLoader {
    private PluginLoader() {}

    /**
     * Creates an instance, and returns what {@code start} makes of it. If that fails, the instance is closed.
     *
     * @throws ControlPlaneException with the setting, the class and the cause
     */
    public static <T, R> R start(String setting, String className, Class<T> type, Function<T, R> start) {
        T plugin = null;
        try {
            Class<?> found = Utils.loadClass(className.trim(), Object.class);
            if (!type.isAssignableFrom(found)) {
                throw new IllegalArgumentException("it does not implement " + type.getName());
            }
            plugin = type.cast(found.getDeclaredConstructor().newInstance());
            return start.apply(plugin);
        } catch (Exception | Error e) {
            if (plugin instanceof AutoCloseable closeable) {
                Utils.closeQuietly(closeable, className);
            }
            boolean noConstructor = e instanceof NoSuchMethodException || e instanceof InstantiationException;
            String reason = noConstructor
                    ? "it is abstract, or has no constructor without parameters"
                    : PluginFailure.reason(e);
            throw new ControlPlaneException(
                    ControlPlaneException.Reason.BAD_SETTING,
                    setting + "=" + className + " cannot be used: " + reason,
                    e);
        }
    }

    /** The settings with both names of the node's id, as Kafka gives them to plugins. */
    public static Map<String, Object> withNodeId(Map<String, ?> settings, int nodeId) {
        Map<String, Object> all = new HashMap<>(settings);
        all.put("node.id", Integer.toString(nodeId));
        all.put("broker.id", Integer.toString(nodeId));
        return all;
    }
}
