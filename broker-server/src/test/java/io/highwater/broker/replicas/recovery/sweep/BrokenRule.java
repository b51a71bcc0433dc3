package io.highwater.broker.replicas.recovery.sweep;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.replication.recovery.CopyRules;
import io.highwater.replication.recovery.RepairRules;
import io.highwater.storage.damage.LogEvidence;
import io.highwater.storage.damage.SegmentWalk;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;

/** Rules without which records are lost, each as an edit of the source that takes it out. */
enum BrokenRule {
    A_JUMP_OF_THE_OFFSET_IS_BELIEVED(
            808, new Edit(SegmentWalk.class, "if (batch.firstOffset() == trustedOffset)", "if (true)")),
    RETENTION_BELIEVES_THE_TIME_INDEX(
            664,
            new Edit(
                    "io.highwater.storage.log.TimestampConfirmation",
                    "confirmLargestTimestamp(version, read.largestMs)",
                    "confirmLargestTimestamp(version, -1)"),
            new Edit("io.highwater.storage.log.TimestampConfirmation", "if (!agrees) {", "if (false) {")),
    THE_LOG_START_CHECKPOINT_IS_BELIEVED(
            152, new Edit(LogEvidence.class, "return Math.min(start, history.get(0).startOffset());", "return start;")),
    A_LOG_THAT_ENDS_EARLY_LEADS(
            193,
            new Edit(LogEvidence.class, "confirmed > endOffset ?", "false ?"),
            new Edit("io.highwater.broker.replicas.ReplicaStore", "|| opened.log().endsEarly()", ""),
            new Edit(
                    "io.highwater.broker.replicas.Checkpoints",
                    "return recoveryPoints.getOrDefault(partition, -1L) == logEndOffset;",
                    "return true;")),
    A_RECOVERY_CUTS_GOOD_BATCHES(671, new Edit(LogEvidence.class, "if (!hasBatchesBehind)", "if (true)")),
    A_LOG_WITHOUT_SNAPSHOTS_HAS_NO_TRANSACTIONS(
            543,
            new Edit(
                    "io.highwater.storage.log.LogLoader",
                    "rebuild(producers, segments.all(), logStartOffset, logEndOffset);",
                    "if (isClean && producers.newestSnapshotOffset() == null) producers.advanceEndOffset(logEndOffset); else rebuild(producers, segments.all(), logStartOffset, logEndOffset);")),
    A_COPY_IGNORES_THE_MINIMUM(3542, new Edit(CopyRules.class, "return isNeeded ?", "return false ?")),
    A_COPY_NEEDS_NO_VERIFIED_SOURCE(
            310,
            new Edit(
                    CopyRules.class,
                    "verdict == Verdict.WHOLE ||",
                    "broker == metadata.leaderId() || verdict == Verdict.WHOLE ||")),
    THE_FILE_OF_EPOCHS_CONDEMNS_BATCHES(
            96,
            new Edit(
                    "io.highwater.storage.damage.EpochJudge",
                    "if (fits(batch.leaderEpoch(), nextEpoch))",
                    "if (nextEpoch == batch.leaderEpoch() && witnesses.history().isEmpty())")),
    COMPACTED_REPLICAS_DO_NOT_MEND_EACH_OTHER(
            310, new Edit(RepairRules.class, "case SAME_SIZE, ANY ->", "case SAME_SIZE -> false; case ANY ->")),
    A_DAMAGED_LEADER_HANDS_OVER_ONLY_ONCE(
            4,
            new Edit(
                    "io.highwater.replication.recovery.Electability",
                    "metadata.hasLeader() && metadata.isHandedOver() && othersServeBetter(log, attempts)",
                    "false"),
            new Edit(
                    "io.highwater.replication.recovery.Electability",
                    "&& metadata.hasSource()",
                    "&& facts.handedOverInEpoch < 0 && metadata.hasSource()")),
    ANY_LEADER_EPOCH_IS_BELIEVED(
            8, new Edit("io.highwater.storage.damage.EpochJudge", "witnesses.confirmEpochOf(batch)", "true"));

    /** The first case of the sweep that noticed it. */
    final long noticedBy;

    @SuppressWarnings("ImmutableEnumChecker") // List.of
    private final List<Edit> edits;

    private record Edit(String className, String before, String after) {
        Edit(Class<?> type, String before, String after) {
            this(type.getName(), before, after);
        }
    }

    BrokenRule(long noticedBy, Edit... edits) {
        this.noticedBy = noticedBy;
        this.edits = List.of(edits);
    }

    /** Loads Highwater a second time, without this rule. */
    ClassLoader load(Path scratch) throws IOException {
        Map<String, String> sources = new HashMap<>();
        for (Edit edit : edits) {
            String text = sources.containsKey(edit.className) ? sources.get(edit.className) : sourceOf(edit.className);
            assertThat(text.split(Pattern.quote(edit.before), -1).length - 1)
                    .as("how often %s has: %s", edit.className, edit.before)
                    .isEqualTo(1);
            sources.put(edit.className, text.replace(edit.before, edit.after));
        }
        List<String> arguments = new ArrayList<>(List.of(
                "-proc:none", "-nowarn", "-cp", System.getProperty("java.class.path"), "-d", scratch.toString()));
        for (var source : sources.entrySet()) {
            String name = source.getKey().substring(source.getKey().lastIndexOf('.') + 1);
            arguments.add(Files.writeString(scratch.resolve(name + ".java"), source.getValue())
                    .toString());
        }
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)))
                .as("the compiler's exit code")
                .isZero();
        return new ChangedFirst(scratch);
    }

    private static String sourceOf(String className) throws IOException {
        String module = className.split("\\.", -1)[2].replace("broker", "broker-server");
        return Files.readString(Path.of("..", module, "src/main/java", className.replace('.', '/') + ".java"));
    }

    private static final class ChangedFirst extends ClassLoader {
        private final Path changed;

        ChangedFirst(Path changed) {
            super(BrokenRule.class.getClassLoader());
            this.changed = changed;
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (!name.startsWith("io.highwater.")) {
                return super.loadClass(name, resolve);
            }
            synchronized (getClassLoadingLock(name)) {
                Class<?> loaded = findLoadedClass(name);
                return loaded == null ? define(name) : loaded;
            }
        }

        private Class<?> define(String name) throws ClassNotFoundException {
            String file = name.replace('.', '/') + ".class";
            try (InputStream in = Files.exists(changed.resolve(file))
                    ? Files.newInputStream(changed.resolve(file))
                    : getResourceAsStream(file)) {
                if (in == null) {
                    throw new ClassNotFoundException(name);
                }
                byte[] bytes = in.readAllBytes();
                return defineClass(name, bytes, 0, bytes.length);
            } catch (IOException e) {
                throw new ClassNotFoundException(name, e);
            }
        }
    }
}
