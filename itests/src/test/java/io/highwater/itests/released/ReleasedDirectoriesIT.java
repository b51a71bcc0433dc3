package io.highwater.itests.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.NodeProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The list of log directories that a release has written still counts. */
@Tag("long")
class ReleasedDirectoriesIT {
    @ParameterizedTest
    @MethodSource("io.highwater.itests.released.Release#withSeveralDirectories")
    void aMissingDirectoryIsNotTakenForANewOneAndOpensWhenItIsBack(Release release, @TempDir Path directory)
            throws Exception {
        try (BuildCluster cluster = new BuildCluster(Build.current(), directory)) {
            NodeProcess node = cluster.node(1);
            SeveralDirectories.unpack(release, node);
            Path second = SeveralDirectories.second(node);
            Path away = Files.move(second, directory.resolve("away"));

            cluster.startFirstAsProcess(SeveralDirectories.SETTINGS).stop();
            assertThat(second).doesNotExist();

            Files.move(away, second);
            cluster.startFirstAsProcess(SeveralDirectories.SETTINGS);
            assertThat(Clients.readValues(node.address(), SeveralDirectories.TOPIC))
                    .containsExactlyInAnyOrderElementsOf(SeveralDirectories.VALUES);
        }
    }
}
