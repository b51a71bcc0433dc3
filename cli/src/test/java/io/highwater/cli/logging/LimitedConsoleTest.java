package io.highwater.cli.logging;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import io.highwater.broker.coordinator.share.SharePartition;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LimitedConsoleTest {
    private final LoggerContext context = new LoggerContext();
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private long nowNanos;

    @BeforeEach
    void start() {
        context.setMDCAdapter(new LogbackMDCAdapter());
        LogEscaping.install(context);
        PatternLayoutEncoder encoder = new PatternLayoutEncoder();
        encoder.setContext(context);
        encoder.setPattern("%msg%n%ex");
        encoder.start();
        LimitedConsole console = new LimitedConsole(() -> nowNanos);
        console.setContext(context);
        console.setEncoder(encoder);
        console.start();
        console.setOutputStream(output);
        context.getLogger(Logger.ROOT_LOGGER_NAME).addAppender(console);
    }

    @Test
    void aFloodOfDenialsIsCountedInsteadOfWritten() {
        for (int i = 0; i < 10_000; i++) {
            context.getLogger(Logging.AUDIT).info("denied {}", "x".repeat(200));
        }
        int written = lines().size() - 1;
        nowNanos += TimeUnit.SECONDS.toNanos(10);
        context.getLogger(Logging.AUDIT).info("a later one");

        assertThat(output.size()).isLessThan(LimitedConsole.BYTES_PER_SECOND * LimitedConsole.BURST_SECONDS);
        assertThat(lines())
                .endsWith(
                        "this logger writes over 8 KiB/s, so its lines are left out for 10 s",
                        (10_000 - written) + " lines of this logger were left out",
                        "a later one");
    }

    @Test
    void soAreTheWarningsOfSharePartitions() {
        for (int i = 0; i < 10_000; i++) {
            context.getLogger(SharePartition.class).warn("x".repeat(200));
        }

        assertThat(output.size()).isLessThan(LimitedConsole.BYTES_PER_SECOND * LimitedConsole.BURST_SECONDS);
    }

    @Test
    void ourOwnLinesAndThoseThatAnOperatorHasSwitchedOnAreAllWritten() {
        for (int i = 0; i < 5_000; i++) {
            context.getLogger("io.highwater.broker.Any").warn("x".repeat(200));
            context.getLogger(Logging.AUDIT).debug("x".repeat(200));
            context.getLogger("org.apache.kafka.Any").info("x".repeat(200));
        }

        assertThat(lines()).hasSize(15_000);
    }

    @Test
    void aVeryLongLineKeepsItsBeginningAndItsEnd() {
        context.getLogger("any").info("denied {} by rule 7", "x".repeat(32_000));

        assertThat(lines().get(0))
                .startsWith("denied x")
                .contains("[24017 characters left out]")
                .endsWith("x by rule 7")
                .hasSizeLessThan(LogEscaping.MAX_LENGTH + 50);
    }

    @Test
    void theSecretsOfAUrlAreHiddenAlsoInAnException() {
        String url = "https://me:secret@host/v1?key=secret";

        context.getLogger("any").warn("cannot send to {}", url, new IllegalStateException(url));

        assertThat(lines().toString()).contains("@host/v1").doesNotContain("secret");
    }

    private List<String> lines() {
        return output.toString(StandardCharsets.UTF_8).lines().toList();
    }
}
