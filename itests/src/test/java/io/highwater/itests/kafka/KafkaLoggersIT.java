package io.highwater.itests.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.highwater.itests.rig.Clients;
import io.highwater.testkit.HighwaterTestCluster;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

/** The levels of loggers are those of the whole JVM. */
@Isolated
@Tag("long")
@Tag("portable")
class KafkaLoggersIT {
    private final Queue<String> lines = new ConcurrentLinkedQueue<>();

    @Test
    void kafkasLoggersOfRequestsAndStateChangesCanBeSwitchedOn() throws Exception {
        AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                lines.add(event.getLoggerName() + " " + event.getFormattedMessage());
            }
        };
        appender.start();
        Logger root = logger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        root.addAppender(appender);
        try (HighwaterTestCluster cluster = HighwaterTestCluster.builder().start()) {
            Clients.admin(cluster)
                    .incrementalAlterConfigs(Map.of(
                            new ConfigResource(ConfigResource.Type.BROKER_LOGGER, "1"),
                            List.of(set("kafka.request.logger", "DEBUG"), set("state.change.logger", "INFO"))))
                    .all()
                    .get();

            cluster.createTopic("logged", 1);

            await().untilAsserted(() -> assertThat(lines)
                    .anyMatch(line -> line.startsWith("state.change.logger [logged-0] Leading in epoch 0"))
                    .anyMatch(line ->
                            line.matches("kafka.request.logger Completed CreateTopics v\\d+ .*User:ANONYMOUS.* ms")));
        } finally {
            root.detachAppender(appender);
            logger("kafka.request.logger").setLevel(null);
            logger("state.change.logger").setLevel(null);
        }
    }

    private static AlterConfigOp set(String logger, String level) {
        return new AlterConfigOp(new ConfigEntry(logger, level), AlterConfigOp.OpType.SET);
    }

    private static Logger logger(String name) {
        return (Logger) LoggerFactory.getLogger(name);
    }
}
