package io.highwater.tiering.store;

import io.highwater.scheduling.Clock;
import io.highwater.scheduling.GuardedCall;
import io.highwater.scheduling.Threads;
import io.highwater.tiering.store.StoreAddress.Directory;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * Tries each kind of call that a broker makes to its store: lists a folder, writes a small object, reads a range of it,
 * deletes it, and reads a missing one. A plug-in is only loaded.
 */
public final class StoreProbe {
    private static final byte[] CONTENT =
            "Written by highwater doctor. It may be deleted.\n".getBytes(StandardCharsets.UTF_8);

    private StoreProbe() {}

    /** Returns what is wrong, as one sentence. */
    public static Optional<String> run(Map<String, String> brokerSettings, int nodeId, Duration limit) {
        return run("the tiered store", limit, () -> probe(brokerSettings, nodeId));
    }

    /**
     * The same for a store of backups, see {@link ObjectStores#open(String, Map, Path)}.
     *
     * @param onUndeleted gets the reason if a bucket refuses the deletion, which only an expiry needs
     */
    public static Optional<String> runForBackups(
            String address, Map<String, String> options, Path usageFile, Duration limit, Consumer<String> onUndeleted) {
        return run("the backup store", limit, () -> {
            if (StoreAddress.parse(address.strip()) instanceof Directory directory) {
                probeDirectory(new DirectoryRoot(directory.root(), usageFile, false, true), List.of());
                return;
            }
            try (ObjectStore store = ObjectStores.open(address, options, null)) {
                var unused = store.list("backups");
                String key = newKey();
                store.put(key, CONTENT);
                try {
                    readRange(store, key);
                } finally {
                    try {
                        store.delete(key);
                    } catch (IOException e) {
                        onUndeleted.accept(String.valueOf(e.getMessage()));
                    }
                }
            }
        });
    }

    private interface Calls {
        void make() throws IOException;
    }

    private static Optional<String> run(String store, Duration limit, Calls calls) {
        GuardedCall<Boolean> probe = new GuardedCall<>(Clock.SYSTEM, () -> {
            calls.make();
            return true;
        });
        // A dead network mount, or a plug-in, may never return.
        Threads.start("highwater-store-probe", probe);
        try {
            probe.await(limit.toMillis());
            return Optional.empty();
        } catch (ExecutionException e) {
            return Optional.of(describe(store, e.getCause() == null ? e : e.getCause()));
        } catch (TimeoutException e) {
            return Optional.of(store + " does not answer within " + limit.toMillis() + " ms");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.of("the check of " + store + " was interrupted");
        } finally {
            probe.giveUp();
        }
    }

    private static void probe(Map<String, String> brokerSettings, int nodeId) throws IOException {
        if (StorePlugins.pluginName(brokerSettings) != null) {
            StorePlugins.open(brokerSettings, nodeId).close();
            return;
        }
        Map<String, Object> settings = StorePlugins.settingsOfStore(brokerSettings, nodeId);
        List<Path> logDirectories = StorePlugins.logDirectories(brokerSettings);
        if (ObjectStores.addressOf(settings) instanceof Directory directory) {
            probeDirectory(ObjectStores.rootOf(directory, settings, false), logDirectories);
            return;
        }
        try (ObjectStore store = ObjectStores.open(settings)) {
            probeStore(store, ObjectStores.usageFileOf(settings), logDirectories);
        }
    }

    /** A new store is left for the broker to create, which may run as another user. */
    private static void probeDirectory(DirectoryRoot root, List<Path> logDirectories) throws IOException {
        if (!root.isNew()) {
            probeStore(new DirectoryStore(root), null, logDirectories);
            return;
        }
        Path scratch;
        try {
            scratch = Files.createTempDirectory(root.nearestExisting(), "highwater-doctor-");
        } catch (IOException e) {
            throw new IOException("cannot write to " + root.path() + ": " + e, e);
        }
        try {
            writeReadDelete(new DirectoryStore(new DirectoryRoot(scratch, null, false)));
        } finally {
            Utils.delete(scratch.toFile());
        }
    }

    /** Listing comes first: without that right, S3 also refuses the other checks' reads of missing objects. */
    private static void probeStore(ObjectStore store, @Nullable Path usageFile, List<Path> logDirectories)
            throws IOException {
        var unused = store.list(StoreClaim.FOLDER);
        if (usageFile != null) {
            KnownBucket.checkMarkOf(usageFile, store);
        }
        StoreClaim.check(store, logDirectories);
        store.delete(newKey()); // so a login that cannot delete writes nothing
        writeReadDelete(store);
    }

    private static void writeReadDelete(ObjectStore store) throws IOException {
        String key = newKey();
        Closeable deletion = () -> store.delete(key);
        try (deletion) {
            store.put(key, CONTENT);
            readRange(store, key);
        }
        readMissing(store, newKey()); // a cache may still have the deleted one
    }

    private static void readRange(ObjectStore store, String key) throws IOException {
        try (InputStream range = store.get(key, 3, 20)) {
            if (!Arrays.equals(range.readAllBytes(), Arrays.copyOfRange(CONTENT, 3, 23))) {
                throw new IOException(store.locationOf(key) + " has other bytes than were written");
            }
        }
    }

    /** With the suffix of a segment, the object gets the storage class of segments. */
    private static String newKey() {
        return "highwater-doctor-" + UUID.randomUUID() + BuiltInStorage.LOG;
    }

    private static void readMissing(ObjectStore store, String key) throws IOException {
        try {
            var unused = store.getAll(key, 1);
        } catch (MissingObjectException expected) {
            return;
        } catch (IOException e) {
            throw new IOException("a missing object is not reported as missing: " + e.getMessage(), e);
        }
        throw new IOException(store.locationOf(key) + " can be read, although it was never written");
    }

    private static String describe(String store, Throwable failure) {
        if (failure instanceof ConfigException) {
            return String.valueOf(failure.getMessage());
        }
        return store + " does not work: " + (failure.getClass() == IOException.class ? failure.getMessage() : failure);
    }
}
