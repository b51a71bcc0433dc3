package io.highwater.tiering.store;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.apache.kafka.common.config.ConfigException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class S3OptionsTest {
    @ParameterizedTest
    @CsvSource({
        "storage.s3.storage.class, standard_ia",
        "storage.s3.storage.class, GLACIER",
        "storage.s3.path.style.access.enabled, yes",
        "storage.aws.secret.session.token, without-a-key"
    })
    void aValueThatCannotBeUsedIsRefusedWithItsSetting(String name, String value) {
        assertThatThrownBy(() -> S3Options.of(Map.of(name, value)))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("rsm.config." + name)
                .hasMessageNotContaining("without-a-key");
    }
}
