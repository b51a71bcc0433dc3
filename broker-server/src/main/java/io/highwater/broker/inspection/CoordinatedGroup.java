package io.highwater.broker.inspection;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One group, as its coordinator knows it.
 *
 * @param id its name
 * @param type classic, consumer, ...
 * @param state as Kafka names it
 * @param members how many, -1 if that is not known
 * @param committed what it has committed
 * @param assigned all members with their partitions; none if they did not fit into the answer, or were not wanted
 * @param offsetsUnknown whether offsets could not be read, so that {@code committed} lacks some or all
 */
public record CoordinatedGroup(
        String id,
        String type,
        String state,
        int members,
        List<Committed> committed,
        List<AssignedMember> assigned,
        boolean offsetsUnknown) {

    /** One whose offsets were read. */
    public CoordinatedGroup(
            String id,
            String type,
            String state,
            int members,
            List<Committed> committed,
            List<AssignedMember> assigned) {
        this(id, type, state, members, committed, assigned, false);
    }

    /**
     * How far a group has come in a partition. {@link LogRange#lagOf} gives its lag.
     *
     * @param topic its topic
     * @param partition its index
     * @param offset what it reads next; of a share group, the first record that is not finished
     * @param shareLag the records that a share group has not finished; null for other groups, and if it is not known
     */
    public record Committed(
            String topic,
            int partition,
            long offset,
            @Nullable Long shareLag) {
        /** Of a group that reads in order. */
        public Committed(String topic, int partition, long offset) {
            this(topic, partition, offset, null);
        }
    }
}
