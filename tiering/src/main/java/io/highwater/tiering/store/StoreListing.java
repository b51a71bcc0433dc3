package io.highwater.tiering.store;

import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;

/** Finds the segments in a built-in store without the metadata topic. Only reads. Waits for the store. */
public final class StoreListing implements Closeable {
    private final ObjectStore store;

    /** @throws ConfigException unless the settings of this broker name a built-in store */
    public StoreListing(Map<String, String> brokerSettings, int nodeId) {
        String plugin = StorePlugins.pluginName(brokerSettings);
        if (plugin != null) {
            throw new ConfigException("The plug-in " + plugin + " cannot list its segments. If they are plain ones of"
                    + " Aiven's plug-in, give their place as highwater.tiered.store instead");
        }
        Map<String, Object> settings = StorePlugins.settingsOfStore(brokerSettings, nodeId);
        settings.remove(ObjectStores.USAGE_FILE);
        store = ObjectStores.open(settings);
    }

    /**
     * The segments of a partition that have all three objects, by rising start offset.
     *
     * @param onUnusable gets a sentence for each manifest that is damaged or lacks an object
     */
    public List<RemoteLogSegmentMetadata> segmentsOf(TopicIdPartition partition, Consumer<String> onUnusable)
            throws IOException {
        List<String> keys = store.list(BuiltInStorage.folderOf(partition));
        Set<String> present = new HashSet<>(keys);
        List<RemoteLogSegmentMetadata> segments = new ArrayList<>();
        for (String key : keys.stream()
                .filter(each -> each.endsWith(BuiltInStorage.MANIFEST))
                .sorted()
                .toList()) {
            String name = key.substring(0, key.length() - BuiltInStorage.MANIFEST.length());
            if (!present.contains(name + BuiltInStorage.LOG) || !present.contains(name + BuiltInStorage.INDEXES)) {
                onUnusable.accept(store.locationOf(name) + " lacks its .log or .indexes");
                continue;
            }
            byte[] json;
            try {
                json = store.getAll(key, SegmentManifest.MAX_SIZE_BYTES);
            } catch (MissingObjectException deletedMeanwhile) {
                continue;
            }
            try {
                segments.add(described(partition, name, json));
            } catch (IOException damaged) {
                onUnusable.accept(String.valueOf(damaged.getMessage()));
            }
        }
        return segments;
    }

    private RemoteLogSegmentMetadata described(TopicIdPartition partition, String name, byte[] json)
            throws IOException {
        String location = store.locationOf(name + BuiltInStorage.MANIFEST);
        RemoteLogSegmentMetadata segment = SegmentManifest.segmentIn(json, partition, location);
        if (!BuiltInStorage.nameOf(segment).equals(name)) {
            throw new IOException(location + " is damaged: it describes another segment");
        }
        return segment;
    }

    @Override
    public void close() throws IOException {
        store.close();
    }
}
