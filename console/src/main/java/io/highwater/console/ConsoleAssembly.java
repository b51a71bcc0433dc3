package io.highwater.console;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.config.InvalidSettingException;
import io.highwater.broker.limits.memory.HeapBound;
import io.highwater.broker.observe.http.AnswerThread;
import io.highwater.broker.observe.plugin.BrokerParts;
import io.highwater.broker.observe.plugin.Console;
import io.highwater.broker.observe.plugin.ConsoleContext;
import io.highwater.broker.observe.plugin.ConsolePlugin;
import io.highwater.broker.observe.status.CommitMarks;
import io.highwater.console.http.ApiRoutes;
import io.highwater.console.http.HistoryRoute;
import io.highwater.console.http.LivePage;
import io.highwater.console.http.LiveStreams;
import io.highwater.console.http.RecordsRoute;
import io.highwater.console.http.SettingsRoute;
import io.highwater.console.http.WhyRoute;
import io.highwater.console.records.RecordSearches;
import io.highwater.console.schema.RegistrySettings;
import io.highwater.console.schema.SchemaRegistry;
import io.highwater.console.step.ClusterSteps;
import io.highwater.console.step.StepMode;
import io.highwater.console.step.StepState;
import io.highwater.console.view.ClusterView;
import io.highwater.console.why.Inquiry;
import io.highwater.console.why.SetbackWatch;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.TopicView;
import io.highwater.scheduling.Clock;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/** Builds every object of the console once, in reading order. */
public final class ConsoleAssembly implements ConsolePlugin {
    @Override
    public Console create(ConsoleContext node) {
        AnswerThread thread = node.thread();
        int nodeId = node.config().nodeId();
        Inquiry why = new Inquiry(
                node.status(),
                node.peers(),
                node.image(),
                node.topicSettings(),
                node.quorum(),
                node.clock()::wallMs,
                thread,
                node.dependsOnClient());
        SchemaRegistry registry = schemaRegistry(node.config(), node.clock());
        AtomicReference<@Nullable RecordSearches> records = new AtomicReference<>();
        Consumer<BrokerParts> onBroker = broker -> {
            SetbackWatch setbacks = new SetbackWatch(why, broker.groups(), broker.marks());
            thread.every(CommitMarks.PERIOD_MS, setbacks::look);
            RecordSearches searches =
                    new RecordSearches(broker.reads().apply(RecordSearches.maxBatchBytes()), registry, node.clock());
            broker.atStop().accept(searches::close);
            records.set(searches);
        };
        if (node.config().http().port() < 0) {
            return new Console(onBroker, List.of(), null);
        }
        StepMode stepMode = node.config().getBoolean("highwater.step.enabled")
                ? new StepMode(
                        nodeId, id -> topicName(node.image().get(), id), node.lagCheck(), node.clock()::monotonicMs)
                : null;
        ClusterSteps steps = new ClusterSteps(
                nodeId,
                stepMode,
                node.image(),
                (broker, command) -> node.peers()
                        .post(broker, ApiRoutes.stepAtOneBroker(command), null, StepState.class, command.timeoutMs()),
                thread,
                node.clock());
        ClusterView view = new ClusterView(
                node.status(),
                node.peers(),
                node.leaders(),
                node.image(),
                node.controllerId(),
                node.topicSettings(),
                node.clock()::wallMs,
                thread);
        return new Console(
                onBroker,
                List.of(
                        new WhyRoute(why, steps, thread),
                        new RecordsRoute(node, records::get),
                        new SettingsRoute(node),
                        new HistoryRoute(node, view),
                        new ApiRoutes(view, steps, new LiveStreams(view, thread), thread),
                        new LivePage(thread)),
                stepMode);
    }

    @Override
    public void check(BrokerConfig config, Clock clock) {
        SchemaRegistry registry = schemaRegistry(config, clock);
        if (registry != null) {
            registry.close();
        }
    }

    /** Null unless the node's own settings name one. */
    private static @Nullable SchemaRegistry schemaRegistry(BrokerConfig config, Clock clock) {
        String prefix = BrokerConfig.SCHEMA_REGISTRY_OPTIONS;
        Map<String, String> given = new HashMap<>();
        config.fromFile().forEach((name, value) -> {
            if (name.startsWith(prefix)) {
                given.put(name.substring(prefix.length()), value);
            }
        });
        if (given.values().stream().allMatch(String::isBlank)) {
            return null;
        }
        try {
            int maxBytes = (int) HeapBound.DECODED.bytes();
            return new SchemaRegistry(new RegistrySettings(prefix, given), SchemaRegistry.Use.SHOWING, maxBytes, clock);
        } catch (KafkaException e) {
            throw new InvalidSettingException(
                    prefix + "url", "the settings of the schema registry cannot be used: " + e.getMessage());
        }
    }

    private static @Nullable String topicName(ClusterImage image, Uuid id) {
        TopicView topic = image.topic(id);
        return topic == null ? null : topic.name();
    }
}
