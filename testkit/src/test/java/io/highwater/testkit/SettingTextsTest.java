package io.highwater.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SettingTextsTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "num.partitions=3",
                " num.partitions = 3",
                "num.partitions: 3",
                "num.partitions:3",
                "num.partitions 3",
                "broker.rack=",
                "",
                "# a comment",
                "num.partitions=3\nlisteners: PLAINTEXT://localhost:0\r\n! a comment\nport=0\n",
                "a.path=C:\\\\temp\nlistener.name.EXTERNAL.ssl.client.auth=none",
                "listeners=PLAINTEXT\\://localhost\\:0",
                "super.users=User:a;\\\n    User:b",
                "sasl.jaas.config: Module required user=\"a\";"
            })
    void readsWhatSpringReads(String text) throws IOException {
        Properties ofSpring = new Properties();
        ofSpring.load(new StringReader(text));

        assertThat(Map.<Object, Object>copyOf(SettingTexts.parse(text))).isEqualTo(ofSpring);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "C:\\temp\\users",
                "RULE:^CN=(\\w+)\\.shop$/$1/",
                "-----BEGIN CERTIFICATE-----\nMIIB+a==\n-----END CERTIFICATE-----",
                "org.example.LoginModule required\n  username=\"a\"\n  password=\"b\";",
                "PLAINTEXT://:1,\nSSL://:2"
            })
    void keepsASingleValueWhole(String value) {
        assertThat(SettingTexts.parse("a.setting=" + value)).isEqualTo(Map.of("a.setting", value));
    }

    @ParameterizedTest
    @ValueSource(strings = {"num.partitions", "=3"})
    void refusesHalfASetting(String text) {
        assertThatThrownBy(() -> SettingTexts.parse(text)).hasMessageContaining("name=value");
    }

    @Test
    void readsAFileAndNamesAMissingOne(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("my broker.properties"), "num.partitions 3");

        assertThat(SettingTexts.read("file:" + file)).isEqualTo(Map.of("num.partitions", "3"));
        assertThat(SettingTexts.read("classpath:/junit-platform.properties")).isNotEmpty();
        assertThatThrownBy(() -> SettingTexts.read("missing.properties")).hasMessageContaining("missing.properties");
    }
}
