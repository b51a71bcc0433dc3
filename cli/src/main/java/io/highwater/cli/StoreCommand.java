package io.highwater.cli;

import io.highwater.broker.backup.store.BackupHistories;
import io.highwater.broker.backup.store.BackupId;
import io.highwater.broker.backup.store.BackupStore;
import io.highwater.broker.backup.store.StoreRetries;
import io.highwater.broker.boot.Reason;
import io.highwater.broker.boot.StartRefusedException;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.cli.backup.BackupConsole;
import io.highwater.cli.backup.restore.NodeRestore;
import io.highwater.controlplane.ControlPlaneException;
import io.highwater.scheduling.Clock;
import io.highwater.storage.dir.DirectoryRefusedException;
import io.highwater.tiering.store.UnreadableObjectException;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.util.NavigableSet;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;

/** What the subcommands of {@code backup} and {@code restore} share: a store, the time to wait for it, and JSON. */
@SuppressWarnings("NullAway.Init") // run sets the console
abstract class StoreCommand extends Command {
    private final Option<Long> wait;
    private final Option<Boolean> json;
    private final boolean restores;
    BackupConsole console;

    StoreCommand(String name, String operandUsage, String summary) {
        super(Jvm.CLIENT, name, operandUsage, summary);
        restores = name.startsWith("restore");
        wait = option(
                "--wait SECONDS",
                "retry for up to this long if the store fails or "
                        + (restores ? "the target cluster fails" : "the cluster is not ready") + "; by default "
                        + StoreRetries.DEFAULT_WAIT_SECONDS,
                Values::waitMs);
        json = flag("--json", restores ? "print JSON, one object on each line" : "print the result as JSON");
    }

    @Override
    void check() throws WrongUsageException {
        refuseIf(
                !operands.isEmpty() && named() == null,
                String.join("", operands) + " is no id of a backup; highwater backup list shows them");
    }

    /** The backup that the operand names. */
    final @Nullable BackupId named() {
        return operands.isEmpty() ? null : BackupId.parse(operands.get(0));
    }

    final long waitMs() {
        return wait.or(TimeUnit.SECONDS.toMillis(StoreRetries.DEFAULT_WAIT_SECONDS));
    }

    /** Returns the exit code. {@link #run} prints its failure, as JSON if that is wanted. */
    abstract int work() throws WrongUsageException, IOException, DirectoryRefusedException, InterruptedException;

    @Override
    final int run() throws WrongUsageException, InterruptedException {
        console = new BackupConsole(out, err, json.isGiven());
        try {
            return work();
        } catch (IOException
                | DirectoryRefusedException
                | ControlPlaneException
                | StartRefusedException
                | KafkaException
                | IllegalArgumentException e) {
            if (restores
                    && (e instanceof UnreadableObjectException || e.getCause() instanceof UnreadableObjectException)) {
                console.note(
                        "highwater backup verify names all that is lost, and says whether --skip-corrupt can restore the rest.");
            }
            return console.failure(restores && e instanceof FileSystemException ? e.toString() : Reason.of(e));
        }
    }

    /** Its calls outlast transient failures for the time of {@code --wait}. */
    final BackupStore storeOf(BrokerConfig config) throws IOException {
        BackupStore store = BackupStore.open(config, NodeRestore.MAX_THREADS, null, Clock.SYSTEM);
        if (store == null) {
            throw new IOException("no store is named: give -c FILE with " + BackupStore.SETTING);
        }
        return store.with(new StoreRetries(waitMs(), reason -> console.note("Trying again: " + reason)));
    }

    /** The backup that the user names, or else the newest, if it is clear of which history. */
    static BackupId choose(BackupStore store, @Nullable BackupId id) throws IOException {
        BackupHistories histories = new BackupHistories(store);
        NavigableSet<BackupId> all = histories.backups();
        if (id != null) {
            if (!all.contains(id)) {
                throw new IOException("the store has no backup " + id + "; highwater backup list shows what it has");
            }
            return id;
        }
        if (all.isEmpty()) {
            throw new IOException("there is no complete backup in " + store.manifestsLocation());
        }
        if (histories.of(all.last()).backups().size() < all.size()) {
            throw new IOException(
                    "the store has backups of several clusters or histories: name one that highwater backup list shows");
        }
        return all.last();
    }
}
