package io.highwater.cli.copy;

import io.highwater.cli.transfer.Leaders;
import io.highwater.cli.transfer.TargetRules;
import io.highwater.storage.log.MoveState;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.TopicConfig;
import org.jspecify.annotations.Nullable;

/**
 * What the two clusters show of a topic and its target. A part is null if it does not exist, or the login may not see it.
 */
record Sides(
        CopyRequest request,
        @Nullable TopicDescription source,
        @Nullable Config sourceSettings,
        @Nullable TopicDescription target,
        @Nullable Config targetSettings) {
    /** What a run that follows has to act on when it changes. */
    record Signature(
            @Nullable Uuid sourceId,
            int partitions,
            Map<String, String> settings,
            @Nullable Uuid targetId,
            MoveState move,
            boolean isLikeSource) {}

    /** With a few requests for all topics. It also renews the rights that the leaders know. */
    static List<Sides> read(Collection<CopyRequest> requests, Leaders readers, Leaders writers)
            throws IOException, InterruptedException {
        Map<String, TopicDescription> sources =
                topics(requests.stream().map(CopyRequest::source).toList(), readers);
        Map<String, Config> ofSources = settings(sources.keySet(), readers);
        Map<String, TopicDescription> targets =
                topics(requests.stream().map(CopyRequest::target).toList(), writers);
        Map<String, Config> ofTargets = settings(targets.keySet(), writers);
        return requests.stream()
                .map(each -> new Sides(
                        each,
                        sources.get(each.source()),
                        ofSources.get(each.source()),
                        targets.get(each.target()),
                        ofTargets.get(each.target())))
                .toList();
    }

    static Map<String, TopicDescription> topics(Collection<String> names, Leaders leaders)
            throws IOException, InterruptedException {
        leaders.readRights(names);
        return leaders.cluster().find(allowed(names, AclOperation.DESCRIBE, leaders));
    }

    static Map<String, Config> settings(Collection<String> names, Leaders leaders)
            throws IOException, InterruptedException {
        return leaders.cluster().settings(allowed(names, AclOperation.DESCRIBE_CONFIGS, leaders));
    }

    private static List<String> allowed(Collection<String> names, AclOperation right, Leaders leaders)
            throws IOException, InterruptedException {
        List<String> allowed = new ArrayList<>();
        for (String name : names) {
            if (leaders.may(name, right)) {
                allowed.add(name);
            }
        }
        return allowed;
    }

    static MoveState moveOf(@Nullable Config settings) {
        ConfigEntry entry = settings == null ? null : settings.get(MoveState.SETTING);
        return MoveState.of(entry == null ? null : entry.value());
    }

    MoveState move() {
        return moveOf(targetSettings);
    }

    Signature signature() {
        return signature(
                target, move(), move() == MoveState.NONE || settingsToCarry().isEmpty());
    }

    /** When the target has been created, or locked and given its settings. */
    Signature signatureWith(TopicDescription newTarget, MoveState newMove) {
        return signature(newTarget, newMove, true);
    }

    /** The essential settings of the source that the target lacks. */
    SortedMap<String, String> settingsToCarry() {
        SortedMap<String, String> changes = new TreeMap<>(CopyTarget.essentialOf(sourceSettings));
        changes.entrySet().removeAll(CopyTarget.essentialOf(targetSettings).entrySet());
        if (sourceSettings != null
                && targetSettings != null
                && TargetRules.of(targetSettings).maxBatchBytes()
                        > TargetRules.of(sourceSettings).maxBatchBytes()) {
            changes.remove(TopicConfig.MAX_MESSAGE_BYTES_CONFIG); // the source may have older records that need it
        }
        return changes;
    }

    private Signature signature(@Nullable TopicDescription ofTarget, MoveState state, boolean isLikeSource) {
        return new Signature(
                source == null ? null : source.topicId(),
                source == null ? 0 : source.partitions().size(),
                CopyTarget.essentialOf(sourceSettings),
                ofTarget == null ? null : ofTarget.topicId(),
                state,
                isLikeSource);
    }

    /** Whether each partition of both sides has a leader. */
    boolean isAvailable() {
        return Stream.of(source, target)
                .filter(Objects::nonNull)
                .flatMap(topic -> topic.partitions().stream())
                .allMatch(each -> each.leader() != null && !each.leader().isEmpty());
    }

    /** Also if this login may not know. */
    boolean maySourceBeCompacted() {
        return sourceSettings == null || TargetRules.of(sourceSettings).isCompacted();
    }

    /** For at least so long the source keeps a tombstone. */
    long tombstoneMs() {
        ConfigEntry setting =
                sourceSettings == null ? null : sourceSettings.get(TopicConfig.DELETE_RETENTION_MS_CONFIG);
        return setting == null
                ? Duration.ofDays(1).toMillis()
                : Math.min(Long.MAX_VALUE / 2, Long.parseLong(setting.value()));
    }
}
