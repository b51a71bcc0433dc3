package io.highwater.broker.cluster.balance.state;

import io.highwater.broker.cluster.balance.plan.BalanceRequests;
import io.highwater.broker.cluster.balance.plan.BalanceRequests.Drain;
import io.highwater.broker.cluster.balance.plan.MoveStatus;
import io.highwater.broker.cluster.balance.plan.MoveStatus.Running;
import io.highwater.broker.config.DynamicSettings;
import io.highwater.controlplane.BrokerView;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.TopicView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;

/**
 * The requests and the status of the balancer. They are dynamic settings of all brokers whose names begin with {@link
 * DynamicSettings#OF_BALANCER}, because Kafka's controller stores those whatever their names. Each request has its own
 * setting, so that two commands cannot overwrite each other.
 *
 * @param balance {@link #ASKED}, {@link #DONE}, a sentence that says why the last request has ended short of that, or null
 * @param factorRequests also those whose topics are deleted
 * @param factors what they ask for, by the names of the topics. If two commands have crossed, the higher one comes first
 * @param minimums by the ids of their topics, also deleted ones
 * @param unreadable the names of the settings that are not in their format, and count as absent
 */
public record StoredMoves(
        Map<Integer, Drain> drains,
        @Nullable String balance,
        List<FactorRequest> factorRequests,
        Map<String, Integer> factors,
        Map<Uuid, LoweredMinimum> minimums,
        MoveStatus status,
        List<String> unreadable) {
    /** Where they are. */
    public static final ConfigResource RESOURCE = new ConfigResource(ConfigResource.Type.BROKER, "");

    /** The name of the request to balance. */
    public static final String BALANCE = DynamicSettings.OF_BALANCER + "balance";

    /** Its value is the broker that runs the balancer, as {@link #runner} writes it. */
    public static final String RUNNER = DynamicSettings.OF_BALANCER + "runner";

    /** The request to balance stands. */
    public static final String ASKED = "asked";

    /** The last request to balance was fulfilled. One that was cancelled is deleted instead. */
    public static final String DONE = "done";

    private static final String DRAIN = DynamicSettings.OF_BALANCER + "drain.";
    private static final String STATUS = DynamicSettings.OF_BALANCER + "status";

    /** A part of the status. A setting has at most 32 KiB. */
    private static final String RUNNING = DynamicSettings.OF_BALANCER + "running";

    /** Reads them from the metadata. */
    public static StoredMoves of(ClusterImage image) {
        Map<Integer, Drain> drains = new TreeMap<>();
        List<FactorRequest> factorRequests = new ArrayList<>();
        Map<Uuid, LoweredMinimum> minimums = new TreeMap<>();
        MoveStatus status = MoveStatus.IDLE;
        List<Running> running = List.of();
        List<String> unreadable = new ArrayList<>();
        Map<String, String> settings = image.config(RESOURCE);
        for (Map.Entry<String, String> each : settings.entrySet()) {
            String name = each.getKey();
            try {
                if (name.startsWith(DRAIN)) {
                    drains.put(
                            Integer.valueOf(name.substring(DRAIN.length())),
                            MoveJson.read(each.getValue(), Drain.class));
                } else if (name.startsWith(FactorRequest.PREFIX)) {
                    factorRequests.add(FactorRequest.parse(name));
                } else if (name.startsWith(LoweredMinimum.PREFIX)) {
                    minimums.put(
                            Uuid.fromString(name.substring(LoweredMinimum.PREFIX.length())),
                            MoveJson.read(each.getValue(), LoweredMinimum.class));
                } else if (name.equals(STATUS)) {
                    status = MoveJson.read(each.getValue(), MoveStatus.class);
                } else if (name.equals(RUNNING)) {
                    running = Arrays.stream(MoveJson.read(each.getValue(), Running[].class))
                            .filter(Objects::nonNull)
                            .toList();
                }
            } catch (IllegalArgumentException e) {
                unreadable.add(name);
            }
        }
        Map<String, Integer> factors = new TreeMap<>();
        for (FactorRequest request : factorRequests) {
            TopicView topic = image.topic(request.topicId());
            if (topic != null) {
                factors.merge(topic.name(), request.factor(), Math::max);
            }
        }
        return new StoredMoves(
                drains,
                settings.get(BALANCE),
                factorRequests,
                factors,
                minimums,
                withRunning(status, running),
                unreadable);
    }

    /** The name of the request to drain a broker. */
    public static String drain(int broker) {
        return DRAIN + broker;
    }

    /** Whether the broker is asked to drain. Cheap. */
    public static boolean isDrained(ClusterImage image, int broker) {
        return image.config(RESOURCE).containsKey(drain(broker));
    }

    /** Names one registration of a broker, so that it does not outlive the process. */
    public static String runner(BrokerView broker) {
        return broker.id() + ":" + broker.brokerEpoch();
    }

    /** The changes that store a status. A null value deletes its setting. */
    public static Map<String, @Nullable String> changes(MoveStatus status) {
        Map<String, @Nullable String> changes = new HashMap<>();
        changes.put(STATUS, status.equals(MoveStatus.IDLE) ? null : MoveJson.write(withRunning(status, List.of())));
        changes.put(RUNNING, status.running().isEmpty() ? null : MoveJson.write(status.running()));
        return changes;
    }

    /** What operators have asked for. */
    public BalanceRequests requests() {
        return new BalanceRequests(drains, ASKED.equals(balance), factors);
    }

    /** The requests whose topics have their factor, or are deleted. The image must not be older than they are. */
    public List<FactorRequest> endedFactorRequests(Set<String> fulfilled, ClusterImage image) {
        return factorRequests.stream()
                .filter(request -> {
                    TopicView topic = image.topic(request.topicId());
                    return topic == null
                            || (fulfilled.contains(topic.name())
                                    && factors.getOrDefault(topic.name(), 0) == request.factor());
                })
                .toList();
    }

    private static MoveStatus withRunning(MoveStatus status, List<Running> running) {
        return new MoveStatus(
                running,
                status.movesLeft(),
                status.bytesLeft(),
                status.bytesPerSecond(),
                status.stalled(),
                status.problems());
    }
}
