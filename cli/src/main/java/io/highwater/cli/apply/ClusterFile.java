package io.highwater.cli.apply;

import io.highwater.text.Phrases;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;

/**
 * What the files of one run say that a cluster should have, in their order.
 *
 * @param name of the file, or of all files, for messages
 * @param clusterId the only cluster that they are for; null for any
 * @param defaults of all brokers
 * @param notes sentences about what is skipped
 */
public record ClusterFile(
        String name,
        FileSettings.@Nullable Value clusterId,
        Ownership owned,
        FileSettings defaults,
        List<Item.Topic> topics,
        SortedMap<String, FileSettings> groups,
        List<Item.User> users,
        List<Item.Acl> acls,
        List<Item.Quota> quotas,
        List<String> notes) {
    /** Those of all brokers and of groups, as changes of a cluster that has none. */
    public List<Item.Change> settings() {
        Map<ConfigResource, FileSettings> all = new LinkedHashMap<>(Map.of(Contents.ALL_BROKERS, defaults));
        groups.forEach((group, settings) -> all.put(new ConfigResource(ConfigResource.Type.GROUP, group), settings));
        List<Item.Change> changes = new ArrayList<>();
        all.forEach((resource, settings) -> settings.byName()
                .forEach((setting, value) -> changes.add(new Item.Change(
                        resource, setting, null, value.text(), value.text(), null, false, value.line()))));
        return changes;
    }

    /** Fails if the files are for another cluster. */
    public void checkCluster(String id) {
        if (clusterId != null && !clusterId.text().equals(id)) {
            throw Mistakes.only(
                    clusterId.line(),
                    "this is for the cluster " + Phrases.cut(clusterId.text()) + ", and not for " + id);
        }
    }
}
