package io.highwater.broker.observe.http;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.inspection.PartitionName;
import io.highwater.broker.inspection.Sight;
import io.highwater.broker.limits.memory.MemoryBudget;
import io.highwater.broker.limits.queue.TurnQueue;
import io.highwater.broker.security.HttpLogins;
import io.highwater.broker.security.HttpTickets;
import io.highwater.broker.security.RefusedClientLog;
import io.highwater.broker.time.LoopClock;
import io.highwater.controlplane.access.Access;
import io.highwater.controlplane.access.Authorizer;
import io.highwater.controlplane.access.Caller;
import io.highwater.controlplane.access.ClientRequest;
import io.highwater.controlplane.access.PluginThreads;
import io.highwater.text.Phrases;
import io.vertx.core.Future;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.SocketAddress;
import java.net.InetAddress;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.AuthorizerNotReadyException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.jspecify.annotations.Nullable;

/**
 * Finds out who sends a request, and whether that user may: records need READ on their topic, its settings
 * DESCRIBE_CONFIGS, commands of step mode ALTER on the cluster, and the questions of brokers CLUSTER_ACTION. All else needs
 * DESCRIBE on the cluster and on what it names, and its {@link Viewer} decides what the answer has. Logins may wait for plugins, so this runs on worker threads. Only a few of them check passwords, for one
 * address after the other, so that guessing leaves the others free. Wrong passwords are answered late.
 */
public final class HttpRights {
    /** Followed by the topic. */
    public static final String RECORDS = "/api/records/";

    /** Followed by the topic. */
    public static final String SETTINGS = "/api/settings/";

    /** Each is followed by a topic. */
    private static final List<String> OF_ONE_TOPIC = List.of("/api/topics/", "/api/partitions/");

    /** It hides what it follows, because a browser cannot tell a refusal from a lost connection. */
    private static final String STREAM = "/api/live";

    private static final String STEP_MODE = "/api/step";
    static final int UNAUTHORIZED = 401;
    static final int FORBIDDEN = 403;
    private static final int UNAVAILABLE = 503;
    private static final Refusal WRONG_PASSWORD = new Refusal(UNAUTHORIZED, "nobody has this name and password");
    private static final Refusal NOT_LOADED =
            new Refusal(UNAVAILABLE, "this node has not loaded its users and ACLs yet");
    private static final Refusal TICKET_WITHOUT_TLS =
            new Refusal(FORBIDDEN, "a ticket gives records only over HTTPS or loopback, because others could copy it");
    private static final int PASSWORDS_AT_ONCE = 2;

    /** What the ACLs allow to this user, they allow to everybody. */
    private static final KafkaPrincipal STRANGER =
            new KafkaPrincipal(KafkaPrincipal.USER_TYPE, "highwater-http-stranger");

    private final LoopClock timers;
    private final HttpLogins logins;
    private final Authorizer authorizer;
    private final BooleanSupplier isLoaded;
    private final long failureDelayMs;
    private final HttpTickets tickets;
    private volatile HttpRules rules;

    /** Not the workers of Vert.x, which connect to other brokers. */
    private final Executor pluginThreads = PluginThreads.pool("http-rights");

    private final TurnQueue passwords;
    private final RefusedClientLog failures = new RefusedClientLog("refused a request over HTTP from");

    /** Why a request is refused. */
    record Refusal(int status, String sentence) {}

    /** How a visitor has shown who it is. */
    private enum Proof {
        NONE,
        CERTIFICATE,
        PASSWORD,
        TICKET
    }

    /**
     * Starts no thread yet.
     *
     * @param isLoaded whether the node knows its users and ACLs
     * @param failureDelayMs {@code connection.failed.authentication.delay.ms}
     */
    public HttpRights(
            LoopClock timers,
            HttpLogins logins,
            Authorizer authorizer,
            BooleanSupplier isLoaded,
            long failureDelayMs,
            HttpRules rules) {
        this.rules = rules;
        this.timers = timers;
        this.tickets = new HttpTickets(timers);
        this.passwords = new TurnQueue(PASSWORDS_AT_ONCE, timers.delayed(MemoryBudget.TICK_MS));
        this.logins = logins;
        this.authorizer = authorizer;
        this.isLoaded = isLoaded;
        this.failureDelayMs = failureDelayMs;
    }

    /** Follows dynamic settings, which can add a listener. One thread at a time. */
    public void follow(BrokerConfig changed) {
        rules = rules.with(changed);
    }

    /** If not, no request needs a {@link #check}. */
    public boolean knowsUsers() {
        return rules.knowsUsers();
    }

    /**
     * A ticket for the client of a listener; null if it gets none. May wait for an authorizer.
     *
     * @param isAtInterBrokerListener there, brokers may be anonymous. They can read all records anyway
     */
    public @Nullable String ticketFor(ClientRequest request, boolean isAtInterBrokerListener) {
        KafkaPrincipal user = request.caller().principal();
        boolean isKnown = (request.caller().securityProtocol() != SecurityProtocol.PLAINTEXT && !isAnonymous(user))
                || (isAtInterBrokerListener && request.mayActAsNode());
        return knowsUsers() && isKnown ? tickets.issue(user) : null;
    }

    /** Completes on the event loop of the request, with null if it may be answered; perhaps never if its client goes. */
    Future<@Nullable Refusal> check(HttpServerRequest request) {
        String authorization = request.getHeader("Authorization");
        SSLSession session = request.isSSL() ? request.connection().sslSession() : null;
        ClientAccount account = ClientAccount.of(request);
        InetAddress from = account.address;
        SocketAddress client = request.remoteAddress();
        Access needed = neededFor(request);
        List<Access> named = needsRightOnTopic(request) ? List.of() : namedIn(request);
        boolean isStream = request.path().equals(STREAM);
        KafkaPrincipal ofTicket = tickets.userOf(authorization);
        Proof proof = ofTicket != null ? Proof.TICKET : proofOf(authorization, session);
        Callable<@Nullable Refusal> check = () -> {
            Caller caller = new Caller(
                    ofTicket != null ? ofTicket : logins.principal(session, authorization, from),
                    from,
                    "HTTP",
                    session == null ? SecurityProtocol.PLAINTEXT : SecurityProtocol.SSL);
            account.setViewer(viewerOf(caller, isStream ? needed : null));
            if (proof == Proof.TICKET
                    && needed.operation() == AclOperation.READ
                    && session == null
                    && !from.isLoopbackAddress()) {
                return TICKET_WITHOUT_TLS;
            }
            Refusal refusal = mayDo(caller, needed, mustLogIn(caller, proof, needed));
            for (Access each : named) {
                refusal = refusal == null ? mayDo(caller, each, false) : refusal;
            }
            return refusal;
        };
        Refusal ifUnknown = isLoaded.getAsBoolean() ? WRONG_PASSWORD : NOT_LOADED;
        CompletableFuture<@Nullable Refusal> result = new CompletableFuture<>();
        if (ofTicket == null && logins.mustCheckPassword(authorization, from)) {
            account.inTurn(passwords, () -> true, turn -> {
                var unused = result.whenComplete((refusal, failure) -> turn.end());
                run(check, result);
            });
        } else {
            run(check, result);
        }
        return Future.fromCompletionStage(result, timers.vertx().getOrCreateContext())
                .recover(cause -> {
                    if (cause instanceof AuthorizerNotReadyException) {
                        return Future.succeededFuture(NOT_LOADED);
                    }
                    return cause instanceof AuthenticationException
                            ? refuseLate(from, client, ifUnknown)
                            : Future.failedFuture(cause);
                });
    }

    /** The token says nothing about topics, so it is not enough where ACLs decide about these. */
    boolean needsUserBesideToken(HttpServerRequest request) {
        return rules.hasAuthorizer() && needsRightOnTopic(request);
    }

    private static boolean needsRightOnTopic(HttpServerRequest request) {
        return request.path().startsWith(RECORDS) || request.path().startsWith(SETTINGS);
    }

    private static Access neededFor(HttpServerRequest request) {
        // No topic has another name, and the audit log would repeat it.
        if (needsRightOnTopic(request) && Topic.isValid(Route.part(request, 2))) {
            return Access.toTopic(
                    request.path().startsWith(RECORDS) ? AclOperation.READ : AclOperation.DESCRIBE_CONFIGS,
                    Route.part(request, 2));
        }
        if (request.path().equals(LocalRoute.PATH) || request.path().equals(STEP_MODE + "/local")) {
            return Access.toCluster(AclOperation.CLUSTER_ACTION);
        }
        boolean commands =
                request.path().startsWith(STEP_MODE) && request.method().equals(HttpMethod.POST);
        return Access.toCluster(commands ? AclOperation.ALTER : AclOperation.DESCRIBE);
    }

    /** The topics and the group that a request asks for by name. */
    private static List<Access> namedIn(HttpServerRequest request) {
        if (request.path().equals(STREAM)) {
            return List.of();
        }
        try {
            PartitionName partition = PartitionName.parse(request.getParam("partition", ""));
            Stream<Access> topics = Stream.of(
                            OF_ONE_TOPIC.stream().anyMatch(request.path()::startsWith) ? Route.part(request, 2) : null,
                            request.getParam("topic"),
                            partition == null ? null : partition.topic())
                    .filter(topic -> topic != null && Topic.isValid(topic))
                    .map(topic -> Access.toTopic(AclOperation.DESCRIBE, topic));
            return Stream.concat(
                            topics,
                            Stream.ofNullable(request.getParam("group"))
                                    .map(group -> Access.toGroup(AclOperation.DESCRIBE, group)))
                    .toList();
        } catch (IllegalArgumentException malformed) {
            return List.of(); // the router refuses it
        }
    }

    /** @param lasting the right of a request that goes on, and ends with it */
    private Viewer viewerOf(Caller caller, @Nullable Access lasting) {
        return new Viewer(
                () -> {
                    Question user = new Question(caller, authorizer.forOneRequest());
                    if (lasting != null && !user.wouldAllow(lasting)) {
                        throw new AuthorizationException(caller.principal() + " has lost the right to its stream");
                    }
                    return Sight.of(user);
                },
                authorizer.mayWait() ? pluginThreads : Runnable::run);
    }

    private void run(Callable<@Nullable Refusal> check, CompletableFuture<@Nullable Refusal> result) {
        try {
            pluginThreads.execute(() -> {
                try {
                    result.complete(check.call());
                } catch (Exception | Error e) {
                    result.completeExceptionally(e);
                }
            });
        } catch (RejectedExecutionException e) {
            result.complete(new Refusal(UNAVAILABLE, "too many requests wait for the authorizer"));
        }
    }

    private Future<@Nullable Refusal> refuseLate(InetAddress from, SocketAddress client, Refusal refusal) {
        failures.add(from, client, refusal.sentence);
        return timers.pause(failureDelayMs).map(late -> refusal);
    }

    private static Proof proofOf(@Nullable String authorization, @Nullable SSLSession session) {
        if (HttpLogins.hasPassword(authorization)) {
            return Proof.PASSWORD;
        }
        try {
            return session != null && session.getPeerCertificates().length > 0 ? Proof.CERTIFICATE : Proof.NONE;
        } catch (SSLPeerUnverifiedException none) {
            return Proof.NONE;
        }
    }

    /** A plugin may build a subclass, which is never equal to Kafka's constant. */
    private static boolean isAnonymous(KafkaPrincipal user) {
        return user.getName().equals(KafkaPrincipal.ANONYMOUS.getName());
    }

    /** Where clients authenticate, a stranger has no right on a topic or group, whatever the settings and ACLs say. */
    private boolean mustLogIn(Caller caller, Proof proof, Access access) {
        HttpRules now = rules;
        boolean isOfCluster = access.type() == ResourceType.CLUSTER;
        if (!now.isLoginRequired() && (isOfCluster || !now.clientsLogIn())) {
            return false;
        }
        boolean isAnonymous = isAnonymous(caller.principal());
        return switch (proof) {
            case NONE -> true;
            case PASSWORD -> isAnonymous;
            case TICKET -> isAnonymous && !isOfCluster;
            // If no listener takes the certificate as a login, it counts only for a right that not everybody has.
            case CERTIFICATE ->
                isAnonymous
                        || (!now.takesCertificates()
                                && new Question(caller.as(STRANGER, null), authorizer).wouldAllow(access));
        };
    }

    private @Nullable Refusal mayDo(Caller caller, Access access, boolean mustLogIn) {
        String kind = access.type().name().toLowerCase(Locale.ROOT);
        String resource = access.type() == ResourceType.CLUSTER ? kind : kind + " " + Phrases.cut(access.name());
        if (!mustLogIn && new Question(caller, authorizer).allows(access)) {
            return null;
        }
        return mustLogIn || isAnonymous(caller.principal())
                ? new Refusal(
                        UNAUTHORIZED,
                        "this needs the name and password of a user, or a client certificate, with the right to "
                                + access.operation() + (access.type() == ResourceType.CLUSTER ? " the " : " ")
                                + resource)
                : new Refusal(
                        FORBIDDEN,
                        caller.principal() + " lacks a right: kafka-acls --add --allow-principal " + caller.principal()
                                + " --operation " + access.operation().name().replace("_", "")
                                + " --" + resource);
    }

    /** In the audit log, a request is one that describes the cluster. */
    record Question(Caller caller, Authorizer authorizer) implements ClientRequest {
        @Override
        public ApiKeys api() {
            return ApiKeys.DESCRIBE_CLUSTER;
        }

        @Override
        public short version() {
            return ApiKeys.DESCRIBE_CLUSTER.latestVersion();
        }

        @Override
        public String clientId() {
            return "http";
        }
    }
}
