package io.highwater.controlplane.quota;

import io.highwater.controlplane.access.PluginFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.loader.LoaderManifest;
import org.apache.kafka.image.publisher.MetadataPublisher;
import org.apache.kafka.metadata.MetadataCache;
import org.apache.kafka.server.quota.ClientQuotaCallback;
import org.apache.kafka.server.quota.ClientQuotaEntity;
import org.apache.kafka.server.quota.ClientQuotaEntity.ConfigEntity;
import org.apache.kafka.server.quota.ClientQuotaEntity.ConfigEntityType;
import org.apache.kafka.server.quota.ClientQuotaType;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells a {@link QuotaCallback} which quotas are set or removed, and where the partitions are. Runs on the thread of the
 * metadata loader, as in Kafka, so the plugin knows them before the first client comes.
 */
final class QuotaPublisher implements MetadataPublisher {
    private static final Logger LOG = LoggerFactory.getLogger(QuotaPublisher.class);
    private static final String DEFAULT_NAME = "<default>";

    private final ClientQuotaCallback callback;
    private final String clusterId;

    private record Entity(List<ConfigEntity> configEntities) implements ClientQuotaEntity {}

    private record EntityPart(String name, ConfigEntityType entityType) implements ConfigEntity {}

    QuotaPublisher(ClientQuotaCallback callback, String clusterId) {
        this.callback = callback;
        this.clusterId = clusterId;
    }

    @Override
    public String name() {
        return "QuotaPublisher";
    }

    @Override
    @SuppressWarnings("removal") // Kafka 4.4 still calls updateClusterMetadata
    public void onMetadataUpdate(MetadataDelta delta, MetadataImage image, LoaderManifest manifest) {
        if (delta.clientQuotasDelta() != null) {
            delta.clientQuotasDelta()
                    .changes()
                    .forEach((entity, quotas) ->
                            quotas.changes().forEach((name, value) -> onChange(entity.entries(), name, value)));
        }
        if (delta.topicsDelta() != null || delta.clusterDelta() != null) {
            tell(() -> callback.updateClusterMetadata(MetadataCache.toCluster(clusterId, image)));
        }
    }

    @Override
    public void close() {}

    private void onChange(Map<String, String> names, String quota, OptionalDouble value) {
        QuotaKind kind = QuotaKind.of(quota);
        if (kind == null || kind == QuotaKind.CONNECTION) {
            return;
        }
        List<ConfigEntity> parts = new ArrayList<>();
        if (names.containsKey("user")) {
            parts.add(part(names.get("user"), ConfigEntityType.USER, ConfigEntityType.DEFAULT_USER));
        }
        if (names.containsKey("client-id")) {
            parts.add(part(names.get("client-id"), ConfigEntityType.CLIENT_ID, ConfigEntityType.DEFAULT_CLIENT_ID));
        }
        ClientQuotaType type = ClientQuotaType.valueOf(kind.name());
        Entity entity = new Entity(parts);
        tell(() -> value.ifPresentOrElse(
                limit -> callback.updateQuota(type, entity, limit), () -> callback.removeQuota(type, entity)));
    }

    private static EntityPart part(@Nullable String name, ConfigEntityType named, ConfigEntityType byDefault) {
        return name == null ? new EntityPart(DEFAULT_NAME, byDefault) : new EntityPart(name, named);
    }

    private static void tell(Runnable call) {
        try {
            call.run();
        } catch (Exception | Error e) {
            LOG.error("{} has missed a change of the metadata: {}", QuotaCallback.SETTING, PluginFailure.reason(e), e);
        }
    }
}
