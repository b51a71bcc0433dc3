package io.highwater.broker.inspection.journal;

import io.highwater.text.Phrases;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/** The last commit of each group in each partition, for the newest {@link #CAPACITY} of these pairs. Any thread. */
public final class RecentCommits {
    public static final int CAPACITY = 4_096;

    /** The oldest first. */
    private final Map<Key, Commit> commits = new LinkedHashMap<>(16, 0.75f, true);

    /** How a client has committed. */
    public enum Way {
        AS_MEMBER,
        FROM_OUTSIDE,
        /** It may be aborted, and then done again. */
        IN_TRANSACTION
    }

    /**
     * The last commit in one partition.
     *
     * @param rewind the last one in this partition; null if there was none
     * @param rival the last commit of another client in this partition, if neither of the two is a member
     */
    public record Commit(
            TopicIdPartition partition,
            long offset,
            Way way,
            ClientAct act,
            @Nullable Rewind rewind,
            @Nullable ClientAct rival) {}

    /**
     * A commit below the one before it.
     *
     * @param times how often that has happened in its partition
     */
    public record Rewind(long fromOffset, long toOffset, ClientAct act, long times) {}

    /** A group's id can be long, so the hash stands for its end. */
    private record Key(String group, int hash, TopicIdPartition partition) {}

    /** The coordinator has accepted this commit. */
    public synchronized void add(String group, TopicIdPartition partition, long offset, Way way, ClientAct act) {
        Key key = new Key(Phrases.cut(group), group.hashCode(), partition);
        Commit before = commits.get(key);
        Rewind rewind = before == null ? null : before.rewind;
        if (before != null && offset < before.offset && before.way != Way.IN_TRANSACTION) {
            rewind = new Rewind(before.offset, offset, act, rewind == null ? 1 : rewind.times + 1);
        }
        ClientAct rival = null;
        if (before != null && before.way == Way.FROM_OUTSIDE && way == Way.FROM_OUTSIDE) {
            rival = before.act.isOfSameClient(act) ? before.rival : before.act;
        }
        commits.put(key, new Commit(before == null ? partition : before.partition, offset, way, act, rewind, rival));
        if (commits.size() > CAPACITY) {
            commits.remove(commits.keySet().iterator().next());
        }
    }

    /** Drops the commits of a deleted topic, which would otherwise count toward the capacity. */
    public synchronized void forget(Uuid topicId) {
        commits.keySet().removeIf(key -> key.partition.topicId().equals(topicId));
    }

    /** The commits from that time on, by the id of their group as {@link Phrases#cut} gives it. */
    public synchronized Map<String, List<Commit>> since(long wallMs) {
        Map<String, List<Commit>> found = new HashMap<>();
        commits.forEach((key, commit) -> {
            if (commit.act.wallMs() >= wallMs) {
                found.computeIfAbsent(key.group, first -> new ArrayList<>()).add(commit);
            }
        });
        return found;
    }

    /** The oldest first. */
    public synchronized List<Commit> of(String group) {
        String name = Phrases.cut(group);
        List<Commit> found = new ArrayList<>();
        commits.forEach((key, commit) -> {
            if (key.hash == group.hashCode() && key.group.equals(name)) {
                found.add(commit);
            }
        });
        return found;
    }
}
