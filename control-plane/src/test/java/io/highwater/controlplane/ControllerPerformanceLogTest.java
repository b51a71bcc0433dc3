package io.highwater.controlplane;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

@Tag("long")
@Tag("portable")
class ControllerPerformanceLogTest {
    @TempDir
    Path directory;

    @Test
    void theSettingsDecideWhichEventsAreLogged() {
        List<String> lines = new CopyOnWriteArrayList<>();
        AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                lines.add(event.getFormattedMessage());
            }
        };
        appender.start();
        var log = (ch.qos.logback.classic.Logger)
                LoggerFactory.getLogger("org.apache.kafka.controller.EventPerformanceMonitor");
        log.setLevel(Level.INFO);
        log.addAppender(appender);
        Map<String, String> settings = Map.of(
                "controller.performance.always.log.threshold.ms",
                "0",
                "controller.performance.sample.period.ms",
                "100");

        try (TestNode node = TestNode.combined(1, directory, new SocketListener(0), null, settings)) {
            node.start().unfenced();

            Awaitility.await()
                    .untilAsserted(() -> assertThat(lines)
                            .anyMatch(line -> line.contains("slow controller event"))
                            .anyMatch(line -> line.contains("last 100 ms")));
        } finally {
            log.detachAppender(appender);
            log.setLevel(null);
        }
    }
}
