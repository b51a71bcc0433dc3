package io.highwater.broker.net;

import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.api.Client;
import io.highwater.broker.inspection.journal.RefusalCause;
import io.highwater.broker.inspection.journal.RefusalCounts;
import io.highwater.broker.inspection.journal.RefusalReport.Sender;
import io.highwater.broker.inspection.journal.RefusalReport.Subject;
import io.highwater.broker.metrics.ResponseErrors;
import io.highwater.broker.security.LogText;
import io.highwater.controlplane.access.NodeRights;
import io.highwater.scheduling.Clock;
import io.highwater.text.Phrases;
import io.highwater.wire.frame.FrameException;
import java.net.InetAddress;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ApiMessageType.ListenerType;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Puts what connections refuse into the node's {@link RefusalCounts}. It is only called for a response with an error or a
 * wait, and for a connection that the node closes. Any thread.
 */
public final class ClientRefusals {
    private static final Logger LOG = LoggerFactory.getLogger(ClientRefusals.class);

    /** These commands print their refusals themselves, and "no" is one of their ordinary answers. */
    private static final Set<String> OF_COMMAND = Set.of("highwater-balance", "highwater-verify", "highwater-why");

    /** Steps of the protocol, which a busy and healthy client can get all the time. */
    private static final Set<Errors> STEPS = Set.of(
            Errors.MEMBER_ID_REQUIRED,
            Errors.CONCURRENT_TRANSACTIONS,
            Errors.OPERATION_NOT_ATTEMPTED,
            Errors.ELECTION_NOT_NEEDED,
            Errors.UNKNOWN_SUBSCRIPTION_ID,
            Errors.REBOOTSTRAP_REQUIRED);

    private static final long CLOCK_LINE_EVERY_MS = 60_000;

    /** The wait of a quota is counted for so many topics of one request. */
    private static final int MAX_TOPICS = 8;

    private final RefusalCounts counts;
    private final Clock clock;
    private final AtomicLong nextClockLineMs;

    /** Nothing is counted yet. */
    public ClientRefusals(Clock clock) {
        this.clock = clock;
        this.counts = new RefusalCounts(clock::monotonicMs);
        this.nextClockLineMs = new AtomicLong(clock.monotonicMs());
    }

    /** What has been refused lately. */
    public RefusalCounts counts() {
        return counts;
    }

    /** A response has errors. */
    void onErrors(ApiRequest request, ApiMessage response) {
        Predicate<Errors> isCounted = countedFor(request);
        if (ResponseErrors.hasAny(response, isCounted)) {
            ResponseErrors.of(request.body(), response).forEach((found, message) -> {
                if (isCounted.test(found.error())) {
                    add(request, found.error(), found.subject(), message);
                }
            });
        }
    }

    /**
     * A client has asked a controller for its APIs. One that needs a broker then fails without another request. Nodes and
     * admin clients, which may use this port, are Kafka's Java client or ours.
     */
    void onControllerAsked(Client client, String clientId, String software) {
        boolean mayBeAdmin = software.isEmpty() || software.equals("highwater") || software.equals("apache-kafka-java");
        if (!mayBeAdmin || clientId.contains("producer") || clientId.contains("consumer")) {
            counts.onRefused(
                    RefusalCause.CLIENT_ON_CONTROLLER_PORT.name(),
                    ApiKeys.API_VERSIONS.name,
                    sender(client, clientId, ""),
                    Subject.NONE,
                    "");
        }
    }

    /** A request has failed in a way that only closing the connection can tell. */
    void onUnanswered(ApiRequest request, Errors error, String message) {
        if (!countedFor(request).test(error)) {
            return;
        }
        // Which of several topics was refused is no longer known.
        List<Subject> topics = topicsOf(request.body());
        Subject subject = topics.size() == 1 ? topics.get(0) : ResponseErrors.subjectOf(request.body());
        add(request, error, subject, ResponseErrors.keepsMessages(request.api()) ? message : "");
    }

    /** The client's next request waits for its quota. */
    void onThrottled(ApiRequest request, @Nullable ApiMessage response, long waitNanos) {
        List<Subject> topics = topicsOf(response instanceof FetchResponseData fetched ? fetched : request.body());
        Sender sender = sender(request.client(), request.clientId(), "");
        String message = "it has to wait for " + Phrases.duration(TimeUnit.NANOSECONDS.toMillis(waitNanos));
        for (Subject subject : topics.isEmpty() ? List.of(ResponseErrors.subjectOf(request.body())) : topics) {
            counts.onRefused(RefusalCause.QUOTA_THROTTLED.name(), request.api().name, sender, subject, message);
        }
    }

    /** @param cause a {@link RefusalCause}, or one of Kafka's errors */
    void onClosed(Enum<?> cause, Client client, String clientId, String reason) {
        counts.onClosed(cause.name(), sender(client, clientId, ""), reason);
    }

    /** The same for a connection of which nothing else is known. */
    void onClosed(RefusalCause cause, InetAddress address, String listener, String reason) {
        counts.onClosed(cause.name(), new Sender(address.getHostAddress(), listener, "", ""), reason);
    }

    /** Why a frame is no request. */
    static Enum<?> causeOf(FrameException failure) {
        return switch (failure.reason()) {
            case TLS_HANDSHAKE -> RefusalCause.TLS_ON_PLAIN_PORT;
            case HTTP_REQUEST -> RefusalCause.HTTP_ON_KAFKA_PORT;
            case TOO_LONG, TOO_COSTLY -> RefusalCause.REQUEST_TOO_LARGE;
            case UNKNOWN_API, UNSUPPORTED_VERSION -> Errors.UNSUPPORTED_VERSION;
            case TOO_SHORT, MALFORMED -> RefusalCause.REQUEST_MALFORMED;
        };
    }

    private static Predicate<Errors> countedFor(ApiRequest request) {
        // Nodes handle each other's errors, and report what comes of them. A missing right needs a person.
        return isOfNode(request) || OF_COMMAND.contains(request.clientId())
                ? NodeRights::isDenial
                : error -> !isStep(error, request.api());
    }

    private static boolean isStep(Errors error, ApiKeys api) {
        return STEPS.contains(error)
                || (error == Errors.UNSUPPORTED_VERSION && api == ApiKeys.API_VERSIONS)
                // This is how tools find out the type of a group.
                || (error == Errors.GROUP_ID_NOT_FOUND && api.name.contains("Describe"));
    }

    private void add(ApiRequest request, Errors error, Subject subject, String message) {
        String user = NodeRights.isDenial(error) ? request.caller().principal().toString() : "";
        Sender sender = sender(request.client(), request.clientId(), user);
        counts.onRefused(error.name(), request.api().name, sender, subject, message);
        if (error == Errors.INVALID_TIMESTAMP) {
            logClock(sender, message);
        }
    }

    private static boolean isOfNode(ApiRequest request) {
        return request.isBetweenNodes()
                || !request.api().inScope(ListenerType.BROKER)
                || (request.client().privileged()
                        && NodeRights.CLIENT_IDS.matcher(request.clientId()).matches());
    }

    /** This is the one refusal of records whose cause can be the broker's machine. */
    private void logClock(Sender sender, String message) {
        long nowMs = clock.monotonicMs();
        long nextMs = nextClockLineMs.get();
        if (nowMs >= nextMs && nextClockLineMs.compareAndSet(nextMs, nowMs + CLOCK_LINE_EVERY_MS)) {
            LOG.warn(
                    "refused records of {} (client id \"{}\") for their timestamps; check the clocks of both machines: {}",
                    sender.host(),
                    sender.clientId(),
                    LogText.of(message));
        }
    }

    private static List<Subject> topicsOf(ApiMessage message) {
        Stream<Subject> topics = Stream.empty();
        if (message instanceof ProduceRequestData produce) {
            topics = produce.topicData().stream().map(each -> topic(each.name(), each.topicId()));
        } else if (message instanceof FetchResponseData fetched) {
            topics = fetched.responses().stream().map(each -> topic(each.topic(), each.topicId()));
        }
        return topics.limit(MAX_TOPICS).toList();
    }

    private static Subject topic(@Nullable String name, Uuid id) {
        return name == null || name.isEmpty() ? new Subject("", id.toString(), "", "") : new Subject(name, "", "", "");
    }

    private static Sender sender(Client client, String clientId, String user) {
        return new Sender(client.address().getAddress().getHostAddress(), client.listener(), clientId, user);
    }
}
