package io.highwater.broker.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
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
    @ValueSource(strings = {"ISO-8859-1", "windows-1252", "UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
    void aFileMeansWhatItsAuthorSeesOrIsRefusedAtItsLine(Charset charset) throws IOException {
        for (String mark : charset.name().startsWith("UTF") ? List.of("", "\ufeff") : List.of("")) {
            for (String end : List.of("\n", "\r\n", "\r")) {
                for (String rack : List.of("a", "Zürich", "ä§1", "€", "Å", "注文", "😀")) {
                    if (!charset.newEncoder().canEncode(rack)) {
                        continue;
                    }
                    String text = mark + "node.id=1\n" + mark + "# Größe\nbroker.rack=\\\n  " + rack + "\n";
                    Files.writeString(file(), text.replace("\n", end), charset);

                    if (charset.name().matches("UTF-(16|32).*")) {
                        assertThatThrownBy(this::read).hasMessageContainingAll("line 1 ", "UTF-16", "save");
                    } else if (Arrays.equals(rack.getBytes(charset), rack.getBytes(ISO_8859_1))) {
                        assertThat(read()).isEqualTo(Map.of("node.id", "1", "broker.rack", rack));
                    } else {
                        assertThatThrownBy(this::read).hasMessageContainingAll("line 4 ", "Latin-1", "broker.rack=");
                    }
                }
            }
        }
    }

    /** As the {@code >>} of Windows PowerShell appends it. */
    @Test
    void utf16BehindPlainLinesIsRefused() throws IOException {
        append("node.id=1\r\n", UTF_8);
        append("# a\r\nlog.dirs=/a\r\n", StandardCharsets.UTF_16LE);

        assertThatThrownBy(this::read).hasMessageContainingAll("line 2 ", "UTF-16");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"log.dirs", "log.dir", "metadata.log.dir", "ssl.keystore.location", "super.users", "a.store"})
    void aRefusalGivesALineForEachMeaning(String name) throws IOException {
        append(name + "=file:/café\n", UTF_8);
        String ofAuthor = name + "=file:/caf\\u00e9";
        String ofKafka = name + "=file:/caf\\u00c3\\u00a9";

        assertThatThrownBy(this::read).hasMessageContainingAll(ofAuthor, ofKafka);
        assertThat(SettingsFile.read(file(), Map.of(name, "é"))).containsEntry(name, "é");
        Files.writeString(file(), ofAuthor);
        assertThat(read()).containsEntry(name, "file:/café");
        Files.writeString(file(), ofKafka + "\n# é");
        assertThat(read()).containsEntry(name, "file:/cafÃ©");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ssl.key.password=", "sasl.jaas.config=", "a.store=s3://a:", "of.a.plugin=", ""})
    void aRefusalShowsNoSecret(String start) throws IOException {
        append(start + "tide€\n", UTF_8);

        assertThatThrownBy(this::read).hasMessageContaining("line 1 ").message().doesNotContain("tide", "20ac", "0082");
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
