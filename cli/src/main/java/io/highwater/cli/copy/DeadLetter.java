package io.highwater.cli.copy;

import io.highwater.cli.client.InternalTopics;
import io.highwater.cli.records.Origin;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.internals.Topic;
import org.jspecify.annotations.Nullable;

/**
 * A dead letter without its bytes.
 *
 * @param hasTopicId whether the letter itself names the id in {@code original}. Those of Kafka do not
 * @param checksum of its copy of the original's key and value; {@link #NO_COPY} if it has none
 */
record DeadLetter(Place place, long timestamp, String group, Place original, boolean hasTopicId, long checksum) {
    static final long NO_COPY = -1;

    private static final String TOPIC_ID = "__highwater.topic.id";

    /** Null for any other record. */
    static @Nullable DeadLetter of(TopicIdPartition partition, RawRecord record) {
        List<Header> headers = record.headers();
        Origin origin = Origin.ofDeadLetter(headers);
        String topic = origin == null ? null : origin.topic();
        Integer index = origin == null ? null : origin.partition();
        Long offset = origin == null ? null : origin.offset();
        if (topic == null
                || index == null
                || offset == null
                || !Topic.isValid(topic)
                || InternalTopics.contains(topic)) {
            return null;
        }
        String id = Origin.last(headers, TOPIC_ID);
        if (id != null && !id.matches("[\\w-]{22}")) {
            return null;
        }
        return new DeadLetter(
                new Place(partition, record.offset()),
                record.timestamp(),
                Objects.requireNonNullElse(Origin.last(headers, "__dlq.errors.group"), "")
                        .intern(),
                new Place(
                        new TopicIdPartition(id == null ? Uuid.ZERO_UUID : Uuid.fromString(id), index, topic.intern()),
                        offset),
                id != null,
                record.key() == null && record.value() == null ? NO_COPY : record.checksum());
    }

    /** The original as the letter has it: without the last header of each name that letters add. */
    static RawRecord copyIn(RawRecord letter) {
        List<Header> headers = new ArrayList<>(letter.headers());
        Set<String> removed = new HashSet<>();
        for (int i = headers.size() - 1; i >= 0; i--) {
            String name = headers.get(i).key();
            if ((name.startsWith("__dlq.errors.") || name.equals(TOPIC_ID)) && removed.add(name)) {
                headers.remove(i);
            }
        }
        return RawRecord.of(
                0, letter.timestamp(), letter.codec(), letter.key(), letter.value(), headers.toArray(Header[]::new));
    }

    /** A letter without an id is taken to be for the topic that has the name now. */
    DeadLetter assuming(Uuid topicId) {
        return hasTopicId ? this : new DeadLetter(place, timestamp, group, original.inTopic(topicId), false, checksum);
    }

    /** Of two letters for one place, the one that says more about the record that is there now. */
    DeadLetter or(DeadLetter other) {
        if (hasTopicId && other.hasTopicId) {
            return checksum != NO_COPY ? this : other;
        }
        return timestamp > other.timestamp ? this : other;
    }

    /** Null if the record at the original's place is the one that this letter stands for, as far as can be known. */
    @Nullable
    Unsent doubt(RawRecord found) {
        if (checksum != NO_COPY) {
            return checksum == found.checksum() ? null : Unsent.REPLACED;
        }
        return !hasTopicId && found.timestamp() > timestamp ? Unsent.NEWER_THAN_LETTER : null;
    }
}
