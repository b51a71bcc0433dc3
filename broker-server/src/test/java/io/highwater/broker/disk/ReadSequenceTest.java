package io.highwater.broker.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.disk.DiskWorkers.Lane;
import io.highwater.scheduling.Clock;
import io.vertx.core.Future;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Each lane has one thread. The first letter of a partition tells its disk, if it needs one. */
class ReadSequenceTest implements ReadSequence.Reader<String> {
    private final DiskWorkers workers = new DiskWorkers(1, Long.MAX_VALUE, Clock.SYSTEM);
    private final DirectoryDisk good = new DirectoryDisk(Path.of("good"), () -> 1, Clock.SYSTEM);
    private final DirectoryDisk hung = new DirectoryDisk(Path.of("hung"), () -> 1, Clock.SYSTEM);
    private final CompletableFuture<Void> hangBegun = new CompletableFuture<>();
    private final CompletableFuture<Void> hangEnded = new CompletableFuture<>();
    private final List<String> read = new CopyOnWriteArrayList<>();

    @AfterEach
    void close() {
        hangEnded.complete(null);
        workers.close();
    }

    @Test
    void whatNeedsNoDiskIsReadAtOnce() {
        assertThat(run("memory 1", "memory 2").succeeded()).isTrue();
        assertThat(read).containsExactly("memory 1", "memory 2");
    }

    @Test
    void aRequestForTwoDirectoriesHoldsOnlyAReaderOfTheOneThatHangs() throws Exception {
        Future<Void> both = run("good 1", "hung", "memory", "good 2");
        hangBegun.get(1, TimeUnit.MINUTES);

        run("good 3").await(1, TimeUnit.MINUTES);
        for (Lane lane : List.of(Lane.APPEND, Lane.LOG)) {
            workers.submit(lane, hung, () -> lane).await(1, TimeUnit.MINUTES);
        }
        workers.run(() -> hangEnded.complete(null)).await(1, TimeUnit.MINUTES);

        both.await(1, TimeUnit.MINUTES);
        assertThat(read).containsExactly("good 1", "good 3", "hung", "memory", "good 2");
    }

    @Test
    void closedWorkersFailIt() {
        workers.close();

        assertThat(run("memory", "good").failed()).isTrue();
    }

    private Future<Void> run(String... partitions) {
        return ReadSequence.run(List.of(partitions), this, workers::read);
    }

    @Override
    public @Nullable DirectoryDisk diskFor(String partition) {
        return switch (partition.charAt(0)) {
            case 'g' -> good;
            case 'h' -> hung;
            default -> null;
        };
    }

    @Override
    public void read(String partition) {
        if (hung.equals(diskFor(partition))) {
            hangBegun.complete(null);
            hangEnded.join();
        }
        read.add(partition);
    }
}
