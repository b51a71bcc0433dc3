package io.highwater.broker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SettingsFileTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({
        "ISO-8859-1,false",
        "windows-1252,false",
        "UTF-8,false",
        "UTF-8,true",
        "UTF-16LE,true",
        "UTF-16BE,true",
        "UTF-16LE,false",
        "UTF-16BE,false"
    })
    void eachEncodingGivesTheSameSettings(Charset charset, boolean hasMark) throws IOException {
        append((hasMark ? "\ufeff" : "") + "node.id=1\r\n# Größe\r\nbroker.rack=Zürich\r\n", charset);

        assertThat(read()).isEqualTo(Map.of("node.id", "1", "broker.rack", "Zürich"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"log.dirs=/a\n", "log.dirs=/ab\n"})
    void aPlainLineBehindUtf16IsRefused(String line) throws IOException {
        append("\ufeffnode.id=1\n", StandardCharsets.UTF_16LE);
        append(line, StandardCharsets.UTF_8);

        assertThatThrownBy(this::read).hasMessageContaining("UTF-16");
    }

    @ParameterizedTest
    @CsvSource({"log.dirs,café", "log.dirs,cafÃ©", "log.dir,cafÃ©", "metadata.log.dir,cafÃ©"})
    void theReadingThatFindsDataHoldsForAllSettings(String setting, String name) throws IOException {
        String data = data(name);
        append(setting + "=" + directory + "/café\nssl.key.password=café\n", StandardCharsets.UTF_8);

        assertThat(read()).isEqualTo(Map.of(setting, data, "ssl.key.password", name));
    }

    @Test
    void aCommentInAnotherEncodingHidesNoData() throws IOException {
        String data = data("café");
        append("log.dirs=" + data + "\n", StandardCharsets.UTF_8);
        append("# Größe\n", StandardCharsets.ISO_8859_1);

        assertThat(read()).containsEntry("log.dirs", data);
    }

    @Test
    void dataUnderBothReadingsAreRefused() throws IOException {
        String ofKafka = data("cafÃ©");
        append("log.dirs=" + data("café"), StandardCharsets.UTF_8);

        assertThatThrownBy(() -> BrokerConfig.load(file(), Map.of()))
                .hasMessageContainingAll(ofKafka, "café", "Both hold data");
    }

    @ParameterizedTest
    @CsvSource({"log.cleanup.policy,compact", "log.dirs,/data", "controller.listener.names,CONTROLLER"})
    void aRepeatedEntryOfAListCountsOnce(String name, String entry) throws IOException {
        assertThat(BrokerConfig.load(null, Map.of(name, entry + ", " + entry)).getList(name))
                .containsExactly(entry);
    }

    @Test
    void anIpv6AddressNeedsNoBrackets() throws IOException {
        BrokerConfig config = BrokerConfig.load(null, Map.of("listeners", "PLAINTEXT://::1:9092"));

        assertThat(config.listeners().get(0).host()).isEqualTo("::1");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "log.dirs|/data,",
                "log.dirs|,/data",
                "advertised.listeners|PLAINTEXT:// host:9092",
                "node.id|\"1\""
            })
    void aSlipIsRefusedByTheNameOfItsSetting(String name, String value) {
        assertThatThrownBy(() -> BrokerConfig.load(null, Map.of(name, value))).hasMessageStartingWith(name);
    }

    private String data(String name) throws IOException {
        assumeTrue("UTF-8".equals(System.getProperty("sun.jnu.encoding")), "file names are ASCII in this locale");
        Path data = Files.createDirectory(directory.resolve(name));
        Files.createFile(data.resolve("meta.properties"));
        return data.toString();
    }

    private Path file() {
        return directory.resolve("server.properties");
    }

    private void append(String text, Charset charset) throws IOException {
        Files.writeString(file(), text, charset, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    private Map<String, String> read() throws IOException {
        return SettingsFile.read(file(), Map.of());
    }
}
