package io.highwater.broker.inspection;

import java.util.Arrays;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The causes that conditions, notes and the findings of {@code why} name. The tables of docs/reference/causes.md are
 * generated from them. The names are part of the HTTP API.
 *
 * <p>Records that nodes exchange have the name as a string, because it can also be one of Kafka's errors, or a cause of
 * another release. Such a name is passed on as it is, and has no trait.
 */
public enum Cause {
    LOGIN_FAILED(Section.CLIENTS, "Authentication has failed."),
    LOGIN_MISSING(Section.CLIENTS, "A client has not authenticated."),
    LOGIN_EXPIRED(Section.CLIENTS, "A client's SASL session has ended."),
    TLS_FAILED(Section.CLIENTS, "A TLS handshake has failed."),
    TLS_ON_PLAIN_PORT(Section.CLIENTS, "A client uses TLS, and the listener does not."),
    PLAIN_ON_TLS_PORT(Section.CLIENTS, "The listener uses TLS, and a client does not."),
    HTTP_ON_KAFKA_PORT(Section.CLIENTS, "A client has sent HTTP to a Kafka listener."),
    CLIENT_ON_CONTROLLER_PORT(
            Section.CLIENTS,
            "A producer or consumer has connected to the controller's port of a node that is also a broker. A Java client is recognized only if its client id has the word `producer` or `consumer`, as it does by default."),
    REQUEST_TOO_LARGE(Section.CLIENTS, "A request exceeds a limit of the broker."),
    REQUEST_MALFORMED(Section.CLIENTS, "A request cannot be parsed."),
    CLIENT_STALLED(Section.CLIENTS, "A client does not read its responses, or does not finish a request."),
    CONNECTION_LIMIT(Section.CLIENTS, "A limit on the number of connections is reached."),
    CONNECTION_RATE(Section.CLIENTS, "A client opens connections too fast."),
    CONNECTION_EVICTED(Section.CLIENTS, "A connection was closed to make room for another."),
    QUOTA_THROTTLED(Section.CLIENTS, "A client exceeds a quota."),
    ADDRESS_UNKNOWN(Section.CLIENTS, "An advertised address does not resolve where the command runs."),
    ADDRESS_UNREACHABLE(Section.CLIENTS, "An advertised address does not work from the machine on which `why` runs."),
    ADDRESS_OF_OTHER_NODE(
            Section.CLIENTS, "An advertised address leads to a controller, another broker or another cluster."),

    RACK_FENCED(Section.NODES, "All brokers of a rack are fenced. Each also has a finding `BROKER_FENCED`."),
    RACK_SILENT(
            Section.NODES,
            "The brokers of a rack that are not fenced all fail to respond over HTTP. This counts as trouble only if there are other signs that they are down."),
    NO_ACTIVE_CONTROLLER(Section.NODES, "No active controller answers the node that was asked."),
    CONTROLLER_SILENT(Section.NODES, "There is an active controller, but another voter does not answer."),
    METADATA_BEHIND(
            Section.NODES,
            "The node that was asked is a dedicated controller, and has not caught up with the leader of the quorum."),
    CONTROLLERS_UNLISTED(
            Section.NODES,
            "The settings of a voter name no other controller, so it [could begin a second cluster](../operate/add-and-remove-nodes.md#add-or-remove-a-controller) on an empty disk. This does not count as trouble. Controllers of Kafka are not checked."),
    BROKER_DOWN(Section.NODES, "A broker answers nobody, and there is no active controller to fence it."),
    BROKER_FENCED(Section.NODES, "The controller has fenced a broker."),
    BROKER_STOPPING(Section.NODES, "A broker is in a controlled shutdown."),
    BROKER_CORDONED(
            Section.NODES,
            "All log directories of a broker are cordoned, so it gets no new replicas. This does not count as trouble."),
    BROKER_FLAPS(
            Section.NODES,
            "A broker fails and returns repeatedly, so it waits longer each time before it becomes a leader."),
    BROKER_CUT_OFF(
            Section.NODES, "A broker has lost contact with both the controller and its followers, and refuses writes."),
    BROKER_HANDED_OVER(
            Section.NODES,
            "A broker has taken some or all of its replicas out of service, because of a problem with a disk or because its followers could not reach it."),
    NODE_LOGIN_REFUSED(
            Section.NODES, "A node runs, but [refuses the login of another](../troubleshoot/refused-node.md)."),
    FAILOVER_SLOW(
            Section.NODES,
            "A controller [cannot connect to a broker](../concepts/network-faults.md#how-a-crash-is-detected), so it would notice a crash of that broker late."),
    LINK_BROKEN(Section.NODES, "One broker cannot fetch from another, or cannot reach it."),
    STEP_MODE(Section.NODES, "[Step mode](http.md#step-mode) holds fetches. This does not count as trouble."),
    CERTIFICATE_INVALID(Section.NODES, "A listener's certificate has expired, or is not valid yet."),
    RENEWAL_REFUSED(
            Section.NODES,
            "A node cannot use a [new certificate](authentication-and-plugins.md#new-certificates), truststore or token for metrics, and keeps the old one."),
    DISK_STALLED(Section.NODES, "A disk hangs, or is very slow."),
    DISK_FULL(
            Section.NODES,
            Trait.OUTAGE,
            "A disk is full. Another finding names the partitions that cannot be written."),
    DIRECTORY_OFFLINE(Section.NODES, "A log directory has failed."),
    REPLICAS_OFFLINE(Section.NODES, "Replicas have failed, although their log directory works."),
    MEMORY_SHORT(Section.NODES, "Clients have waited for a memory pool."),
    STATE_LIMIT(Section.NODES, "A broker has no room for new state, such as groups or partitions."),
    SEGMENTS_EVICTED(
            Section.NODES,
            "For 30 s, a broker has closed more than ten segments a second because it [lacks files or mappings](limits.md#open-segments)."),
    STATE_TOPIC_MISSING(
            Section.NODES,
            "The controller has refused to create the topic of groups, of transactions or of share groups. Usually its replication factor is higher than the number of brokers."),
    COORDINATOR_FAILED(
            Section.NODES,
            "A broker could not load a partition of the topic of groups, of transactions or of share groups. What is stored in that partition cannot be used, and requests to list it fail."),
    RESTORE_UNFINISHED(Section.NODES, "The restore of the cluster, or of a topic, is not finished."),

    PARTITION_OFFLINE(
            Section.PARTITIONS, Trait.OUTAGE, "A partition has no leader, or its leader's replica is offline."),
    LEADER_SILENT(
            Section.PARTITIONS,
            Trait.OUTAGE,
            "The leader does not answer, and there is no active controller to elect another."),
    UNDER_MIN_ISR(Section.PARTITIONS, Trait.OUTAGE, "Fewer replicas are in sync than `min.insync.replicas`."),
    WRITES_WAIT(
            Section.PARTITIONS, Trait.OUTAGE, "Writes wait for a follower that is in the ISR, but does not keep up."),
    RECORDS_DAMAGED(Section.PARTITIONS, Trait.OUTAGE, "The leader has found corrupt records."),
    TIERING_FAILED(Section.PARTITIONS, Trait.OUTAGE, "Tiered storage fails for a partition."),
    UNDER_REPLICATED(Section.PARTITIONS, "Replicas are out of sync."),
    REPLICA_BEHIND(
            Section.PARTITIONS,
            "Says how far a broker's out-of-sync replicas are behind, whether they are catching up, and what slows them down, such as a throttle. It is not reported for a fenced broker."),
    ELECTION_WAITS(Section.PARTITIONS, "What the election for a partition without a leader waits for."),
    REASSIGNMENT_WAITS(Section.PARTITIONS, "What a reassignment waits for."),
    PREFERRED_LEADER_WAITS(Section.PARTITIONS, "The preferred replica is in sync, but does not lead."),
    BROKER_DRAINED(Section.PARTITIONS, "A broker is drained. This does not count as trouble."),
    REPLICAS_MOVING(
            Section.PARTITIONS,
            "The balancer [moves replicas](../operate/balancing.md). This does not count as trouble."),
    MOVE_STALLED(Section.PARTITIONS, "A move cannot start or advance. This does not count as trouble."),

    CONTENTS(
            Section.CONTENT,
            "The topic's number of records, its size, and when its leaders' files were last written. After a reassignment, that can be the time when the replica was copied."),
    NEVER_WRITTEN(Section.CONTENT, "The topic has never had a record."),
    LOG_START(Section.CONTENT, "How many records are gone, and when and why the last ones were deleted."),
    RETENTION_TIME(Section.CONTENT, "What `retention.ms` deletes, and when."),
    RETENTION_SIZE(Section.CONTENT, "What `retention.bytes` deletes, and when."),
    COMPACTION(Section.CONTENT, "Whether and when the topic is compacted."),
    LAG(Section.CONTENT, "The partitions in which a group lags."),
    READING_BEGAN(
            Section.CONTENT,
            "The offset at which the group began, because it had no committed offset, or the records at that offset had been deleted."),
    RECORDS_SKIPPED(
            Section.CONTENT,
            "Reported instead of `READING_BEGAN` if the group has [skipped records](../troubleshoot/no-records.md) by beginning at that offset."),
    START_UNKNOWN(Section.CONTENT, "It is not known where the group began."),
    OFFSETS_SET(
            Section.CONTENT,
            "A client outside the group, such as `kafka-consumer-groups.sh`, has changed the offsets of a group that once had members."),
    OFFSETS_EXPIRED(Section.CONTENT, "The group's offsets have expired."),

    MEMBER(Section.ACTORS, "What a member subscribes to, and which partitions it has."),
    SUBSCRIPTIONS_DIFFER(Section.ACTORS, "The members subscribe to different topics."),
    LAST_COMMITS(Section.ACTORS, "Who made the group's last commits."),
    COMMIT_WENT_BACK(Section.ACTORS, "A client has committed a lower offset than the one before."),
    TOPIC_CREATED(
            Section.ACTORS,
            "Says who created the topic, when, and whether it was created automatically. If no broker remembers that, it gives the age of the topic's logs."),
    TOPIC_GROWN(Section.ACTORS, "Who has added partitions."),
    TOPIC_DELETED(Section.ACTORS, "Who has deleted the topic."),

    COORDINATOR_OFFLINE(Section.PROGRESS, Trait.OUTAGE, "The partition that stores the group has no leader."),
    COORDINATOR_MOVED(Section.PROGRESS, "Another broker has become the group's coordinator."),
    MEMBER_REPEATS(
            Section.PROGRESS,
            "A committed offset does not advance, and the member that reads the partition fetches the same offset again and again."),
    MEMBER_NOT_FETCHING(
            Section.PROGRESS,
            "A committed offset does not advance, and the member that should read the partition sends no fetch requests."),
    COMMIT_STALLED(Section.PROGRESS, "A commit does not move for another reason."),
    COMMIT_AHEAD(Section.PROGRESS, "A committed offset is beyond the end of the log."),
    FALLING_BEHIND(Section.PROGRESS, "The group commits more slowly than records are written."),
    STAYS_BEHIND(Section.PROGRESS, "The group is behind, and commits about as fast as records are written."),
    CATCHING_UP(Section.PROGRESS, "The group is behind, and commits faster than records are written."),
    PROGRESS_UNKNOWN(Section.PROGRESS, "It is too early to say whether the commits move."),
    NO_COMMITS(Section.PROGRESS, "A partition has records, but no commit of the group."),
    NO_MEMBERS(Section.PROGRESS, "The group has no members."),
    IDLE_MEMBERS(Section.PROGRESS, "The group has more members than partitions."),
    NOT_ASSIGNED(Section.PROGRESS, "No member is assigned a partition in which records wait."),
    TOPIC_MISSING(Section.PROGRESS, "The group subscribes to a topic that does not exist."),
    STREAMS_NOT_READY(Section.PROGRESS, "The coordinator tells the members of a streams group why it cannot work."),
    OPEN_TRANSACTION(
            Section.PROGRESS,
            "An open transaction blocks the group's position, or holds its offset commit. A broker cannot tell whether the group uses `read_committed`."),
    UNACKNOWLEDGED_RECORD(
            Section.PROGRESS, "A share group's oldest unacknowledged record in a partition stays unacknowledged."),
    DEAD_LETTERS_WAIT(
            Section.PROGRESS,
            "A share group [cannot write its dead letters](../operate/share-groups.md#dead-letters), and keeps their records in flight."),
    DEAD_LETTERS_LOST(
            Section.PROGRESS,
            "A share group has archived records [without their dead letters](../operate/share-groups.md#lost-dead-letters). This counts as trouble for five minutes, and is reported for an hour."),
    RECORDS_DELETED(
            Section.PROGRESS,
            "Records were deleted before the group read them: its commit, or a fetch of a member, is before the start of the log."),
    READER(Section.PROGRESS, "In the output of `why topic`, a group that reads the topic and has no problem."),

    MEMBER_JOINED(Section.REBALANCES, "A member has joined."),
    MEMBER_LEFT(Section.REBALANCES, "A member has left."),
    MEMBER_REJOINED(Section.REBALANCES, "A member has asked for a new assignment."),
    SESSION_TIMED_OUT(Section.REBALANCES, "A member was removed, because it sent no heartbeat."),
    REBALANCE_TIMED_OUT(Section.REBALANCES, "A member was removed, because it did not finish a rebalance in time."),
    POLL_INTERVAL_EXCEEDED(
            Section.REBALANCES,
            "A member left because it did not poll in time. Only the classic Java consumer says so. For other clients the cause is `MEMBER_LEFT`."),
    SUBSCRIPTION_CHANGED(Section.REBALANCES, "A member has changed its subscription."),
    PARTITIONS_ADDED(Section.REBALANCES, "A subscribed topic has got more partitions."),
    TOPICS_CHANGED(Section.REBALANCES, "A subscribed topic was created or deleted, or its racks have changed."),
    REBALANCE_HELD_UP(Section.REBALANCES, "A member knows of the rebalance and does not join, or is silent."),
    MEMBER_SILENT(Section.REBALANCES, "A member sends no heartbeats, and its session has not ended yet."),
    MEMBER_FLAPS(
            Section.REBALANCES,
            "A member with the same client id and host leaves and comes back again and again. A job that runs often looks the same, so this is trouble only if the member times out, or if commits do not move."),
    MEMBER_REFUSED(
            Section.REBALANCES,
            "The coordinator has refused a client of a group that exists: for a duplicate `group.instance.id`, assignors that do not match, a full group, or a similar mistake."),
    OTHER(
            Section.REBALANCES,
            "The coordinator had a reason of its own, such as a changed setting, or the reason is not known.");

    private static final Map<String, Cause> BY_NAME =
            Arrays.stream(values()).collect(Collectors.toUnmodifiableMap(Cause::name, Function.identity()));

    /** The sections of the manual's page, in their order. */
    public enum Section {
        CLIENTS,
        NODES,
        PARTITIONS,
        CONTENT,
        ACTORS,
        PROGRESS,
        REBALANCES
    }

    private enum Trait {
        NONE,
        OUTAGE
    }

    private final Section section;
    private final Trait trait;
    private final String meaning;

    Cause(Section section, String meaning) {
        this(section, Trait.NONE, meaning);
    }

    Cause(Section section, Trait trait, String meaning) {
        this.section = section;
        this.trait = trait;
        this.meaning = meaning;
    }

    /** Empty if this release has no cause of that name. */
    public static Optional<Cause> named(String name) {
        return Optional.ofNullable(BY_NAME.get(name));
    }

    /** Whether a record's cause is one of these. */
    public static boolean isAmong(Collection<Cause> causes, String name) {
        return named(name).filter(causes::contains).isPresent();
    }

    /** Whether a record's cause is this one. */
    public boolean is(String name) {
        return name().equals(name);
    }

    /** Whether it says that a partition does not work, whatever its clients do. */
    public boolean isOutage() {
        return trait == Trait.OUTAGE;
    }

    public Section section() {
        return section;
    }

    /** Sentences in Markdown. */
    public String meaning() {
        return meaning;
    }
}
