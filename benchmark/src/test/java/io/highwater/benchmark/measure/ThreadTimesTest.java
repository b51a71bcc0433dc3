package io.highwater.benchmark.measure;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ThreadTimesTest {
    @Test
    void compilersAreCountedApartWhileThreadsComeAndGo(@TempDir Path proc) throws IOException {
        thread(proc, 1, "GC Thread#0", 10);
        thread(proc, 2, "C1 CompilerThre", 20);
        Path ending = thread(proc, 3, "C2 CompilerThre", 30);
        ThreadTimes before = ThreadTimes.of(proc, List.of(7L));
        thread(proc, 1, "GC Thread#0", 11);
        thread(proc, 2, "C1 CompilerThre", 22);
        Utils.delete(ending.toFile());
        thread(proc, 4, "worker", 4);

        ThreadTimes after = ThreadTimes.of(proc, List.of(7L));

        assertThat(after.workSecondsSince(before)).isEqualTo(5);
        assertThat(after.jitSecondsSince(before)).isEqualTo(2);
    }

    private static Path thread(Path proc, int id, String name, int seconds) throws IOException {
        Path thread = Files.createDirectories(proc.resolve("7/task/" + id));
        Files.writeString(thread.resolve("comm"), name + "\n");
        Files.writeString(thread.resolve("schedstat"), seconds + "000000000 55 6\n");
        return thread;
    }
}
