package io.highwater.cli.copy;

import io.highwater.cli.transfer.Leaders;
import io.highwater.cli.transfer.RawRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * The originals that runs of {@code redrive} have sent for one dead-letter topic, with an entry in the {@link
 * PositionTopic} for each step. Offsets in the dead-letter topic would not do: runs have different filters, letters repeat
 * an original, and one that is held back may be sent later. An entry has the ids of topics and no names, because all
 * users of {@code redrive} can read it. For one thread.
 */
final class SentOriginals {
    private final PositionTopic positions;
    private final Map<Place, String> entryOf = new HashMap<>();
    private final List<Interrupted> interrupted = new ArrayList<>();

    /** The entries that no letter has asked for. */
    private final Set<String> unused = new HashSet<>();

    /** A step of which any part may be written. */
    record Interrupted(String name, Intent intent, List<Place> originals) {}

    SentOriginals(Leaders leaders, TopicDescription deadLetterTopic, boolean isAllowed)
            throws IOException, InterruptedException {
        positions = new PositionTopic(leaders, "redrive " + deadLetterTopic.topicId(), isAllowed);
        positions.read().forEach((name, entry) -> {
            List<Place> originals = new ArrayList<>();
            entry.forEach((field, offsets) -> {
                String[] words = field.split(":", -1);
                if (words.length == 3) {
                    var partition = new TopicIdPartition(Uuid.fromString(words[1]), Integer.parseInt(words[2]), "");
                    offsets.forEach(offset -> originals.add(new Place(partition, offset)));
                }
            });
            Intent intent = Intent.in(entry);
            if (intent == null) {
                originals.forEach(original -> entryOf.put(original, name));
                unused.add(name);
            } else {
                interrupted.add(new Interrupted(name, intent, originals));
            }
        });
    }

    boolean contains(Place original) {
        String name = entryOf.get(original.withoutName());
        unused.remove(name);
        return name != null;
    }

    List<Interrupted> interrupted() {
        return interrupted;
    }

    void write(
            RecordSender sender,
            SortedMap<Place, RawRecord> originals,
            boolean hasTimeOfRun,
            @Nullable Interrupted earlier)
            throws IOException, InterruptedException {
        String name = earlier == null ? Uuid.randomUuid().toString() : earlier.name();
        Map<String, List<Long>> entry = new TreeMap<>();
        Map<TopicIdPartition, List<RawRecord>> records = new HashMap<>();
        for (Place each : originals.keySet()) {
            records.computeIfAbsent(each.partition(), same -> new ArrayList<>()).add(originals.get(each));
            String field =
                    ":" + each.partition().topicId() + ":" + each.partition().partition();
            entry.computeIfAbsent(field, same -> new ArrayList<>()).add(each.offset());
        }
        sender.send(
                records,
                hasTimeOfRun,
                earlier == null ? null : earlier.intent(),
                intent -> positions.put(name, intent.addedTo(entry)));
        positions.put(name, entry);
    }

    /** After {@link #contains} was asked for each letter that retention has left. */
    void forgetUnused() throws IOException, InterruptedException {
        for (String name : unused) {
            positions.put(name, Map.of());
        }
    }
}
