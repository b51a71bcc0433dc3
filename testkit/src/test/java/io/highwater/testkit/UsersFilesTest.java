package io.highwater.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@HighwaterCluster
class UsersFilesTest {
    @TempDir
    Path directory;

    @Test
    void marksAndLineEndsDoNotChangeAFile(HighwaterTestCluster cluster) throws IOException {
        cluster.createTopic("saved", 1);
        List<String> expected = new ArrayList<>();
        for (String mark : List.of("", "\ufeff")) {
            for (String end : List.of("\n", "\r\n")) {
                Path joined = file(mark + "a\tbüro" + end + mark + "b\t2" + end + mark, "UTF-8");

                assertThatThrownBy(() -> SettingTexts.read("file:" + joined))
                        .hasMessageContainingAll(joined.toString(), "line 1 ", "escape");
                assertThat(cluster.produce("saved", joined)).isEqualTo(2);
                expected.addAll(List.of("a=büro", "b=2"));
            }
        }
        assertThat(cluster.records("saved"))
                .map(each -> each.key() + "=" + each.value())
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"windows-1252", "UTF-16", "UTF-16LE", "UTF-32LE", "UTF-32BE"})
    void recordsInAnotherEncodingAreRefused(String encoding, HighwaterTestCluster cluster) throws IOException {
        Path records = file("büro\n", encoding);

        assertThatThrownBy(() -> cluster.produce("orders", records))
                .hasMessageContainingAll(records.toString(), "line 1:", "save it as UTF-8");
    }

    private Path file(String text, String encoding) throws IOException {
        return Files.write(directory.resolve("file"), text.getBytes(Charset.forName(encoding)));
    }
}
