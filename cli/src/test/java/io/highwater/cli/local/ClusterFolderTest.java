package io.highwater.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.config.SettingsFile;
import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterFolderTest {
    @TempDir
    Path directory;

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs symbolic links")
    void allPathsToAClusterAreEquivalent() throws IOException {
        Path folder = Files.createDirectory(directory.toRealPath().resolve("demo"));
        Path link = Files.createSymbolicLink(directory.resolve("link"), folder);

        assertThat(ClusterFolder.read(link).path()).isEqualTo(folder);
        assertThat(ClusterFolder.read(folder.resolve(".")).path()).isEqualTo(folder);
    }

    @Test
    void theSettingsOfANodeUseRelativePaths() throws IOException {
        ClusterFolder folder = ClusterFolder.create(directory.resolve("a,b\\c"), 3, 9092, "secure=no");

        NodeSettingsFile.writeIfMissing(folder, 2, List.of("a=b"));

        assertThat(Files.readString(folder.node(2).resolve("server.properties")))
                .contains("\nlog.dirs=data\n", "\nmin.insync.replicas=2\n", "\nhighwater.http.port=9104\n")
                .endsWith("\na=b\n")
                .doesNotContain("a,b");
    }

    @Test
    void aSettingOfTheCommandLineKeepsItsAccents() throws IOException {
        ClusterFolder folder = ClusterFolder.create(directory.resolve("a"), 1, 9092, "secure=no");

        NodeSettingsFile.writeIfMissing(folder, 1, List.of("log.dirs=/my projécts/注文=1"));

        assertThat(SettingsFile.read(folder.node(1).resolve("server.properties"), Map.of()))
                .containsEntry("log.dirs", "/my projécts/注文=1");
    }

    @ParameterizedTest
    @CsvSource({"demo-pid, 1, 1", "cluster, lesson=yes, 1", "cluster, nodes=3, 0"})
    void onlyTheNodesOfADemoOrLessonRunWithoutTheOptimizingCompiler(String file, String text, int added)
            throws IOException {
        String option = "-XX:TieredStopAtLevel=1";
        int inherited =
                Collections.frequency(ManagementFactory.getRuntimeMXBean().getInputArguments(), option);
        Files.writeString(directory.resolve(file), text);

        assertThat(JvmCommand.ofNodes(ClusterFolder.read(directory)))
                .filteredOn(option::equals)
                .hasSize(inherited + added);
    }

    @Test
    @Tag("long")
    @Tag("portable")
    void usersOfASecureClusterHaveACertificateOfItsAuthority() throws Exception {
        ClusterFolder folder = ClusterFolder.create(directory.resolve("a b\\c"), 1, 9092, "secure=yes");

        new ClusterAuthority(folder).prepare();
        NodeSettingsFile.writeIfMissing(folder, 1, List.of());

        Properties client =
                Utils.loadProps(folder.security().resolve("admin.properties").toString());
        KeyStore store = KeyStore.getInstance(
                new File(client.getProperty("ssl.keystore.location")),
                client.getProperty("ssl.keystore.password").toCharArray());
        assertThat(store.getCertificateChain("admin")).hasSize(2);
        assertThat(client).containsEntry("bootstrap.servers", "127.0.0.1:9092");
        assertThat(Files.readString(folder.node(1).resolve("server.properties")))
                .contains(
                        "\nlisteners=SSL://127.0.0.1:9092,CONTROLLER://127.0.0.1:9093\n",
                        "\nssl.client.auth=required\n",
                        "metrics.token.file=../security/metrics-token\n");
        assertThat(folder.security().resolve("metrics-token")).isNotEmptyFile();
        assertThat(folder.security().resolve("prometheus.yml")).content().contains("['127.0.0.1:9094']");
    }
}
