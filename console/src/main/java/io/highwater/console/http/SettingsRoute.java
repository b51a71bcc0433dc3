package io.highwater.console.http;

import io.highwater.broker.config.SettingTable;
import io.highwater.broker.observe.http.BadRequestException;
import io.highwater.broker.observe.http.HttpRights;
import io.highwater.broker.observe.http.HttpRoutes;
import io.highwater.broker.observe.http.JsonAnswers;
import io.highwater.broker.observe.http.Route;
import io.highwater.broker.observe.plugin.ConsoleContext;
import io.highwater.console.view.Coverage;
import io.highwater.console.view.Gaps;
import io.highwater.controlplane.ClusterImage;
import io.vertx.core.http.HttpServerRequest;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;

/** {@code /api/settings/TOPIC}. {@link HttpRights} has checked that the user may describe them. Event loops. */
public final class SettingsRoute implements HttpRoutes {

    private final ConsoleContext node;
    private final JsonAnswers answers;

    private record Settings(List<Entry> settings, Coverage coverage) {}

    /** {@code own} if the topic sets it; otherwise the value is this node's default. */
    private record Entry(
            String name,
            @Nullable String value,
            boolean own,
            @Nullable String defaultValue) {}

    /** Reads nothing yet. */
    public SettingsRoute(ConsoleContext node) {
        this.node = node;
        this.answers = new JsonAnswers(node.thread());
    }

    @Override
    public List<Route> routes() {
        return List.of(Route.get(HttpRights.SETTINGS + "TOPIC", this::read));
    }

    private void read(HttpServerRequest request) throws BadRequestException {
        String topic = Route.part(request, 2);
        ClusterImage image = node.image().get();
        if (image.topic(topic) == null) {
            throw ApiRoutes.missing(image, "topic " + topic);
        }
        Map<String, String> own = image.config(new ConfigResource(ConfigResource.Type.TOPIC, topic));
        answers.answer(request, () -> CompletableFuture.completedFuture(settings(own)));
    }

    private Settings settings(Map<String, String> own) {
        Map<String, String> values = node.currentConfig().get().topicConfig(own);
        Map<String, String> defaults = node.currentConfig().get().topicConfig(Map.of());
        return new Settings(
                SettingTable.TOPIC.all().stream()
                        .filter(each -> !each.sensitive() && (!each.internal() || own.containsKey(each.name())))
                        .map(each -> new Entry(
                                each.name(),
                                values.get(each.name()),
                                own.containsKey(each.name()),
                                defaults.get(each.name())))
                        .sorted(Comparator.comparing(Entry::name))
                        .toList(),
                new Gaps()
                        .metadata(node.controllerId().getAsInt())
                        .at(node.clock().wallMs()));
    }
}
