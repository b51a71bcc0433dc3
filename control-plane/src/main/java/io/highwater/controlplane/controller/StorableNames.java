package io.highwater.controlplane.controller;

import io.highwater.controlplane.NodeSettings;
import io.highwater.storage.system.FileRules;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Finds the new topics for whose partitions the file system has no names. It is that of the controller: a cluster on
 * macOS or Windows runs on one machine. Any thread.
 */
final class StorableNames {
    /** Without the dot, the partition's number makes it an ordinary name. */
    private static final String DEVICE = "(?i)(con|prn|aux|nul|com[1-9]|lpt[1-9])\\..*";

    private final boolean ignoresCase;
    private final boolean hasDevices;

    /** The topics of each request that has no answer yet. Guarded by this. */
    private final List<Set<String>> pending = new ArrayList<>();

    StorableNames(boolean ignoresCase, boolean hasDevices) {
        this.ignoresCase = ignoresCase;
        this.hasDevices = hasDevices;
    }

    /** For a node whose directories are formatted. */
    static StorableNames of(NodeSettings settings) {
        return new StorableNames(
                settings.logDirectories().stream().anyMatch(each -> Files.exists(each.resolve("META.PROPERTIES"))),
                FileRules.OF_WINDOWS);
    }

    /**
     * @param existing asks the controller for its topics; an image could lack the newest
     * @param create gets the reason for each of the names that it must refuse
     */
    <T> CompletionStage<T> check(
            Set<String> names,
            Supplier<CompletionStage<Set<String>>> existing,
            Function<Map<String, String>, CompletionStage<T>> create) {
        if (!ignoresCase && !hasDevices) {
            return create.apply(Map.of());
        }
        return CompletableFuture.completedFuture(begin(names))
                .thenCompose(earlier -> existing.get().thenApply(topics -> refusals(names, topics, earlier)))
                .thenCompose(create)
                .whenComplete((answer, failure) -> end(names));
    }

    /** Returns the topics of earlier requests. */
    private synchronized List<String> begin(Set<String> names) {
        List<String> earlier = pending.stream().flatMap(Set::stream).toList();
        pending.add(names);
        return earlier;
    }

    private synchronized void end(Set<String> names) {
        pending.remove(names);
    }

    private Map<String, String> refusals(Set<String> names, Set<String> existing, List<String> earlier) {
        Map<String, String> spellings = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        existing.forEach(name -> spellings.put(name, name));
        earlier.forEach(name -> spellings.putIfAbsent(name, name));
        Map<String, String> refusals = new HashMap<>();
        for (String name : new TreeSet<>(names)) {
            if (existing.contains(name)) {
                continue; // the controller says so
            }
            String first = spellings.computeIfAbsent(name, Function.identity());
            if (hasDevices && name.matches(DEVICE)) {
                refusals.put(
                        name,
                        "The file system cannot hold the topic '" + name
                                + "': on Windows, the part before the first dot names a device.");
            } else if (ignoresCase && !first.equals(name)) {
                refusals.put(
                        name,
                        "The file system cannot hold the topic '" + name + "' beside '" + first
                                + "': it ignores letter case.");
            }
        }
        return refusals;
    }
}
