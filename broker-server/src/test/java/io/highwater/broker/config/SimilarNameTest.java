package io.highwater.broker.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.api.Test;

class SimilarNameTest {
    @Test
    void aQuarterOfTheLettersMayDiffer() {
        assertThat(nearest("log.retention.hours12")).contains("log.retention.hours");
        assertThat(nearest("XXXXretention.hours")).contains("log.retention.hours");
        assertThat(nearest("retention.hours")).contains("log.retention.hours");
        assertThat(nearest("etention.hours")).isEmpty();
    }

    /** That would take hours. */
    @Test
    void aVeryLongNameIsNotComparedLetterByLetter() {
        assertThat(nearest("x".repeat(64 << 20))).isEmpty();
    }

    private static Optional<String> nearest(String name) {
        return SimilarName.among(SettingTable.BROKER.all().stream().map(Setting::name), name);
    }
}
