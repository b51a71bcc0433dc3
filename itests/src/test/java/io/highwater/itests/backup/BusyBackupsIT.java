package io.highwater.itests.backup;

import static io.highwater.itests.backup.BackupCommands.resultOf;
import static io.highwater.itests.backup.BackupCommands.tryBackup;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.cli.CommandRun;
import io.highwater.itests.backup.MemoryBucket.Reaction;
import io.highwater.itests.rig.Clients;
import io.highwater.testkit.HighwaterTestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Backups in a row, while transactional producers write as fast as they can, and the store fails a tenth of all
 * requests. {@code -Dhighwater.backups=10} makes ten.
 */
@Tag("long")
class BusyBackupsIT {
    private static final int BACKUPS = Integer.getInteger("highwater.backups", 2);
    private static final List<Reaction> FAILURES =
            List.copyOf(EnumSet.complementOf(EnumSet.of(Reaction.SERVE, Reaction.FULL, Reaction.EXPIRED)));

    private final AtomicInteger requests = new AtomicInteger();

    @Test
    void allCompleteAndTheLastHasWholeTransactions(@TempDir Path directory) throws Exception {
        try (MemoryBucket bucket = new MemoryBucket()) {
            Map<String, String> settings =
                    new HashMap<>(bucket.commandsOf("all").store());
            settings.put("highwater.backup.config.storage.s3.api.call.timeout", "1000");
            HighwaterTestCluster.Builder builder = HighwaterTestCluster.builder()
                    .brokers(3)
                    .topic(Tellers.TOPIC, Tellers.PARTITIONS)
                    .config("highwater.backup.keep", "1");
            settings.forEach(builder::config);
            bucket.follow(request -> failEachTenth());
            String id = "";
            List<Row> committed = List.of();
            try (HighwaterTestCluster cluster = builder.start();
                    Tellers tellers = new Tellers(cluster.bootstrapServers(), Duration.ZERO)) {
                for (int number = 1; number <= BACKUPS; number++) {
                    tellers.awaitCommits();
                    committed = tellers.committed();
                    CommandRun run = tryBackup(cluster.bootstrapServers());
                    id = resultOf(run).getString("id");
                    assertThat(run.err()).doesNotContain("Warning");
                    System.out.printf(
                            "backup %d is complete, after %d transactions and %d requests%n",
                            number, committed.size() / 2, requests.get());
                }
            }

            try (RestoredNodes restored =
                    new RestoredNodes(directory, 1, RestoredNodes.Quorum.STATIC, new BackupCommands(settings))) {
                restored.restore(id);
                restored.startHighwater();
                List<Row> transfers = Clients.readCommitted(restored.servers(), Tellers.TOPIC).stream()
                        .map(Row::of)
                        .toList();
                Books books = new Books(transfers, List.of(), List.of(), Map.of(), Map.of());
                books.assertConsistent();
                books.assertHas(committed);
            }
        }
    }

    private Reaction failEachTenth() {
        int number = requests.incrementAndGet();
        return number % 10 == 0 ? FAILURES.get(number / 10 % FAILURES.size()) : Reaction.SERVE;
    }
}
