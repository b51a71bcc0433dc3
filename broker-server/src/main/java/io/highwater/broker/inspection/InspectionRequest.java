package io.highwater.broker.inspection;

import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * What a broker is asked about itself, by another broker or by its own console.
 *
 * @param replicas replicas whose state is wanted, at most {@link #MOST_REPLICAS}
 * @param positions where groups stand in partitions that the broker leads, at most {@link #MOST_POSITIONS}
 * @param events which events are wanted; null for none
 * @param isrChanges which changes of in-sync replicas are wanted; null for none
 * @param groups whether the groups that it coordinates are wanted
 * @param transactions whether the open transactions that it coordinates are wanted
 * @param acks whether topics are wanted that clients write to without acks=all
 * @param groupFacts what is wanted about why groups rebalance or stand still; null for nothing
 * @param node what is wanted about the broker itself; null for nothing
 * @param groupsAfter with {@code groups}: only those whose ids sort after this one; null for the first ones
 * @param groupNames with {@code groups}: only those with these names; null for all
 */
public record InspectionRequest(
        List<PartitionName> replicas,
        List<Position> positions,
        @Nullable EventFilter events,
        @Nullable IsrFilter isrChanges,
        boolean groups,
        boolean transactions,
        boolean acks,
        @Nullable GroupQuery groupFacts,
        @Nullable NodeQuery node,
        @Nullable String groupsAfter,
        @Nullable GroupNames groupNames) {
    /** More in one request are cut off. */
    public static final int MOST_REPLICAS = 1_000;

    /** More in one request are cut off. */
    public static final int MOST_POSITIONS = 10_000;

    /** Only whether it answers. */
    public static final InspectionRequest NOTHING =
            new InspectionRequest(List.of(), List.of(), null, null, false, false, false);

    /** With the first groups, if any. */
    public InspectionRequest(
            List<PartitionName> replicas,
            List<Position> positions,
            @Nullable EventFilter events,
            @Nullable IsrFilter isrChanges,
            boolean groups,
            boolean transactions,
            boolean acks,
            @Nullable GroupQuery groupFacts,
            @Nullable NodeQuery node) {
        this(replicas, positions, events, isrChanges, groups, transactions, acks, groupFacts, node, null, null);
    }

    /** Without a question about the broker itself. */
    public InspectionRequest(
            List<PartitionName> replicas,
            List<Position> positions,
            @Nullable EventFilter events,
            @Nullable IsrFilter isrChanges,
            boolean groups,
            boolean transactions,
            boolean acks,
            @Nullable GroupQuery groupFacts) {
        this(replicas, positions, events, isrChanges, groups, transactions, acks, groupFacts, null);
    }

    /** Without a question about why groups rebalance. */
    public InspectionRequest(
            List<PartitionName> replicas,
            List<Position> positions,
            @Nullable EventFilter events,
            @Nullable IsrFilter isrChanges,
            boolean groups,
            boolean transactions,
            boolean acks) {
        this(replicas, positions, events, isrChanges, groups, transactions, acks, null);
    }

    /**
     * A place in a partition.
     *
     * @param topic its topic
     * @param partition its index
     * @param offset what is read next
     */
    public record Position(String topic, int partition, long offset) {
        /** Refuses what JSON without a topic becomes. */
        public Position {
            PartitionName.requireTopic(topic);
        }

        /** A place behind all records, for those who want the high watermark alone. */
        public static Position atEnd(PartitionName name) {
            return new Position(name.topic(), name.partition(), Long.MAX_VALUE);
        }
    }

    /**
     * Which groups are wanted.
     *
     * @param id only this one; null for any
     * @param part of the id, in lower case; null for any
     */
    public record GroupNames(@Nullable String id, @Nullable String part) {}

    /** Whether the group with this id is asked for. */
    public boolean wantsGroup(String id) {
        if (groupsAfter != null && id.compareTo(groupsAfter) <= 0) {
            return false;
        }
        return groupNames == null
                || ((groupNames.id == null || groupNames.id.equals(id))
                        && (groupNames.part == null
                                || id.toLowerCase(Locale.ROOT).contains(groupNames.part)));
    }

    /** The same with a question about the broker itself. */
    public InspectionRequest with(NodeQuery query) {
        return new InspectionRequest(
                replicas,
                positions,
                events,
                isrChanges,
                groups,
                transactions,
                acks,
                groupFacts,
                query,
                groupsAfter,
                groupNames);
    }

    /** Asks for the state of replicas. */
    public static InspectionRequest replicas(List<PartitionName> names) {
        return new InspectionRequest(names, List.of(), null, null, false, false, false);
    }

    /** Asks what follows these places. */
    public static InspectionRequest positions(List<Position> positions) {
        return new InspectionRequest(List.of(), positions, null, null, false, false, false);
    }

    /** Asks for events. */
    public static InspectionRequest events(EventFilter filter) {
        return new InspectionRequest(List.of(), List.of(), filter, null, false, false, false);
    }

    /** Asks for changes of in-sync replicas. */
    public static InspectionRequest isrChanges(IsrFilter filter) {
        return new InspectionRequest(List.of(), List.of(), null, filter, false, false, false);
    }

    /** Asks for the groups that it coordinates: those after this id, or with null the first ones. */
    public static InspectionRequest coordinatedGroups(@Nullable String after, @Nullable GroupNames names) {
        return new InspectionRequest(List.of(), List.of(), null, null, true, false, false, null, null, after, names);
    }

    /** Asks why groups rebalance or stand still. */
    public static InspectionRequest groupFacts(GroupQuery query) {
        return new InspectionRequest(List.of(), List.of(), null, null, false, false, false, query);
    }

    /** Asks for the open transactions that it coordinates. */
    public static InspectionRequest openTransactions() {
        return new InspectionRequest(List.of(), List.of(), null, null, false, true, false);
    }

    /** Asks for topics that clients write to without acks=all. */
    public static InspectionRequest weakAcks() {
        return new InspectionRequest(List.of(), List.of(), null, null, false, false, true);
    }
}
