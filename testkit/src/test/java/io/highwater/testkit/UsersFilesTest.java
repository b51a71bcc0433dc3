package io.highwater.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@HighwaterCluster
class UsersFilesTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void aFileMeansTheSameHoweverItWasSaved(String encoding, HighwaterTestCluster cluster) throws IOException {
        cluster.createTopic(encoding, 1);
        List<String> expected = new ArrayList<>();
        for (String mark : List.of("", "\ufeff")) {
            for (String end : List.of("\n", "\r\n")) {
                Path joined = file(mark + "a\tbüro" + end + mark + "b\t2" + end + mark, encoding);

                assertThat(SettingTexts.read("file:" + joined)).isEqualTo(Map.of("a", "büro", "b", "2"));
                assertThat(cluster.produce(encoding, joined)).isEqualTo(2);
                expected.addAll(List.of("a=büro", "b=2"));
            }
        }
        assertThat(cluster.records(encoding))
                .map(each -> each.key() + "=" + each.value())
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"windows-1252", "UTF-32LE", "UTF-32BE"})
    void recordsInAnotherEncodingAreRefused(String encoding, HighwaterTestCluster cluster) throws IOException {
        Path records = file("büro\n", encoding);

        assertThatThrownBy(() -> cluster.produce("orders", records)).hasMessageContaining("save it as UTF-8");
    }

    private Path file(String text, String encoding) throws IOException {
        return Files.write(directory.resolve("file"), text.getBytes(Charset.forName(encoding)));
    }
}
