package io.highwater.cli.copy;

import io.highwater.cli.client.Shortfalls;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.StringJoiner;
import java.util.TreeSet;
import org.apache.kafka.common.TopicPartition;

/** Counts what has become of the records of a dead-letter topic, and says it. */
final class RedriveReport {
    long letters;
    long foreign;
    long filtered;
    long repeated;
    long sentBefore;
    long sent;
    long sentCopies;

    /** Of the originals that are gone, those whose letters could stand in. */
    long unusedCopies;

    private final Map<Unsent, SortedSet<Place>> unsent = new EnumMap<>(Unsent.class);

    private final SortedSet<Place> replacedNewer = new TreeSet<>();

    final Shortfalls shortfalls = new Shortfalls();

    void onReplacedNewer(Place original) {
        replacedNewer.add(original);
    }

    void onUnsent(Place original, Unsent reason) {
        unsent.computeIfAbsent(reason, unused -> new TreeSet<>()).add(original);
    }

    /** Completes the {@link #shortfalls}. */
    List<String> lines(boolean isDryRun) {
        List<String> lines = new ArrayList<>();
        lines.add((isDryRun ? "Would send " : "Sent ") + sent + " records back to their partitions.");
        add(lines, sentCopies, "Of these, copies from letters, with the present time");
        add(lines, sentBefore, "Letters whose originals an earlier run has sent");
        add(lines, repeated, "Letters that repeat another one");
        add(lines, filtered, "Letters that the options leave out");
        add(lines, foreign, "Records that are no dead letters");
        if (letters == 0 && foreign > 0) {
            shortfalls.add(
                    "No record names its original as a letter of a share group, Spring, Connect or Streams does.");
        }
        if (!replacedNewer.isEmpty()) {
            addShortfall(
                    "Sent, but " + replacedNewer.size() + " originals have replaced a value written at that moment.",
                    replacedNewer);
        }
        unsent.forEach((reason, places) ->
                addShortfall("Not sent: " + places.size() + " originals are " + reason.reason + ".", places));
        lines.addAll(shortfalls.sentences());
        add(lines, unusedCopies, "Letters with a copy of a gone record's key and value, which --use-copies sends");
        return lines;
    }

    private void addShortfall(String sentence, SortedSet<Place> places) {
        shortfalls.add(sentence);
        Map<TopicPartition, List<Long>> offsets = new LinkedHashMap<>();
        places.forEach(each -> offsets.computeIfAbsent(each.partition().topicPartition(), same -> new ArrayList<>())
                .add(each.offset()));
        offsets.forEach((partition, all) -> shortfalls.add("  " + partition + ", offsets " + ranges(all)));
    }

    private static void add(List<String> lines, long count, String what) {
        if (count > 0) {
            lines.add(what + ": " + count + ".");
        }
    }

    private static String ranges(List<Long> offsets) {
        StringJoiner text = new StringJoiner(", ");
        for (int first = 0, last = 0; first < offsets.size(); first = ++last) {
            while (last + 1 < offsets.size() && offsets.get(last + 1) == offsets.get(last) + 1) {
                last++;
            }
            text.add(offsets.get(first) + (last == first ? "" : "-" + offsets.get(last)));
        }
        return text.toString();
    }
}
