package io.highwater.cli.copy;

import io.highwater.cli.client.InternalTopics;
import io.highwater.cli.records.Origin;
import io.highwater.cli.transfer.RawRecord;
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
 * @param isCopyExact whether that copy has the original's bytes
 * @param originalTimestamp -1 if the letter does not say
 */
record DeadLetter(
        Place place,
        long timestamp,
        String group,
        Place original,
        boolean hasTopicId,
        long checksum,
        boolean isCopyExact,
        long originalTimestamp) {
    static final long NO_COPY = -1;

    /** Null for any other record. */
    static @Nullable DeadLetter of(TopicIdPartition partition, RawRecord record) {
        List<Header> headers = record.headers();
        LetterFormat format = LetterFormat.of(headers);
        if (format == null) {
            return null;
        }
        String topic = format.topic(headers);
        long index = format.number(headers, "partition");
        long offset = format.number(headers, "offset");
        if (topic == null
                || index < 0
                || index > Integer.MAX_VALUE
                || offset < 0
                || !Topic.isValid(topic)
                || InternalTopics.contains(topic)) {
            return null;
        }
        String id = format == LetterFormat.SHARE_GROUP ? Origin.last(headers, LetterFormat.TOPIC_ID) : null;
        if (id != null && !id.matches("[\\w-]{22}")) {
            return null;
        }
        return new DeadLetter(
                new Place(partition, record.offset()),
                record.timestamp(),
                format.group(headers).intern(),
                new Place(
                        new TopicIdPartition(
                                id == null ? Uuid.ZERO_UUID : Uuid.fromString(id), (int) index, topic.intern()),
                        offset),
                id != null,
                record.key() == null && record.value() == null ? NO_COPY : record.checksum(),
                !format.isSpring(),
                format.isSpring() ? format.number(headers, "timestamp") : -1);
    }

    /**
     * The original as the letter has it: without the last header of each name that the letter adds. It gets the given
     * time, because retention has just deleted records that are as old as the letter.
     */
    static RawRecord copyIn(RawRecord letter, long nowMs) {
        List<Header> headers = new ArrayList<>(letter.headers());
        LetterFormat format = Objects.requireNonNull(LetterFormat.of(headers));
        Set<String> removed = new HashSet<>();
        for (int i = headers.size() - 1; i >= 0; i--) {
            String name = headers.get(i).key();
            if (format.adds(name) && removed.add(name)) {
                headers.remove(i);
            }
        }
        return RawRecord.of(0, nowMs, letter.codec(), letter.key(), letter.value(), headers.toArray(Header[]::new));
    }

    /** A letter without an id is taken to be for the topic that has the name now. */
    DeadLetter assuming(Uuid topicId) {
        return hasTopicId
                ? this
                : new DeadLetter(
                        place,
                        timestamp,
                        group,
                        original.inTopic(topicId),
                        false,
                        checksum,
                        isCopyExact,
                        originalTimestamp);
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
        if (originalTimestamp >= 0 && originalTimestamp != found.timestamp()) {
            return Unsent.REPLACED;
        } else if (checksum != NO_COPY && (isCopyExact || checksum == found.checksum())) {
            return checksum == found.checksum() ? null : Unsent.REPLACED;
        } else if (originalTimestamp >= 0) {
            return null;
        }
        return !hasTopicId && found.timestamp() > timestamp ? Unsent.NEWER_THAN_LETTER : null;
    }
}
