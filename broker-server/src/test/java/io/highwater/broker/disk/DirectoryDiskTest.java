package io.highwater.broker.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.time.ManualClock;
import io.highwater.replication.DiskHealth.State;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class DirectoryDiskTest {
    private final ManualClock clock = new ManualClock();
    private final DirectoryDisk disk = new DirectoryDisk(Path.of("data"), () -> 0, clock);

    @Test
    void aDiskThatCrawlsStaysNamedThroughItsFastSyncs() {
        disk.setState(State.CRAWLS);
        disk.setState(State.WELL);

        clock.advance(4_999);
        assertThat(disk.trouble()).isEqualTo("the disk of log directory data crawls");
        clock.advance(1);
        assertThat(disk.trouble()).isNull();
    }

    @Test
    void aHangIsOverWithItsSync() {
        disk.setState(State.HANGS);
        disk.setState(State.WELL);

        assertThat(disk.trouble()).isNull();
    }
}
