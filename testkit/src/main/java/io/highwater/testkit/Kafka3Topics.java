package io.highwater.testkit;

import io.vertx.core.Future;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/** Takes the settings of topics that Kafka 3 accepts and Kafka 4 refuses, by giving the broker others of the same effect. */
final class Kafka3Topics {
    private static final String SEGMENT_BYTES = "segment.bytes";

    /** Has no lower limit, and wins. */
    private static final String SMALL_SEGMENT_BYTES = "internal.segment.bytes";

    private static final int MIN_SEGMENT_BYTES_OF_3 = 14;
    private static final int MIN_SEGMENT_BYTES_OF_4 = 1 << 20;

    /** The first two concern only clients that are too old for Kafka 4. */
    private static final Map<String, List<String>> SUCCESSORS = Map.of(
            "message.format.version",
            List.of(),
            "message.downconversion.enable",
            List.of(),
            "message.timestamp.difference.max.ms",
            List.of("message.timestamp.before.max.ms", "message.timestamp.after.max.ms"));

    private Kafka3Topics() {}

    /** Changes the request before its handler gets it, and the response afterwards. */
    static Future<@Nullable ApiMessage> answer(ApiMessage request, Supplier<Future<@Nullable ApiMessage>> handler) {
        if (request instanceof CreateTopicsRequestData create) {
            create.topics()
                    .forEach(topic -> rename(
                            topic.configs(),
                            config -> config.name(),
                            config -> config.value(),
                            (config, name) -> config.duplicate().setName(name)));
        } else if (request instanceof AlterConfigsRequestData alter) {
            alter.resources().stream()
                    .filter(resource -> isTopic(resource.resourceType()))
                    .forEach(topic -> rename(
                            topic.configs(),
                            config -> config.name(),
                            config -> config.value(),
                            (config, name) -> config.duplicate().setName(name)));
        } else if (request instanceof IncrementalAlterConfigsRequestData alter) {
            alter.resources().stream()
                    .filter(resource -> isTopic(resource.resourceType()))
                    .forEach(topic -> renameChanges(topic.configs()));
        }
        return handler.get().andThen(response -> {
            if (response.result() instanceof DescribeConfigsResponseData described) {
                described.results().forEach(result -> showSmallSegments(result.configs()));
            }
        });
    }

    private static List<String> namesFor(String name, @Nullable String value) {
        if (name.equals(SEGMENT_BYTES) && value != null && value.strip().matches("\\d{1,7}")) {
            int bytes = Integer.parseInt(value.strip());
            return List.of(
                    bytes >= MIN_SEGMENT_BYTES_OF_3 && bytes < MIN_SEGMENT_BYTES_OF_4 ? SMALL_SEGMENT_BYTES : name);
        }
        return SUCCESSORS.getOrDefault(name, List.of(name));
    }

    private static void renameChanges(Collection<AlterableConfig> changes) {
        rename(
                changes,
                AlterableConfig::name,
                AlterableConfig::value,
                (change, name) -> change.duplicate().setName(name));
        List<String> names = changes.stream().map(AlterableConfig::name).toList();
        if (names.contains(SEGMENT_BYTES) && !names.contains(SMALL_SEGMENT_BYTES)) {
            changes.add(new AlterableConfig().setName(SMALL_SEGMENT_BYTES).setConfigOperation(OpType.DELETE.id()));
        }
    }

    /** A name that the request has itself wins over one that stands in for another. */
    private static <T> void rename(
            Collection<T> entries,
            Function<T, String> nameOf,
            Function<T, @Nullable String> valueOf,
            BiFunction<T, String, T> copyNamed) {
        List<String> given = entries.stream().map(nameOf).toList();
        for (T entry : List.copyOf(entries)) {
            List<String> names = namesFor(nameOf.apply(entry), valueOf.apply(entry));
            if (!names.contains(nameOf.apply(entry))) {
                entries.remove(entry);
                names.stream()
                        .filter(name -> !given.contains(name))
                        .forEach(name -> entries.add(copyNamed.apply(entry, name)));
            }
        }
    }

    private static void showSmallSegments(List<DescribeConfigsResponseData.DescribeConfigsResourceResult> settings) {
        settings.stream()
                .filter(setting -> setting.name().equals(SMALL_SEGMENT_BYTES) && setting.value() != null)
                .findAny()
                .ifPresent(small -> {
                    settings.removeIf(setting -> setting.name().equals(SEGMENT_BYTES));
                    small.setName(SEGMENT_BYTES);
                });
    }

    private static boolean isTopic(byte resourceType) {
        return resourceType == ConfigResource.Type.TOPIC.id();
    }
}
