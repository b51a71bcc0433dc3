package io.highwater.itests.lifecycle;

import io.highwater.harness.OwnThread;
import io.highwater.tiering.store.StoreClaim;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The directory that all brokers have as their remote store. It is behind a link, so that it can vanish at once. */
final class RemoteStore {
    private final Path link;
    private final Path files;
    private final Path away;
    private CompletableFuture<Void> back = CompletableFuture.completedFuture(null);

    RemoteStore(Path directory) throws IOException {
        files = Files.createDirectory(directory.resolve("store-files"));
        link = Files.createSymbolicLink(directory.resolve("store"), files);
        away = directory.resolve("store-away");
    }

    /** For {@code highwater.tiered.store}. */
    String setting() {
        return "file:" + link;
    }

    /** Returns while the store is away. */
    void takeAway(int forMs) throws IOException {
        awaitReturn();
        Files.move(files, away);
        back = CompletableFuture.runAsync(
                this::bringBack, CompletableFuture.delayedExecutor(forMs, TimeUnit.MILLISECONDS, OwnThread.EXECUTOR));
    }

    void awaitReturn() {
        back.join();
    }

    private void bringBack() {
        try {
            Files.move(away, files);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Also those of unfinished uploads, but not the claims. */
    List<Path> objects() throws IOException {
        try (Stream<Path> all = Files.walk(files)) {
            return all.filter(Files::isRegularFile)
                    .filter(file -> !file.toString().contains(StoreClaim.SUFFIX))
                    .toList();
        }
    }
}
