package io.highwater.itests.lifecycle;

import io.highwater.itests.backup.BackupCommands;
import io.highwater.itests.backup.RestoredNodes;
import io.highwater.testkit.TestBroker;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;

/** Steps that make backups. Each builds on the earlier ones of its history, of which the brokers keep two. */
final class BackupSteps {
    private static final int STEPS_PER_BACKUP = 10;

    private BackupSteps() {}

    /** The same history with a backup now and then. The last one is restored. */
    static History addTo(History history) {
        List<Step> steps = new ArrayList<>(history.steps());
        int last = (steps.size() - 1) / STEPS_PER_BACKUP * STEPS_PER_BACKUP;
        for (int index = last; index > 0; index -= STEPS_PER_BACKUP) {
            steps.add(index, index == last ? new BackUpAndRestore() : new BackUp());
        }
        return history.with(steps);
    }

    /** Does nothing while a broker or a disk is away, so that they stay away. Writes may be on their way. */
    record BackUp() implements Step {
        @Override
        public void run(TestedCluster tested) throws Exception {
            if (tested.cluster().brokers().stream().allMatch(TestBroker::isRunning)
                    && !tested.disks().isMissingAny()) {
                backUp(tested);
            }
        }
    }

    /** Restores a new backup on one node, and compares that with the model. The history goes on with its own brokers. */
    record BackUpAndRestore() implements Step {
        @Override
        public void run(TestedCluster tested) throws Exception {
            tested.startAll();
            tested.awaitAcknowledgements();
            String id = backUp(tested);
            Path directory = Files.createTempDirectory(tested.directory(), "restored-");
            try (RestoredNodes restored =
                    new RestoredNodes(directory, 1, RestoredNodes.Quorum.STATIC, tested.backups())) {
                restored.restore(id);
                restored.startHighwater();
                tested.onTimePassed();
                new Check(tested).runOnRestored(restored);
            }
            tested.coverage().add(Coverage.Event.BACKUP_RESTORED);
        }
    }

    private static String backUp(TestedCluster tested) throws IOException {
        tested.store().awaitReturn();
        Properties login = new Properties();
        login.putAll(tested.logins().clientSettings());
        Path file = tested.directory().resolve("client.properties");
        try (Writer writer = Files.newBufferedWriter(file)) {
            login.store(writer, null);
        }
        return BackupCommands.backUp(tested.cluster().bootstrapServers(), "--command-config", file.toString());
    }
}
