package io.highwater.broker.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.net.LogLines;
import java.net.InetAddress;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class RefusedClientLogTest {
    private final InetAddress address = InetAddress.getLoopbackAddress();
    private final LogLines lines = new LogLines(RefusedClientLog.class.getName());
    private final RefusedClientLog log = new RefusedClientLog("closed connection");

    @AfterEach
    void close() {
        lines.close();
    }

    @Test
    void aClientCannotFillTheLogWithNewReasons() {
        for (int i = 0; i < 1_000; i++) {
            log.add(address, "client", "Unsupported SASL mechanism M" + i);
        }

        assertThat(lines.lines()).hasSizeLessThanOrEqualTo(10);
    }

    @Test
    void norWithErrorsOfTheNode() {
        for (int i = 0; i < 1_000; i++) {
            log.addError(address, "client", "no memory for " + i + " bytes", new IllegalStateException());
        }

        assertThat(lines.lines()).isNotEmpty().hasSizeLessThanOrEqualTo(10);
    }

    @Test
    void longReasonsAreCut() {
        log.add(address, "client", "Unsupported SASL mechanism " + "X".repeat(30_000));

        assertThat(lines.lines())
                .singleElement()
                .asString()
                .hasSizeLessThan(400)
                .endsWith("...");
    }
}
