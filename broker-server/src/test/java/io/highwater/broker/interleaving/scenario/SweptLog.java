package io.highwater.broker.interleaving.scenario;

import io.highwater.broker.interleaving.judge.Faults;
import io.highwater.broker.interleaving.judge.SeenRecord;
import io.highwater.broker.interleaving.judge.Truth;
import io.highwater.broker.interleaving.schedule.JdkSubstitutes;
import io.highwater.broker.interleaving.schedule.Tasks;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.partition.RemoteLogs;
import io.highwater.broker.replicas.OpenFiles;
import io.highwater.storage.damage.Damage;
import io.highwater.storage.damage.DamageWatcher;
import io.highwater.storage.dir.FileTree;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/** A node that has just started, and leads a log of five small segments whose end is not committed. */
final class SweptLog implements Fixture {
    static final int EPOCH = 2;
    static final int SEGMENT_BYTES = 1_200;

    /** Written in epoch 0; see {@link Writers#write}. Segments begin at 0, 6, 12, 19 and 24. */
    private static final String COMMITTED = "iaAcCr|cCiaia|pAcCpip|raAip|aAcCp";

    /** Written in {@link #EPOCH}. */
    private static final String UNCOMMITTED = "paAp";

    static final long COMMITTED_END = COMMITTED.replace("|", "").length();

    /** The base offset of a segment whose aborted transaction ends in the next one. */
    static final long SECOND_SEGMENT = 6;

    /** The marker of that transaction. */
    static final long LATE_ABORT = 13;

    static final long ACTIVE_SEGMENT = 24;

    final Truth truth = new Truth();
    final Path home;
    final SweptNode node;
    final Writers writers;
    final Readers readers;
    final OtherBroker other;

    /** Further judges, for when both operations have ended. */
    final List<Faults.Step> judges = new ArrayList<>();

    boolean checksEveryRead;

    /** Each reads a response that still waits in a socket. */
    final Deque<Runnable> unread = new ArrayDeque<>();

    private final Template template;
    private final @Nullable SweptTier tier;
    private @Nullable ShareGroup shares;

    /** Writes the log once, and gives each fixture a copy. */
    static final class Template implements Fixture.Factory<SweptLog> {
        private final Map<String, String> settings = new HashMap<>(Map.of(
                "internal.segment.bytes", Integer.toString(SEGMENT_BYTES),
                "segment.index.bytes", "512",
                "index.interval.bytes", "150",
                "file.delete.delay.ms", "0"));
        private final List<String> directories;

        /** Hashes of the states whose recovery was good. Most runs end in one of them. */
        private final Set<Integer> recovered = new HashSet<>();

        private @Nullable SweptLog original;
        private FolderCopy files = new FolderCopy(Map.of());

        Template(Map<String, String> settings, String... directories) {
            this.settings.putAll(settings);
            this.directories = List.of(directories);
        }

        @Override
        public SweptLog open(Path home) throws Exception {
            if (original == null) {
                original = write(home);
            }
            files.writeTo(home);
            SweptLog copy = new SweptLog(this, home);
            copy.truth.continueFrom(original.truth);
            copy.writers.continueFrom(original.writers);
            copy.start(EPOCH, SweptNode.BOTH);
            return copy;
        }

        private SweptLog write(Path home) throws Exception {
            SweptLog first = new SweptLog(this, home);
            first.start(0, SweptNode.BOTH);
            int half = COMMITTED.indexOf("|r");
            first.writers.write(COMMITTED.substring(0, half));
            if (first.tier != null) {
                first.other.catchUp();
                first.tier.round();
                first.node.disk.runPeriodic("retention");
                Faults.check(
                        first.partition().log().localStartOffset() == LATE_ABORT - 1,
                        "the first two segments are not the remote ones");
            }
            first.writers.write(COMMITTED.substring(half));
            first.other.catchUp();
            first.node.elect(SweptNode.ID, EPOCH);
            first.writers.write(UNCOMMITTED);
            first.stop();
            first.close();
            files = FolderCopy.of(home);
            FileTree.delete(home);
            Tasks.reset();
            return first;
        }
    }

    private SweptLog(Template template, Path home) throws Exception {
        this.template = template;
        this.home = home;
        truth.isTiered = template.settings.containsKey("remote.storage.enable");
        tier = truth.isTiered ? new SweptTier(home, this::partition) : null;
        node = new SweptNode(directories(), "topic", template.settings, tier == null ? RemoteLogs.NONE : tier);
        writers = new Writers(node, truth);
        readers = new Readers(node, truth);
        other = new OtherBroker(node, truth);
        node.listeners.add(partition -> partition.log().checks().watch(new Watcher()));
    }

    private Partition partition() {
        return node.partition();
    }

    private void start(int leaderEpoch, List<Integer> replicas) {
        JdkSubstitutes.seedIds(leaderEpoch);
        node.elect(SweptNode.ID, leaderEpoch, replicas);
        if (tier != null) {
            tier.load();
        }
    }

    SweptTier tier() {
        return Objects.requireNonNull(tier);
    }

    ShareGroup shares() {
        if (shares == null) {
            shares = new ShareGroup(this);
            judges.add(shares::judge);
        }
        return shares;
    }

    List<Path> directories() {
        return template.directories.stream().map(home::resolve).toList();
    }

    void stop() {
        truth.mayRefuse = true;
        truth.isClosing = true;
        Faults.expect(RejectedExecutionException.class.getName());
        node.stop();
    }

    @Override
    public void judge() throws Exception {
        readers.judgeWaits();
        judges.forEach(Faults::guard);
        other.catchUp();
        writers.checkAllAnswered();
        if (!node.isStopped) {
            judgeLog("at the end, a consumer");
        }
        long end = node.partition().logEndOffset();
        close();
        FolderCopy afterKill = FolderCopy.of(home);
        unread.forEach(Runnable::run);
        Faults.check(OpenFiles.of(node.partitions).count() == 0, "a lease is never returned");
        int state = Objects.hash(afterKill, end, truth.owed(0, Long.MAX_VALUE));
        if (Faults.isEmpty() && !template.recovered.contains(state)) {
            if (!unread.isEmpty()) {
                afterKill.writeTo(home);
            }
            judgeRecovery(end);
            if (Faults.isEmpty()) {
                template.recovered.add(state);
            }
        }
    }

    @Override
    public void close() throws IOException {
        truth.mayRefuse = true;
        node.kill();
        Tasks.finish();
    }

    private void judgeLog(String reader) {
        List<RecordBatch> all = readers.consumeAll(IsolationLevel.READ_COMMITTED);
        if (node.partition().reads().lastStableOffset() < node.partition().highWatermark()) {
            all = readers.consumeAll(IsolationLevel.READ_UNCOMMITTED);
        }
        truth.checkComplete(reader, SeenRecord.of(all), 0, Long.MAX_VALUE);
    }

    /** The node starts as the only replica, so all that it has is committed. */
    private void judgeRecovery(long end) throws Exception {
        Tasks.reset();
        SweptLog next = new SweptLog(template, home);
        try {
            next.truth.continueFrom(truth);
            next.truth.replicatedEnd = end;
            next.truth.deletedBelow = truth.deletedBelow;
            next.truth.lostFrom = truth.lostFrom;
            next.start(2 * node.leaderEpoch(), List.of(SweptNode.ID));
            long recoveredEnd = next.node.partition().logEndOffset();
            Faults.check(recoveredEnd == end, "a restart moves the log end from " + end + " to " + recoveredEnd);
            next.judgeLog("after a restart, a consumer");
            LogOperations.scrub(next);
        } finally {
            next.close();
        }
    }

    private final class Watcher implements DamageWatcher {
        @Override
        public void onFound(Damage damage) {
            Faults.check(truth.isDamaged, "a good log counts as damaged: " + damage.cause());
        }

        /** As for the scrubber, it is only a suspicion until the correction changes something. */
        @Override
        public void onWrongEpochs() {
            node.disk
                    .submit(partition().maintenance()::correctEpochs)
                    .onFailure(Faults::add)
                    .onSuccess(change -> Faults.check(change == null, "good leader epochs are changed: " + change));
        }

        @Override
        public boolean checksEveryRead() {
            return checksEveryRead;
        }
    }
}
