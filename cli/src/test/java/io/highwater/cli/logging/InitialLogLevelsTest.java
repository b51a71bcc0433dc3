package io.highwater.cli.logging;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import java.util.List;
import org.junit.jupiter.api.Test;

class InitialLogLevelsTest {
    private final LoggerContext context = new LoggerContext();

    @Test
    void takesTheNamesAndLevelsOfKafka() {
        List<String> problems = InitialLogLevels.apply(context, "fatal", "kafka=warn, kafka.authorizer.logger=DEBUG,");

        assertThat(problems).isEmpty();
        assertThat(context.getLogger("io.netty").getEffectiveLevel()).isEqualTo(Level.ERROR);
        assertThat(context.getLogger("io.highwater.Summary").getEffectiveLevel())
                .isEqualTo(Level.WARN);
        assertThat(context.getLogger("kafka.authorizer.logger").getLevel()).isEqualTo(Level.DEBUG);
    }

    @Test
    void takesKafkasLoggersOfRequestsAndStateChanges() {
        List<String> problems =
                InitialLogLevels.apply(context, "INFO", "kafka.request.logger=DEBUG,state.change.logger=TRACE");

        assertThat(problems).isEmpty();
        assertThat(context.getLogger("kafka.request.logger").getLevel()).isEqualTo(Level.DEBUG);
        assertThat(context.getLogger("state.change.logger").getLevel()).isEqualTo(Level.TRACE);
    }

    @Test
    void namesWhatHasNoEffect() {
        List<String> problems = InitialLogLevels.apply(context, "LOUD", "kafka.controller=INFO,DEBUG,io.netty=3");

        assertThat(problems)
                .hasSize(4)
                .asString()
                .contains("'LOUD'", "'kafka.controller=INFO'", "'DEBUG'", "'io.netty=3'");
    }
}
