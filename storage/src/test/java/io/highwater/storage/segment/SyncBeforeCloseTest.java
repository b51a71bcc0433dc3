package io.highwater.storage.segment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.SyncFailedException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Only the channel that has written reports a failure, as on Linux once the inode of a closed file is evicted. */
class SyncBeforeCloseTest {
    private final OpenSegments open = new OpenSegments(2);

    @TempDir
    Path root;

    private final List<Written> all = new ArrayList<>();

    private record Written(SegmentHandles handles, LogFile file, FullDisk disk) {}

    @AfterEach
    void closeFiles() {
        all.forEach(each -> each.handles.end());
    }

    @ParameterizedTest
    @ValueSource(strings = {"idle", "unused", "evicted"})
    void aFailureIsNotForgottenWhileTheSegmentIsClosed(String reason) throws IOException {
        Written failing = write("disk/failing-0");
        failing.disk.onForce = () -> {
            throw new IOException("Input/output error");
        };

        for (int round = 0; round < 2; round++) {
            switch (reason) {
                case "idle" -> open.closeIdle();
                case "unused" -> open.closeUnused();
                default -> write("disk/other-" + round).handles.pin();
            }
        }

        assertThat(failing.handles.isOpen()).isFalse();
        assertThatThrownBy(() -> failing.handles.run(failing.file::force))
                .isInstanceOf(SyncFailedException.class)
                .hasMessageContaining("Input/output error");
    }

    @Test
    void aSyncedSegmentIsEvictedFirst() throws IOException {
        Written unsynced = write("disk/a-0");
        Written synced = write("disk/b-0");
        synced.handles.run(synced.file::force);

        write("disk/c-0");

        assertThat(unsynced.handles.isOpen()).isTrue();
        assertThat(synced.handles.isOpen()).isFalse();
    }

    @Test
    void noSegmentWaitsForASyncOnAnotherDisk() throws IOException {
        Written first = write("hung/a-0");
        Written second = write("hung/b-0");

        write("disk/c-0");
        write("disk/d-0");

        assertThat(first.file.isUnsynced()).isTrue();
        assertThat(second.file.isUnsynced()).isTrue();
        assertThat(open.count()).isEqualTo(3);
    }

    private Written write(String partition) throws IOException {
        Path directory = Files.createDirectories(root.resolve(partition));
        Path path = SegmentFiles.file(directory, 0, SegmentFiles.LOG);
        FullDisk disk = new FullDisk(FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE), 100);
        LogFile file = LogFile.over(() -> path, disk, 100);
        SegmentHandles handles =
                new SegmentHandles(file, SegmentIndexes.at(directory, 0, "", false, file.arena()), open);
        handles.run(() -> file.append(ByteBuffer.allocate(1)));
        Written written = new Written(handles, file, disk);
        all.add(written);
        return written;
    }
}
