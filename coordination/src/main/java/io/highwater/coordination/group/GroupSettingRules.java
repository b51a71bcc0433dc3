package io.highwater.coordination.group;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.coordinator.group.GroupConfig;
import org.apache.kafka.coordinator.group.api.streams.assignor.TaskAssignor;
import org.jspecify.annotations.Nullable;

/** What the group coordinator accepts as a group's own settings, for those who check them before they are stored. */
public final class GroupSettingRules {
    private static final String BUILT_IN_ASSIGNOR = "sticky";

    private GroupSettingRules() {}

    /** Why the coordinator's parser cannot use this value; null if it can. A broker's bounds are not checked. */
    public static @Nullable String refusal(String name, String value) {
        try {
            var unused = new GroupConfig(Map.of(name, value));
        } catch (ConfigException | IllegalArgumentException e) {
            return "Invalid value of " + name + ": " + e.getMessage();
        }
        return null;
    }

    /** As {@link #refusal}, for a value that is not stored yet: a list must not repeat an entry either. */
    public static @Nullable String refusalOfNew(String name, String value) {
        if (GroupConfig.configType(name).orElse(null) == ConfigDef.Type.LIST
                && ConfigDef.parseType(name, value, ConfigDef.Type.LIST) instanceof List<?> entries
                && Set.copyOf(entries).size() < entries.size()) {
            return name + " must not name an entry twice";
        }
        return refusal(name, value);
    }

    /**
     * The name by which groups choose an entry of {@code group.streams.assignors}. Loads its class, if it is one. A class
     * that cannot be loaded keeps its own name: a controller need not have it, and a broker does not start without it.
     */
    public static String streamsAssignorName(String entry) {
        if (entry.equals(BUILT_IN_ASSIGNOR)) {
            return entry;
        }
        try {
            TaskAssignor assignor = Utils.newInstance(entry, TaskAssignor.class);
            String name = assignor.name();
            Utils.maybeCloseQuietly(assignor, entry);
            return name;
        } catch (ClassNotFoundException | ClassCastException | KafkaException | LinkageError e) {
            return entry;
        }
    }
}
