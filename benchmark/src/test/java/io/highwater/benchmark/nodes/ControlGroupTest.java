package io.highwater.benchmark.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Plain directories stand in for the kernel's, so this shows only what is written where. */
@EnabledOnOs(OS.LINUX)
class ControlGroupTest {
    @TempDir
    Path root;

    @Test
    void version1LimitsMemoryInsideOurGroupAndTheDiskAlsoForTheKernel() throws IOException {
        file("memory/memory.limit_in_bytes", "");
        file("memory/user/cgroup.procs", "");
        file("blkio/blkio.throttle.read_bps_device", "");
        file("blkio/user/cgroup.procs", "");
        ControlGroup group = new ControlGroup(root, file("memberships", "7:blkio:/user\n4:memory:/user\n0::/\n"));

        group.limitMemory(512);
        group.limitDisk("7:3", new DiskLimits(1, 2, 30));

        assertThat(ControlGroup.obstacle("root", root)).isEmpty();
        assertThat(directoryOf(group)).hasParentRaw(root.resolve("memory/user"));
        assertThat(directoryOf(group).resolve("memory.limit_in_bytes")).hasContent("536870912");
        for (String name : List.of("blkio", "blkio/user")) {
            assertThat(root.resolve(name + "/blkio.throttle.write_bps_device")).hasContent("7:3 2097152");
        }
    }

    @Test
    void version2HasAllLimitsInTheGroup() throws IOException {
        file("cgroup.subtree_control", "cpu io memory\n");
        ControlGroup group = new ControlGroup(root, file("memberships", "0::/user\n"));

        group.limitMemory(512);
        group.limitDisk("7:3", new DiskLimits(40, 0, 0));

        assertThat(ControlGroup.obstacle("root", root)).isEmpty();
        assertThat(directoryOf(group).resolve("memory.max")).hasContent("536870912");
        assertThat(directoryOf(group).resolve("io.max")).hasContent("7:3 rbps=41943040 wbps=max riops=max wiops=max");
    }

    @Test
    void whatIsMissingIsNamed() throws IOException {
        file("cgroup.subtree_control", "cpu memory\n");

        assertThat(ControlGroup.obstacle("user", root).orElseThrow()).contains("only root");
        assertThat(ControlGroup.obstacle("root", root).orElseThrow()).contains("memory and io");
    }

    private static Path directoryOf(ControlGroup group) {
        return Path.of(group.wrapper().get(3));
    }

    private Path file(String name, String text) throws IOException {
        Files.createDirectories(root.resolve(name).getParent());
        return Files.writeString(root.resolve(name), text);
    }
}
