package io.highwater.cli.backup;

import io.highwater.text.Phrases;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The restores that the user of {@code --finish} means. Retention deletes the old records of a finished topic, so it is
 * never guessed among several. Pure.
 *
 * @param id of the backup that the cluster or the topics must come from; null for any
 * @param topics empty if none is named
 * @param isAll whether all restores are meant, however many they are
 */
public record FinishScope(@Nullable String id, Set<String> topics, boolean isAll) {
    boolean namesTopics() {
        return !topics.isEmpty();
    }

    boolean includes(String topic) {
        return topics.isEmpty() || topics.contains(topic);
    }

    /** @param origin null if the cluster hides it */
    boolean includesBackup(@Nullable String origin) {
        return id == null || origin == null || id.equals(origin);
    }

    /** A sentence if it is not clear which of these unfinished restores is meant. */
    @Nullable
    String doubt(Collection<String> unfinishedTopics, boolean isClusterUnfinished) {
        List<String> unfinished = new ArrayList<>(unfinishedTopics);
        if (isClusterUnfinished) {
            unfinished.addFirst("the whole cluster");
        }
        return isAll || namesTopics() || unfinished.size() <= 1
                ? null
                : "Nothing is changed, because several restores are unfinished: " + Phrases.list(unfinished)
                        + ". Name yours with --topics LIST, or finish them all with --all.";
    }
}
