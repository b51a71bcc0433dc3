package io.highwater.cli.copy;

import io.highwater.broker.boot.Reason;
import io.highwater.cli.backup.BackupConsole;
import io.highwater.cli.transfer.ClusterAccess;
import io.highwater.cli.transfer.Leaders;
import io.highwater.cli.transfer.LogBounds;
import io.highwater.storage.log.MoveState;
import io.highwater.text.Phrases;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.config.ConfigResource;

/** Reads and changes the states of the targets of a move. */
public final class MoveLocks {
    private final Leaders writers;

    MoveLocks(Leaders writers) {
        this.writers = writers;
    }

    /** {@code highwater cutover --source-lost}: opens the targets as they are, and says where they end. */
    public static void openWithoutSource(ClusterAccess target, ChosenTopics chosen, boolean isDryRun)
            throws IOException, InterruptedException {
        try (Leaders writers = new Leaders(target, CopyRun.CLIENT_ID)) {
            MoveLocks locks = new MoveLocks(writers);
            SortedSet<String> names = chosen.in(target).values().stream()
                    .map(CopyRequest::target)
                    .collect(Collectors.toCollection(TreeSet::new));
            Set<String> locked = locks.among(names).keySet();
            names.removeAll(locked);
            if (locked.isEmpty() || (!chosen.isAll() && !names.isEmpty())) {
                throw new IOException(
                        chosen.isAll()
                                ? "this login sees no topic that a move has locked"
                                : "no move has locked " + Phrases.list(names));
            }
            if (!isDryRun) {
                locks.set(locked, MoveState.CUTOVER); // a copy that still follows must not move the ends
            }
            List<String> lines = new ArrayList<>();
            for (TopicDescription topic : new TreeMap<>(target.find(locked)).values()) {
                List<Long> ends = target.bounds(ClusterAccess.partitionsOf(topic)).stream()
                        .map(LogBounds::highWatermark)
                        .toList();
                lines.add(topic.name() + " lacks what the source had from these offsets on, by partition: "
                        + BackupConsole.withCommas(ends) + ".");
            }
            if (!isDryRun) {
                locks.set(locked, MoveState.NONE);
            }
            lines.add(
                    (isDryRun ? "Would open " : "Opened ") + Phrases.list(locked)
                            + " for writers. Groups have the offsets that were last carried, so they can read some records again.");
            writers.console().result(lines, lines);
        }
    }

    /** The states of those of these topics that are locked. */
    SortedMap<String, MoveState> among(Collection<String> names) throws IOException, InterruptedException {
        SortedMap<String, MoveState> states = new TreeMap<>();
        Sides.settings(Sides.topics(names, writers).keySet(), writers)
                .forEach((name, settings) -> states.put(name, Sides.moveOf(settings)));
        states.values().removeIf(state -> state == MoveState.NONE);
        return states;
    }

    /** After a cut-over that has failed. If this fails too, the next cut-over goes on from the state that is left. */
    void handBack(Collection<String> names) throws InterruptedException {
        try {
            SortedMap<String, MoveState> states = among(names);
            states.values().removeIf(state -> state != MoveState.CUTOVER);
            set(states.keySet(), MoveState.FOLLOW);
        } catch (IOException e) {
            writers.console().note("A copy that follows waits until this command is run again: " + Reason.of(e) + ".");
        }
    }

    /** Returns when all brokers show the state. */
    void set(Collection<String> names, MoveState state) throws IOException, InterruptedException {
        String value = state == MoveState.NONE ? "" : state.text();
        var change = new AlterConfigOp(
                new ConfigEntry(MoveState.SETTING, value),
                value.isEmpty() ? AlterConfigOp.OpType.DELETE : AlterConfigOp.OpType.SET);
        for (List<String> some : names.stream()
                .gather(Gatherers.windowFixed(ClusterAccess.MAX_CHANGES))
                .toList()) {
            Map<ConfigResource, Collection<AlterConfigOp>> changes = new HashMap<>();
            some.forEach(name -> changes.put(new ConfigResource(ConfigResource.Type.TOPIC, name), List.of(change)));
            writers.call(
                    "change " + MoveState.SETTING,
                    () -> writers.cluster()
                            .admin()
                            .incrementalAlterConfigs(changes)
                            .all()
                            .get());
        }
        if (!names.isEmpty()) {
            writers.awaitSettings(names.stream()
                    .collect(Collectors.toMap(name -> name, name -> Map.of(MoveState.SETTING, value))));
        }
    }
}
