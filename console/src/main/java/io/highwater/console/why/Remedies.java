package io.highwater.console.why;

import io.highwater.broker.inspection.Cause;
import io.highwater.broker.inspection.journal.RefusalReport;
import io.highwater.broker.inspection.journal.RefusalReport.Subject;
import io.highwater.text.Phrases;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** What the cause of a {@link RefusalReport} means, and what to do about it. Pure. */
final class Remedies {
    private static final String QUOTA =
            "The client is above a quota of its user or its client id. kafka-configs.sh shows and changes quotas.";

    private Remedies() {}

    /** For every cause. Where an error has several reasons, this names all; {@link RefusalFindings} may know which. */
    static String of(RefusalReport refusal) {
        Errors error = RefusalWeight.errorOf(refusal.cause());
        if (error == null || error == Errors.NONE) {
            return ofOwnCause(Cause.named(refusal.cause()).orElse(Cause.OTHER));
        }
        String known = ofConnection(error);
        known = known != null ? known : ofRecords(refusal, error);
        known = known != null ? known : ofGroupOrTransaction(error);
        known = known != null ? known : ofAdministration(refusal, error);
        return known != null ? known : ofOtherError(refusal, error);
    }

    private static String ofOwnCause(Cause cause) {
        return switch (cause) {
            case LOGIN_FAILED ->
                "The authentication failed. Check the client's user and password, or its token, in sasl.jaas.config. SCRAM also fails with librdkafka before 2.6.1.";
            case LOGIN_MISSING ->
                "This listener needs a SASL login. Set the client's security.protocol, sasl.mechanism and sasl.jaas.config. If they are set, its login was too slow.";
            case LOGIN_EXPIRED ->
                "The client did not log in again within connections.max.reauth.ms, or the life of its token. It may be too old for that, have been paused, or get no new token.";
            case TLS_FAILED ->
                "The client must trust the broker's certificate and find the host's name in it. With ssl.client.auth, the broker must trust the client's too. Both need a common TLS version and cipher suite.";
            case TLS_ON_PLAIN_PORT ->
                "The client uses TLS, and the listener does not. Change the client's security.protocol, or its port.";
            case PLAIN_ON_TLS_PORT ->
                "Set the client's security.protocol to SSL or SASL_SSL, or use the port of another listener.";
            case HTTP_ON_KAFKA_PORT ->
                "This port speaks Kafka's protocol. Point probes, scrapers and browsers at highwater.http.port.";
            case CLIENT_ON_CONTROLLER_PORT ->
                "This is the port of a controller, which has no records. Correct the client's bootstrap.servers, or the broker's advertised.listeners.";
            case REQUEST_TOO_LARGE ->
                "The request is too large. Lower the client's max.request.size, or raise the limit that is named.";
            case REQUEST_MALFORMED -> "Check that this is a client of Kafka, and that no proxy changes its bytes.";
            case CLIENT_STALLED -> "Check whether the client hangs, or its network drops packets.";
            case CONNECTION_LIMIT -> "Check whether the client leaks connections, or raise the limit.";
            case CONNECTION_RATE -> "Let the client keep its connections open. If its address has a quota, raise that.";
            case CONNECTION_EVICTED -> "The client connects again. Look for a client that leaks connections.";
            case QUOTA_THROTTLED -> QUOTA;
            default -> "The logs of the broker and of the client say more.";
        };
    }

    private static @Nullable String ofConnection(Errors error) {
        return switch (error) {
            case UNSUPPORTED_SASL_MECHANISM ->
                "Set the client's sasl.mechanism to one of the listener's sasl.enabled.mechanisms.";
            case ILLEGAL_SASL_STATE ->
                "The client logs in with SASL where the listener expects no login, or sends the steps of its login out of order. Check its security.protocol and its port.";
            case UNSUPPORTED_VERSION ->
                "The client is too old or too new for this request, it uses the port of a controller, or the request needs a feature that is off.";
            case THROTTLING_QUOTA_EXCEEDED -> QUOTA;
            default -> null;
        };
    }

    private static String ofTooLarge(RefusalReport refusal) {
        if (!refusal.api().equals("Produce")) {
            return "The request, its response or what it stores is too large.";
        }
        return refusal.message().contains("on this heap")
                ? "The records are too large for the broker's heap. Send smaller batches, or raise HIGHWATER_HEAP."
                : "The records are too large. Raise the topic's max.message.bytes, or send smaller batches.";
    }

    private static @Nullable String ofRecords(RefusalReport refusal, Errors error) {
        return switch (error) {
            case MESSAGE_TOO_LARGE -> ofTooLarge(refusal);
            case RECORD_LIST_TOO_LARGE -> "Raise the topic's segment.bytes, or send smaller batches.";
            case INVALID_RECORD -> "The producer must change its records; sending them again does not help.";
            case INVALID_TIMESTAMP ->
                "Check the clocks of the broker and of the producer, and that timestamps are in milliseconds.";
            case CORRUPT_MESSAGE ->
                "A batch is damaged. If it is being written, check the producer and its network; otherwise see the broker's log.";
            case UNKNOWN_TOPIC_OR_PARTITION ->
                "The topic or the partition does not exist. Check the name, or create the topic. A first use creates it only if"
                        + " auto.create.topics.enable and the client allow that, and there are brokers for default.replication.factor.";
            case UNKNOWN_TOPIC_ID, INCONSISTENT_TOPIC_ID ->
                "The topic was deleted, and perhaps created again, or the broker had not learned of it yet. Restart the client if it does not notice.";
            case INVALID_TOPIC_EXCEPTION ->
                "A topic's name has up to 249 letters, digits, dots, hyphens and underscores, and must differ from others in more than dots and underscores. Clients cannot write to internal topics.";
            case OFFSET_OUT_OF_RANGE ->
                "The offset was deleted by retention or by DeleteRecords, or is beyond the end of the log. A consumer then follows its auto.offset.reset, or fails.";
            case NOT_ENOUGH_REPLICAS, NOT_ENOUGH_REPLICAS_AFTER_APPEND ->
                "Fewer replicas were in sync than min.insync.replicas. The others are down, cut off or behind.";
            case NOT_LEADER_OR_FOLLOWER, FENCED_LEADER_EPOCH ->
                "The client keeps asking a broker that does not lead. The partition has no leader, the metadata are out of date, or an address in advertised.listeners leads to another broker.";
            case LEADER_NOT_AVAILABLE, LISTENER_NOT_FOUND ->
                "A partition has no leader, or its leader does not advertise the listener that the client uses.";
            case KAFKA_STORAGE_ERROR ->
                "A disk of the broker is full, too slow or has failed, or the replica is offline. The broker's log has the cause.";
            case OUT_OF_ORDER_SEQUENCE_NUMBER, UNKNOWN_PRODUCER_ID ->
                "The broker lacks earlier batches of this producer: they have failed or were lost, or its state has expired. If the producer does not recover, create it again.";
            default -> null;
        };
    }

    private static @Nullable String ofGroupOrTransaction(Errors error) {
        return switch (error) {
            case UNKNOWN_MEMBER_ID, ILLEGAL_GENERATION, FENCED_MEMBER_EPOCH, STALE_MEMBER_EPOCH ->
                "The client is not a current member, so its commits fail. It may take longer than max.poll.interval.ms between polls,"
                        + " have lost its session, have missed a rebalance, or commit from outside while the group has members.";
            case REBALANCE_IN_PROGRESS ->
                "The group keeps rebalancing. \"highwater why group\" names the member behind it.";
            case FENCED_INSTANCE_ID -> "Give each client its own group.instance.id.";
            case UNRELEASED_INSTANCE_ID ->
                "Give each client its own group.instance.id. After a crash, the id is taken until the old session times out.";
            case INCONSISTENT_GROUP_PROTOCOL ->
                "Members need a common partition.assignment.strategy. Give different applications different groups.";
            case INVALID_SESSION_TIMEOUT ->
                "Set session.timeout.ms between the broker's group.min.session.timeout.ms and group.max.session.timeout.ms.";
            case GROUP_MAX_SIZE_REACHED ->
                "The group is full. Run fewer members, or raise the broker's max size of groups.";
            case OFFSET_METADATA_TOO_LARGE -> "Commit less metadata, or raise offset.metadata.max.bytes.";
            case NON_EMPTY_GROUP, GROUP_SUBSCRIBED_TO_TOPIC -> "Stop the members of the group first.";
            case INVALID_RECORD_STATE ->
                "The member has acknowledged records that it did not hold: their lock had ended, or their leader had changed. If it is slow, raise share.record.lock.duration.ms.";
            case COORDINATOR_NOT_AVAILABLE, NOT_COORDINATOR, COORDINATOR_LOAD_IN_PROGRESS ->
                "The coordinator's topic is missing, is still being loaded, has no leader or too few replicas in sync, or the client asks a former coordinator.";
            case PRODUCER_FENCED, INVALID_PRODUCER_EPOCH ->
                "Another producer has the same transactional.id, or the transaction took longer than transaction.timeout.ms, or an operator or the coordinator has aborted it.";
            case INVALID_TRANSACTION_TIMEOUT ->
                "Lower the client's transaction.timeout.ms, or raise the broker's transaction.max.timeout.ms.";
            case INVALID_PRODUCER_ID_MAPPING ->
                "The coordinator does not have this producer id for the transactional.id. Another producer has replaced it, it has expired after transactional.id.expiration.ms, or the transaction was lost in a power loss. Create the producer again.";
            case UNSTABLE_OFFSET_COMMIT -> "An open transaction holds the group's offsets until it ends.";
            default -> null;
        };
    }

    private static @Nullable String ofAdministration(RefusalReport refusal, Errors error) {
        Subject subject = refusal.subject();
        return switch (error) {
            case TOPIC_AUTHORIZATION_FAILED -> lacksRight(refusal, "topic", subject.topic());
            case GROUP_AUTHORIZATION_FAILED -> lacksRight(refusal, "group", subject.group());
            case TRANSACTIONAL_ID_AUTHORIZATION_FAILED ->
                lacksRight(refusal, "transactional id", subject.transactionalId());
            case CLUSTER_AUTHORIZATION_FAILED -> lacksRight(refusal, "the cluster", "");
            case SECURITY_DISABLED -> "ACLs need authorizer.class.name on all nodes.";
            case INVALID_REPLICATION_FACTOR ->
                refusal.api().equals("AlterPartitionReassignments")
                        ? "The request forbids a change of the number of replicas."
                        : "A partition needs at least one replica, and each needs its own broker that is not cordoned. One of these must be unfenced.";
            case INVALID_REPLICA_ASSIGNMENT ->
                "An assignment must name distinct brokers that are registered and not cordoned, and as many for each partition. One of them must be unfenced.";
            case INVALID_PARTITIONS -> "A topic has at least one partition, and their number can only grow.";
            case TOPIC_ALREADY_EXISTS -> "The client keeps creating a topic that exists.";
            case TOPIC_DELETION_DISABLED -> "Set delete.topic.enable=true on the controllers.";
            case INVALID_CONFIG -> "Correct the name or the value of the setting.";
            case UNKNOWN_SERVER_ERROR ->
                "The broker has failed in a way that it did not expect. Its log has the cause.";
            default -> null;
        };
    }

    private static String lacksRight(RefusalReport refusal, String kind, String name) {
        String user = refusal.sender().user();
        String operation = switch (refusal.api()) {
            case "Produce", "InitProducerId", "AddPartitionsToTxn", "EndTxn" -> " to Write";
            case "Fetch", "ShareFetch", "JoinGroup", "OffsetCommit" -> " to Read";
            case "ConsumerGroupHeartbeat" -> kind.equals("topic") ? " to Describe" : " to Read";
            case "FindCoordinator", "ListOffsets", "OffsetFetch" -> " to Describe";
            case "Metadata" -> " to Describe or Create";
            default -> " for this request on";
        };
        return (user.isEmpty() ? "The user" : Phrases.quoted(user)) + " is not authorized"
                + (kind.equals("the cluster") ? " for this request on" : operation) + " " + kind
                + (name.isEmpty() ? "" : " " + Phrases.quoted(name))
                + ". Add an ACL with kafka-acls.sh, or remove one that denies it.";
    }

    private static String ofOtherError(RefusalReport refusal, Errors error) {
        if (error == Errors.INVALID_REQUEST) {
            // Kafka's text for it sends the reader to the broker's log, which has nothing.
            return "The client has got the reason, in an InvalidRequestException."
                    + (refusal.api().endsWith("AlterConfigs")
                            ? " Some settings can only be changed in the file, with a restart."
                            : "");
        }
        String meaning = String.valueOf(error.message()).strip();
        return meaning + (meaning.endsWith(".") ? "" : ".")
                + (error.exception() instanceof RetriableException ? " The client retries; its" : " The client's")
                + " log may have " + error.exception().getClass().getSimpleName() + ".";
    }
}
