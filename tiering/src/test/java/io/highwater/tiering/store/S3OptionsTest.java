package io.highwater.tiering.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class S3OptionsTest {
    /** An earlier release started with these, and ignored them. */
    @ParameterizedTest
    @CsvSource({
        "storage.s3.storage.class, standard_ia",
        "storage.s3.storage.class, GLACIER",
        "storage.s3.path.style.access.enabled, yes",
        "storage.aws.secret.session.token, without-a-key"
    })
    void aValueThatCannotBeUsedLeavesTheDefault(String name, String value) {
        assertThat(S3Options.of(Map.of(name, value))).isEqualTo(S3Options.of(Map.of()));
    }
}
