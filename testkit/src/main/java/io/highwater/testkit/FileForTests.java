package io.highwater.testkit;

import io.highwater.cli.apply.ClusterFile;
import io.highwater.cli.apply.FileSettings;
import io.highwater.cli.apply.Item;
import io.highwater.cli.apply.Ownership;
import io.highwater.text.Phrases;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Fits the file of a production cluster to a test cluster, and logs what it caps or skips. */
final class FileForTests {
    private static final Logger LOG = LoggerFactory.getLogger(FileForTests.class);
    private static final Pattern OF_TIERING = Pattern.compile("(log\\.)?(remote|local\\.retention)\\..*");

    private final ClusterFile file;
    private final int brokers;
    private final boolean hasStore;
    private final Map<String, List<String>> changes = new LinkedHashMap<>();

    private FileForTests(ClusterFile file, int brokers, boolean hasStore) {
        this.file = file;
        this.brokers = brokers;
        this.hasStore = hasStore;
    }

    /** @param settings of the first broker */
    static ClusterFile of(ClusterFile file, int brokers, Map<String, String> settings) {
        return new FileForTests(
                        file,
                        brokers,
                        !settings.getOrDefault("highwater.tiered.store", "").isBlank())
                .fit(!settings.getOrDefault("authorizer.class.name", "").isBlank());
    }

    private ClusterFile fit(boolean hasAuthorizer) {
        if (file.clusterId() != null) {
            note("skips the id of the cluster", file.clusterId().text());
        }
        if (!hasAuthorizer) {
            file.acls()
                    .forEach(acl -> note(
                            "has no authorizer, and skips the ACLs of",
                            acl.binding().entry().principal()));
        }
        ClusterFile fitted = new ClusterFile(
                file.name(),
                null,
                Ownership.NONE,
                fit(file.defaults(), "the defaults"),
                file.topics().stream().map(this::fit).toList(),
                file.groups(),
                file.users().stream().filter(this::hasPassword).toList(),
                hasAuthorizer ? file.acls() : List.of(),
                file.quotas(),
                file.notes());
        changes.forEach((what, names) -> LOG.warn(
                "{}",
                Phrases.printable(file.name() + ": the test cluster " + what + " "
                        + Phrases.list(names.stream().distinct().toList()))));
        return fitted;
    }

    /** Brokers cap {@code min.insync.replicas} themselves. */
    private Item.Topic fit(Item.Topic topic) {
        Short factor = topic.replicationFactor();
        if (factor != null && factor > brokers) {
            factor = (short) brokers;
            note("caps the replication factor at " + brokers + " for", topic.name());
        }
        FileSettings settings = topic.settings();
        return new Item.Topic(
                topic.name(),
                topic.partitions(),
                factor,
                settings == null ? null : fit(settings, topic.name()),
                topic.line());
    }

    private FileSettings fit(FileSettings settings, String owner) {
        SortedMap<String, FileSettings.Value> kept = new TreeMap<>(settings.byName());
        if (!hasStore && kept.keySet().removeIf(OF_TIERING.asMatchPredicate())) {
            note("has no tiered store, and skips its settings in", owner);
        }
        return new FileSettings(kept, settings.line());
    }

    private boolean hasPassword(Item.User user) {
        try {
            if (user.password() != null) {
                var unused = user.password().read();
                return true;
            }
        } catch (IOException e) {
            // A test has no secrets of production.
        }
        note("has no password for, and skips, the users", user.name());
        return false;
    }

    private void note(String what, String name) {
        changes.computeIfAbsent(what, none -> new ArrayList<>()).add(name);
    }
}
