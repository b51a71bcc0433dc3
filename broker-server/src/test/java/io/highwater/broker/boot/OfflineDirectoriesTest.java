package io.highwater.broker.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.storage.dir.FileTree;
import io.highwater.storage.dir.KnownDirectories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;

/** A node has run with the directories first and second, and the second is gone. */
class OfflineDirectoriesTest {
    private final Map<String, String> settings = new HashMap<>();
    private Path first;
    private Path second;

    @BeforeEach
    void runAndLoseOne(@TempDir Path root) throws IOException {
        first = root.resolve("first");
        second = root.resolve("second");
        settings.put("log.dirs", first + "," + second);
        Broker.format(config());
        look(false).remember();
        FileTree.delete(second);
    }

    @Test
    void itStaysOfflineAtEachStart() throws IOException {
        look(false).remember();

        assertThat(second).doesNotExist();
        assertThat(look(false).causes().get(second)).contains("is missing");
    }

    @Test
    void anEmptyOneIsNewUnlessTheNodeNeverFormatsByItself() throws IOException {
        Files.createDirectories(second.resolve("lost+found"));
        assertThat(look(false).causes()).isEmpty();

        settings.put("controller.quorum.voters", "1@127.0.0.1:9093,2@127.0.0.1:9193");
        assertThat(look(false).causes().get(second)).contains("is empty", "highwater format");
        assertThat(look(true).causes()).isEmpty();
    }

    @Test
    void oneThatHasLeftLogDirsIsNewWhenItReturns() throws IOException {
        String both = settings.put("log.dirs", first.toString());
        look(false).remember();
        settings.put("log.dirs", both);

        assertThat(look(false).causes()).isEmpty();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aDiskThatIsMountedOverTheOldPlaceIsNewAfterAFormat(@TempDir(factory = InMemory.class) Path disk)
            throws IOException {
        Files.writeString(first.resolve(KnownDirectories.FILE_NAME), disk + "=/");
        settings.put("log.dirs", first + "," + disk);

        assertThat(look(false).causes().get(disk)).contains("is on another disk", "--ignore-formatted");
        assertThat(look(true).causes()).isEmpty();
    }

    private static final class InMemory implements TempDirFactory {
        @Override
        public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext extension)
                throws IOException {
            return Files.createTempDirectory(Path.of("/dev/shm"), "highwater");
        }
    }

    @Test
    void aCorruptListStopsNoStart() throws IOException {
        Files.write(first.resolve(KnownDirectories.FILE_NAME), new byte[] {-1, 0, -1});

        assertThat(look(false).usable().logDirectories()).containsExactly(first, second);
    }

    @Test
    void neitherThatOfTheMetadataNorTheLastIsLeftOut() throws IOException {
        Files.createFile(second);
        assertThat(look(false).causes()).containsOnlyKeys(second);

        settings.put("metadata.log.dir", second.toString());
        assertThat(look(false).causes()).isEmpty();

        settings.put("metadata.log.dir", first.toString());
        settings.put("log.dirs", second + "," + second.resolve("inside"));
        assertThatThrownBy(() -> look(false)).hasMessageContaining("no log directory is left");
    }

    @Test
    void allThatAreMissingBesideTheMetadataAreNewOnlyAfterTheOperatorHasCreatedThem() throws IOException {
        Path disks = first.resolveSibling("disks");
        settings.put("metadata.log.dir", first.toString());
        settings.put("log.dirs", disks.resolve("a") + "," + disks.resolve("b"));
        Broker.format(config());
        look(false).remember();
        FileTree.delete(disks);

        assertThatThrownBy(() -> look(false)).hasMessageContainingAll("a is missing", "b is missing");
        assertThat(disks).doesNotExist();

        Files.createDirectories(disks.resolve("a"));
        assertThat(look(false).usable().logDirectories()).containsExactly(disks.resolve("a"));
    }

    @Test
    void theDataOfABrokerWithZooKeeperStopTheStartAndStayUntouched() throws IOException {
        Files.writeString(Files.createDirectory(second).resolve("meta.properties"), "version=0\nbroker.id=1\n");

        assertThatThrownBy(() -> Broker.format(config())).hasMessageContaining("data of a broker with ZooKeeper");
        assertThat(second.toFile().list()).containsExactly("meta.properties");
    }

    private OfflineDirectories look(boolean formats) throws IOException {
        return OfflineDirectories.of(Node.settings(config()), formats);
    }

    private BrokerConfig config() throws IOException {
        return BrokerConfig.load(null, settings);
    }
}
