package io.highwater.broker.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs bash")
class LicencesTest {
    @TempDir
    Path directory;

    @Test
    void theNoticesOfALibraryAreUnpacked() throws Exception {
        Path jar = Path.of(KafkaProducer.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        Files.createSymbolicLink(directory.resolve("kafka-clients-1.jar"), jar);

        collect().endsWith(0);

        assertThat(directory.resolve("doc/LICENSE")).hasSameTextualContentAs(Script.ROOT.resolve("LICENSE"));
        assertThat(directory.resolve("doc/copyright")).content().contains("kafka-clients-1.jar");
        assertThat(directory.resolve("doc/kafka-clients-1")).isDirectoryRecursivelyContaining("glob:**NOTICE");
    }

    @Test
    void anUnknownLibraryStopsTheBuild() throws Exception {
        Files.createFile(directory.resolve("novel-1.jar"));

        assertThat(collect().endsWith(1)).contains("the licence of novel-1.jar is not known");
    }

    private Script collect() throws IOException {
        return Script.start(directory, List.of(), Script.ROOT.resolve("packaging/licences"), ".", "doc");
    }
}
