package io.highwater.broker.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.config.BrokerConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UpgradeNotesTest {
    private final Map<String, String> settings = new HashMap<>(Map.of(
            "process.roles", "broker,controller",
            "node.id", "1",
            "controller.listener.names", "CONTROLLER",
            "controller.quorum.voters", "1@localhost:9093",
            "listeners", "OUTER://:9092,INNER://localhost:9094,CONTROLLER://:9093",
            "listener.security.protocol.map", "OUTER:PLAINTEXT,INNER:PLAINTEXT,CONTROLLER:SASL_SSL",
            "inter.broker.listener.name", "INNER",
            "sasl.mechanism.inter.broker.protocol", "GSSAPI"));

    @ParameterizedTest
    @CsvSource({
        "PLAINTEXT, required, false",
        "SSL, none, false",
        "SSL, requested, false",
        "SSL, required, true",
        "SASL_PLAINTEXT, none, true",
        "SASL_SSL, required, true"
    })
    void namesTheLoginForHttp(String protocol, String clientAuth, boolean needsLogin) {
        settings.put("listener.security.protocol.map", "OUTER:" + protocol + ",INNER:PLAINTEXT,CONTROLLER:SASL_SSL");
        for (String prefix : List.of("", "listener.name.outer.")) {
            settings.put("ssl.client.auth", "none");
            settings.put(prefix + "ssl.client.auth", clientAuth);

            assertThat(notes().toString().contains("HTTP needs a login")).isEqualTo(needsLogin);
        }
    }

    @Test
    void namesTheCheckOfHostNamesForANodeWithData(@TempDir Path data) throws IOException {
        settings.put("log.dirs", data.toString());
        assertThat(notes()).isEmpty();

        Files.createFile(data.resolve("meta.properties"));

        assertThat(notes()).singleElement().asString().contains("highwater.http.allowed.hosts");
    }

    private List<String> notes() {
        return UpgradeNotes.of(BrokerConfig.of(settings));
    }
}
