package io.highwater.itests.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.highwater.broker.observe.status.ConditionLog;
import io.highwater.cli.CommandRun;
import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.Ports;
import io.highwater.itests.streams.SmallDisks;
import io.highwater.testkit.HighwaterTestCluster;
import io.highwater.testkit.TestBroker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;

/** Stages conditions on a node with two log directories, and looks for each in every place that shows them. */
@Tag("long")
class ConditionsIT {
    private static final int DISK_BYTES = 32 << 20;

    private final List<String> log = new CopyOnWriteArrayList<>();
    private final Logger logger = (Logger) LoggerFactory.getLogger(ConditionLog.class);
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            log.add(event.getFormattedMessage());
        }
    };

    @TempDir
    Path directory;

    enum Trouble {
        DISK_FULL("second\" is full"),
        DIRECTORY_OFFLINE("second\" has failed"),
        DISK_STALLED(" hangs"),
        STATE_LIMIT("has no room for new"),
        STATE_TOPIC_MISSING("__consumer_offsets cannot be created");

        final String words;

        Trouble(String words) {
            this.words = words;
        }
    }

    enum Place {
        LOG,
        EVENTS,
        READYZ,
        DOCTOR_OF_NODE,
        DOCTOR_OF_CLUSTER,
        WHY,
        LIVE_VIEW;

        boolean isHistory() {
            return this == LOG || this == EVENTS;
        }
    }

    @BeforeEach
    void listen() {
        appender.start();
        logger.addAppender(appender);
    }

    @AfterEach
    void stopListening() {
        logger.detachAppender(appender);
    }

    @ParameterizedTest
    @EnumSource
    void eachConditionIsShownInEachPlaceUntilItEnds(Trouble trouble) throws Exception {
        try (SmallDisks disks = new SmallDisks()) {
            Path second = trouble == Trouble.DISK_FULL ? disks.mount(second(), DISK_BYTES) : second();
            try (HighwaterTestCluster cluster = HighwaterTestCluster.builder()
                    .config("highwater.http.port", Ports.free(1).get(0).toString())
                    .config("log.dirs", directory.resolve("first") + "," + second)
                    .config("offsets.topic.replication.factor", "3")
                    .start()) {
                cluster.createTopic("orders", 2);
                walk(trouble, cluster);
            }
        }
    }

    private void walk(Trouble trouble, HighwaterTestCluster cluster) throws Exception {
        TestBroker broker = cluster.broker(1);

        raise(trouble, cluster);

        for (Place place : Place.values()) {
            await(place.name())
                    .untilAsserted(() -> assertThat(read(place, broker)).contains(trouble.words));
        }
        assertThat(read(Place.READYZ, broker)).contains("\n" + trouble + ": ").doesNotContain("orders");
        assertThat(Http.objects(Http.json(broker, "/api/why"), "findings"))
                .anyMatch(each -> each.getString("cause").equals(trouble.name()) && each.getBoolean("trouble"));
        assertThat(Http.get(broker, "/readyz").body())
                .matches(trouble == Trouble.DISK_STALLED ? "not ready: .*\n" : "ready\n");

        if (clear(trouble, cluster)) {
            for (Place place : Place.values()) {
                await(place.name()).untilAsserted(() -> {
                    if (place.isHistory()) {
                        assertThat(read(place, broker))
                                .containsPattern("works again|no longer seen: .*" + trouble.words);
                    } else {
                        assertThat(read(place, broker)).doesNotContain(trouble.words);
                    }
                });
            }
        }
    }

    private void raise(Trouble trouble, HighwaterTestCluster cluster) throws Exception {
        switch (trouble) {
            case DISK_FULL ->
                assertThatThrownBy(() -> Files.write(second().resolve("filler"), new byte[DISK_BYTES]))
                        .isInstanceOf(IOException.class);
            case DIRECTORY_OFFLINE -> Files.move(second(), directory.resolve("gone"));
            case DISK_STALLED -> cluster.broker(1).hangDisk();
            case STATE_LIMIT -> limitState(cluster, "1");
            case STATE_TOPIC_MISSING -> Clients.admin(cluster).listConsumerGroupOffsets("billing");
        }
    }

    /** False if only a restart, or a minute without a client, would end it. */
    private boolean clear(Trouble trouble, HighwaterTestCluster cluster) throws Exception {
        switch (trouble) {
            case DISK_FULL -> Files.delete(second().resolve("filler"));
            case DISK_STALLED -> cluster.broker(1).resumeDisk();
            case STATE_LIMIT -> limitState(cluster, "-1");
            case DIRECTORY_OFFLINE, STATE_TOPIC_MISSING -> {
                return false;
            }
        }
        return true;
    }

    private static void limitState(HighwaterTestCluster cluster, String bytes) throws Exception {
        var change = new AlterConfigOp(new ConfigEntry("highwater.state.max.bytes", bytes), AlterConfigOp.OpType.SET);
        Clients.admin(cluster)
                .incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.BROKER, ""), List.of(change)))
                .all()
                .get();
    }

    private String read(Place place, TestBroker broker) {
        return switch (place) {
            case LOG -> String.join("\n", log);
            case EVENTS -> texts(broker, "/api/events", "events", "text");
            case READYZ -> Http.get(broker, "/readyz?verbose").body();
            case DOCTOR_OF_NODE ->
                CommandRun.of(
                                "doctor",
                                "--set=log.dirs=" + directory.resolve("first"),
                                "--set=listeners=PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
                                "--set=highwater.http.port=" + broker.httpPort())
                        .out();
            case DOCTOR_OF_CLUSTER ->
                CommandRun.of("doctor", "--bootstrap-server", broker.address()).out();
            case WHY ->
                CommandRun.of("why", "--bootstrap-server", broker.address()).out();
            case LIVE_VIEW -> texts(broker, "/api/usage", "brokers", "trouble");
        };
    }

    private static String texts(TestBroker broker, String path, String list, String field) {
        return String.join(
                "\n",
                Http.objects(Http.json(broker, path), list).stream()
                        .map(each -> each.getString(field))
                        .toList());
    }

    private Path second() {
        return directory.resolve("second");
    }
}
