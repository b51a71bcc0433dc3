package io.highwater.broker.api.configs;

import static io.highwater.broker.config.Kafka3Settings.SEGMENT_BYTES;
import static io.highwater.broker.config.Kafka3Settings.SMALL_SEGMENT_BYTES;

import io.highwater.broker.config.Kafka3Settings;
import io.vertx.core.Future;
import java.util.Collection;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/** Takes the settings of topics that Kafka 3 accepts and Kafka 4 refuses, by giving the broker others of the same effect. */
public final class Kafka3Topics {
    private Kafka3Topics() {}

    /** Changes the request before its handler gets it, and the response afterwards. */
    public static Future<@Nullable ApiMessage> answer(
            ApiMessage request, Supplier<Future<@Nullable ApiMessage>> handler) {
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
        if (!(request instanceof DescribeConfigsRequestData)) {
            return handler.get();
        }
        return handler.get().andThen(response -> {
            if (response.result() instanceof DescribeConfigsResponseData described) {
                described.results().forEach(result -> showSmallSegments(result.configs()));
            }
        });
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
            List<String> names = Kafka3Settings.namesForTopic(nameOf.apply(entry), valueOf.apply(entry));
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
