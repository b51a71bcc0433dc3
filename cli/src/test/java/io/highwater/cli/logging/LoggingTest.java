package io.highwater.cli.logging;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.joran.spi.JoranException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class LoggingTest {
    @Test
    void normalMessagesOfLibrariesAreHidden() {
        String printed = printed(context -> {
            Logger controller = context.getLogger("org.apache.kafka.controller.QuorumController");
            controller.warn(
                    "Performing controller activation. The metadata log appears to be empty. Appending 6 records");
            controller.warn("[QuorumController id=1] Performing controller activation. ");
            context.getLogger("org.apache.kafka.coordinator.group.GroupCoordinatorService")
                    .error("Error deleting share group {} due to error {}", "orders", "NOT_COORDINATOR");
            controller.warn("Performing controller activation. Aborting something");
        });

        assertThat(printed).contains("Aborting something").hasLineCount(1);
    }

    @Test
    void deniedRequestsAreShownAndAllowedOnesAreNot() {
        String printed = printed(context -> {
            Logger audit = context.getLogger("kafka.authorizer.logger");
            audit.info("Principal = User:alice is Denied");
            audit.debug("Principal = User:admin is Allowed");
        });

        assertThat(printed).contains("User:alice is Denied").hasLineCount(1);
    }

    @Test
    void textOfAClientCannotBeginALine() {
        String printed = printed(
                context -> context.getLogger("any").warn("id {} ended", "a\nb\rc\u001b[2Kd\u2028e\u0085f\u202e"));

        assertThat(printed)
                .contains("id a\\nb\\rc\\u001b[2Kd\\u2028e\\u0085f\\u202e")
                .hasLineCount(1);
    }

    @Test
    void norCanTheMessageOfAnException() {
        Exception failure = new IllegalStateException("a\nforged", new IllegalArgumentException("b\nforged"));
        failure.addSuppressed(new IllegalStateException("c\nforged"));

        String printed = printed(context -> context.getLogger("any").error("failed", failure));

        assertThat(printed)
                .contains("a\\nforged", "b\\nforged", "c\\nforged", "\n\tat io.highwater")
                .doesNotContain("\nforged");
    }

    @Test
    void thePatternOfAConfigurationFileEscapesToo() throws JoranException {
        LoggerContext context = new LoggerContext();
        System.setProperty("logback.configurationFile", "own.xml");
        try {
            Logging.useOwn();
            new Logging().configure(context);
        } finally {
            System.clearProperty("logback.configurationFile");
            System.clearProperty("highwater.logging");
        }
        JoranConfigurator file = new JoranConfigurator();
        file.setContext(context);
        file.doConfigure(new ByteArrayInputStream("""
            <configuration>
              <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
                <encoder><pattern>%m</pattern></encoder>
              </appender>
              <root><appender-ref ref="out"/></root>
            </configuration>""".getBytes(StandardCharsets.UTF_8)));
        var root = context.getLogger("ROOT");

        byte[] line = ((ConsoleAppender<ILoggingEvent>) root.getAppender("out"))
                .getEncoder()
                .encode(new LoggingEvent("", root, Level.WARN, "a\nb", null, null));

        assertThat(line).asString().isEqualTo("a\\nb");
    }

    private static String printed(Consumer<LoggerContext> logging) {
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        PrintStream out = System.out;
        System.setOut(new PrintStream(printed, true, StandardCharsets.UTF_8));
        System.setProperty("highwater.logging", "true");
        LoggerContext context = new LoggerContext();
        context.setMDCAdapter(new LogbackMDCAdapter());
        try {
            Logging configurator = new Logging();
            configurator.setContext(context);
            configurator.configure(context);
            logging.accept(context);
        } finally {
            context.stop();
            System.clearProperty("highwater.logging");
            System.setOut(out);
        }
        return printed.toString(StandardCharsets.UTF_8);
    }
}
