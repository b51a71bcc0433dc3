package io.highwater.broker.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class DefaultsTest {
    @Test
    void aNodeThatNamesItsVotersDoesNotCallTheDefaultController() {
        Map<String, String> settings =
                Defaults.singleNode(Map.of("process.roles", "broker", Quorum.VOTERS, "9@127.0.0.1:26193"));

        assertThat(settings).doesNotContainKey(Quorum.BOOTSTRAP_SERVERS);
    }
}
