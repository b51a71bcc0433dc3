package io.highwater.itests.lifecycle;

import io.highwater.itests.lifecycle.BrokerSteps.KillDuring;
import io.highwater.itests.lifecycle.BrokerSteps.PauseDuring;
import io.highwater.itests.lifecycle.TieringSteps.StoreOutage;
import io.highwater.itests.lifecycle.TopicSteps.Configure;
import io.highwater.itests.lifecycle.TopicSteps.CreateTopic;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Makes some topics of a history tiered. The model stays the same: clients must not notice where a record is. */
record TieredTopics(Set<String> names) {
    static final String METADATA_TOPIC = "__remote_log_metadata";
    static final String BROKER_SWITCH = "remote.log.storage.system.enable";
    static final String TOPIC_SWITCH = "remote.storage.enable";

    private static final int STEPS_PER_OUTAGE = 20;
    private static final int OUTAGE_MS = 300;

    private static final Map<String, String> OF_BROKERS = Map.of(
            BROKER_SWITCH,
            "true",
            "remote.log.manager.task.interval.ms",
            "50",
            "rlmm.config.remote.log.metadata.topic.num.partitions",
            Integer.toString(History.STATE_PARTITIONS));

    /** Records leave the disk as soon as they can. Compacted topics cannot be tiered. */
    static final Map<String, String> OF_TOPICS = Map.of(
            TOPIC_SWITCH, "true", "cleanup.policy", "delete", "local.retention.bytes", "1", "local.retention.ms", "50");

    /** The brokers get a store, and the topics use it. */
    History in(History history) {
        Map<String, String> settings = new TreeMap<>(history.settings());
        settings.putAll(OF_BROKERS);
        return new History(
                history.brokers(),
                settings,
                history.steps().stream().map(this::tiered).toList());
    }

    /** As {@link #in}, and the store is away now and then. */
    History withOutagesIn(History history) {
        if (names.isEmpty()) {
            return history;
        }
        List<Step> steps = new ArrayList<>();
        for (Step step : history.steps()) {
            steps.add(step);
            if (steps.size() % STEPS_PER_OUTAGE == 0) {
                steps.add(new StoreOutage(OUTAGE_MS));
            }
        }
        return in(history.with(steps));
    }

    private Step tiered(Step step) {
        if (step instanceof CreateTopic create && names.contains(create.topic())) {
            Map<String, String> settings = new TreeMap<>(create.settings());
            settings.putAll(OF_TOPICS);
            return new CreateTopic(create.topic(), create.partitions(), create.replicas(), settings);
        } else if (step instanceof Configure configure && names.contains(configure.topic())) {
            Map<String, String> settings = new TreeMap<>(configure.settings());
            settings.remove("cleanup.policy");
            return new Configure(configure.topic(), settings);
        } else if (step instanceof KillDuring kill) {
            return new KillDuring(tiered(kill.step()), kill.broker(), kill.afterMs());
        } else if (step instanceof PauseDuring pause) {
            return new PauseDuring(tiered(pause.step()), pause.broker(), pause.forMs());
        }
        return step;
    }
}
