package io.highwater.broker.fuzz;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.config.InvalidSettingException;
import io.highwater.broker.config.Setting;
import io.highwater.broker.config.SettingTable;
import io.highwater.controlplane.TopicDefinition;
import io.highwater.storage.log.LogSettings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigException;

/** Settings are only read here: no input gets to load a config provider, to list a directory or to resolve a host. */
final class SettingParsers {
    private static final Map<String, String> NO_PROVIDERS = Map.of("config.providers", "");

    private static final String FILE = """
            # Grüße
            process.roles=broker,controller
            node.id=1
            controller.listener.names=CONTROLLER
            controller.quorum.voters=1@[::1]:9093
            listeners=INNER://127.0.0.1:9092,\\
                CONTROLLER://[::1]:9093
            advertised.listeners=INNER://localhost:9092
            listener.security.protocol.map=INNER:SASL_SSL,CONTROLLER:PLAINTEXT
            inter.broker.listener.name=INNER
            listener.name.inner.max.connections=10
            broker.rack=Z\\u00fcrich
            """;

    /** Those with a grammar of their own, or that others depend on. */
    private static final List<String> SAMPLES = List.of(
            "listeners=PLAINTEXT://127.0.0.1:9092,CONTROLLER://[::1]:9093",
            "controller.quorum.voters=1@localhost:9093",
            "max.connections.per.ip.overrides=127.0.0.1:5,::1:7",
            "highwater.accepted.losses=orders-0:5-9:AAAAAAAAAAAAAAAAAAAAAQ",
            "highwater.metrics.otlp.url=http://localhost:4318/v1/metrics\nhighwater.http.token=abc",
            "highwater.tiered.store=file:/store\nrsm.config.storage.s3.api.call.timeout=5",
            "log.dirs=/a,/b\ncordoned.log.dirs=/a\nmetadata.log.dir=/c",
            "log.retention.hours=1\nlog.roll.hours=2\nlog.flush.interval.ms=3\nlog.cleanup.policy=compact",
            "listener.name.plaintext.ssl.protocol=TLS\nlog.retention.hour=1\nzookeeper.connect=localhost",
            "group.consumer.assignors=uniform,range\nlog.cleaner.min.cleanable.ratio=0.5");

    private static final int CONFIG_BYTES = 4 << 20;

    private SettingParsers() {}

    static Parser file(Path scratch) {
        Path file = scratch.resolve("server.properties");
        Map<String, String> overrides = new HashMap<>(NO_PROVIDERS);
        overrides.put("log.dirs", scratch.toString());
        overrides.put("metadata.log.dir", scratch.toString());
        List<Input> seeds = Stream.of(StandardCharsets.UTF_8, StandardCharsets.ISO_8859_1)
                .map(charset -> new Input(0, FILE.getBytes(charset)))
                .toList();
        return Parser.of("a settings file", seeds, input -> {
                    Files.write(file, input.bytes());
                    return isUsable(BrokerConfig.load(file, overrides));
                })
                .declaring(IOException.class)
                .declaring(InvalidSettingException.class)
                .allocating(CONFIG_BYTES, 1024)
                .slow();
    }

    /** Even variants are the command line, odd ones dynamic settings. */
    static Parser ofBroker() throws IOException {
        BrokerConfig running = BrokerConfig.load(null, Map.of());
        List<Input> seeds = SAMPLES.stream().map(lines -> new Input(0, lines)).toList();
        return Parser.of("the settings of a broker", seeds, input -> {
                    Map<String, String> settings = pairs(input);
                    settings.putAll(NO_PROVIDERS);
                    return isUsable(
                            input.variant() % 2 == 0
                                    ? BrokerConfig.load(null, settings)
                                    : running.withDynamic(Map.of(), settings));
                })
                .declaring(InvalidSettingException.class)
                .allocating(CONFIG_BYTES, 1024)
                .slow();
    }

    /** The variant is the setting of a topic, a group or a subscription. */
    static Parser values() {
        List<Setting> settings = Stream.of(SettingTable.TOPIC, SettingTable.GROUP, SettingTable.CLIENT_METRICS)
                .flatMap(table -> table.all().stream())
                .filter(setting -> setting.defaultText() != null)
                .toList();
        Stream<Input> defaults = IntStream.range(0, settings.size())
                .mapToObj(i -> new Input(i, settings.get(i).defaultText()));
        Input duration =
                new Input(settings.indexOf(SettingTable.GROUP.get("share.auto.offset.reset")), "by_duration:P1DT2.5S");
        return Parser.of("a value", Stream.concat(defaults, Stream.of(duration)).toList(), input -> {
                    input.among(settings).parse(input.text());
                    return true;
                })
                .declaring(InvalidSettingException.class)
                .allocating(256 << 10, 1024);
    }

    static Parser ofTopic() {
        List<Input> seeds = Stream.of("gzip", "snappy", "lz4", "zstd")
                .map(codec -> new Input(
                        0,
                        "cleanup.policy=compact,delete\nleader.replication.throttled.replicas=0:1\ncompression.type="
                                + codec + "\ncompression.zstd.level=3\nmessage.timestamp.type=CreateTime"))
                .toList();
        return Parser.of(
                        "LogSettings",
                        seeds,
                        input -> LogSettings.of(TopicDefinition.SETTINGS, pairs(input))
                                        .rollMs()
                                > 0)
                .declaring(ConfigException.class)
                .allocating(256 << 10, 1024);
    }

    /** Asks for what is parsed only when it is needed. */
    private static boolean isUsable(BrokerConfig config) {
        LogSettings.of(TopicDefinition.SETTINGS, config.topicConfig(Map.of()));
        config.http().advertised();
        return config.metadataLogDir().isAbsolute();
    }

    private static Map<String, String> pairs(Input input) {
        Map<String, String> pairs = new HashMap<>();
        input.text().lines().map(line -> line.split("=", 2)).forEach(pair -> pairs.put(pair[0], pair[pair.length - 1]));
        return pairs;
    }
}
