package io.highwater.testkit;

import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.api.Client;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AlterPartitionRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * Finds the topics of a request. Keeps those of fetch sessions, because a Fetch in a session contains only changes. Any
 * thread.
 */
final class RequestTopics {
    private static final Set<ApiKeys> KNOWN = EnumSet.of(
            ApiKeys.PRODUCE,
            ApiKeys.FETCH,
            ApiKeys.LIST_OFFSETS,
            ApiKeys.METADATA,
            ApiKeys.OFFSET_COMMIT,
            ApiKeys.OFFSET_FOR_LEADER_EPOCH,
            ApiKeys.CREATE_TOPICS,
            ApiKeys.DELETE_RECORDS,
            ApiKeys.ALTER_PARTITION);

    private final Function<Uuid, @Nullable String> names;
    /** The partitions of each connection's session. A value belongs to the event loop of its connection. */
    private final Map<String, Map<Topic, Set<Integer>>> fetched = new ConcurrentHashMap<>();

    /** The name or the id may be missing. */
    record Topic(@Nullable String name, Uuid id) {}

    /** @param names of topics, by id */
    RequestTopics(Function<Uuid, @Nullable String> names) {
        this.names = names;
    }

    static void requireKnown(ApiKeys api) {
        if (!KNOWN.contains(api)) {
            throw new IllegalArgumentException(
                    "requests of " + api.name + " cannot be selected by topic, only those of " + KNOWN);
        }
    }

    /** Removes all sessions. */
    void clear() {
        fetched.clear();
    }

    Set<String> of(ApiRequest request) {
        ApiMessage body = request.body();
        if (body instanceof FetchRequestData fetch) {
            Map<Topic, Set<Integer>> session = session(request.client(), fetch.sessionEpoch() > 0);
            fetch.topics()
                    .forEach(topic -> topic.partitions()
                            .forEach(one ->
                                    in(session, topic.topic(), topic.topicId()).add(one.partition())));
            fetch.forgottenTopicsData()
                    .forEach(topic -> topic.partitions().forEach(in(session, topic.topic(), topic.topicId())::remove));
            session.values().removeIf(Set::isEmpty);
            return named(session.keySet().stream());
        }
        if (body instanceof ShareFetchRequestData fetch) {
            Map<Topic, Set<Integer>> session = session(request.client(), fetch.shareSessionEpoch() != 0);
            fetch.topics()
                    .forEach(topic -> topic.partitions()
                            .forEach(one -> in(session, "", topic.topicId()).add(one.partitionIndex())));
            fetch.forgottenTopicsData()
                    .forEach(topic -> topic.partitions().forEach(in(session, "", topic.topicId())::remove));
        }
        return KNOWN.contains(request.api()) ? named(topics(body)) : Set.of();
    }

    /** The partitions that the last fetch of this connection reads. On its event loop. */
    Map<Topic, Set<Integer>> fetchedBy(Client client) {
        return fetched.getOrDefault(client.connectionId(), Map.of());
    }

    /** All known clients use a session on one connection only. */
    private Map<Topic, Set<Integer>> session(Client client, boolean goesOn) {
        String connection = client.connectionId();
        Map<Topic, Set<Integer>> session = goesOn ? fetched.get(connection) : null;
        if (session == null) {
            session = new HashMap<>();
            if (fetched.put(connection, session) == null) {
                client.closed().onComplete(closed -> fetched.remove(connection));
            }
        }
        return session;
    }

    private static Set<Integer> in(Map<Topic, Set<Integer>> session, String name, Uuid id) {
        return session.computeIfAbsent(new Topic(name, id), topic -> new HashSet<>());
    }

    private static Stream<Topic> topics(ApiMessage body) {
        if (body instanceof ProduceRequestData produce) {
            return produce.topicData().stream().map(topic -> new Topic(topic.name(), topic.topicId()));
        } else if (body instanceof AlterPartitionRequestData alter) {
            return alter.topics().stream().map(topic -> new Topic(null, topic.topicId()));
        } else if (body instanceof ListOffsetsRequestData list) {
            return list.topics().stream().map(topic -> new Topic(topic.name(), Uuid.ZERO_UUID));
        } else if (body instanceof MetadataRequestData metadata) {
            return metadata.topics() == null
                    ? Stream.of()
                    : metadata.topics().stream().map(topic -> new Topic(topic.name(), topic.topicId()));
        } else if (body instanceof OffsetCommitRequestData commit) {
            return commit.topics().stream().map(topic -> new Topic(topic.name(), topic.topicId()));
        } else if (body instanceof OffsetForLeaderEpochRequestData epochs) {
            return epochs.topics().stream().map(topic -> new Topic(topic.topic(), Uuid.ZERO_UUID));
        } else if (body instanceof CreateTopicsRequestData create) {
            return create.topics().stream().map(topic -> new Topic(topic.name(), Uuid.ZERO_UUID));
        } else if (body instanceof DeleteRecordsRequestData delete) {
            return delete.topics().stream().map(topic -> new Topic(topic.name(), Uuid.ZERO_UUID));
        }
        return Stream.of();
    }

    private Set<String> named(Stream<Topic> topics) {
        return topics.map(this::name).filter(name -> !name.isEmpty()).collect(Collectors.toSet());
    }

    /** Empty if it is unknown. */
    String name(Topic topic) {
        String name = topic.name;
        if (name == null || name.isEmpty()) {
            name = topic.id.equals(Uuid.ZERO_UUID) ? null : names.apply(topic.id);
        }
        return name == null ? "" : name;
    }
}
