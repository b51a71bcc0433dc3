package io.highwater.broker.boot;

import io.highwater.broker.api.RequestInterceptor;
import io.highwater.broker.api.RequestRouter;
import io.highwater.broker.api.groups.StateTopics;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.config.ListenerEndpoint;
import io.highwater.broker.config.TopicSettings;
import io.highwater.broker.coordinator.share.SharePartitions;
import io.highwater.broker.disk.DiskWorkers;
import io.highwater.broker.inspection.Condition;
import io.highwater.broker.inspection.Conditions;
import io.highwater.broker.inspection.NodeHealth;
import io.highwater.broker.inspection.RefusedRenewal;
import io.highwater.broker.inspection.journal.IsrHistory;
import io.highwater.broker.inspection.journal.Journal;
import io.highwater.broker.inspection.journal.OffsetAnswers;
import io.highwater.broker.inspection.journal.ReaderWatch;
import io.highwater.broker.limits.StateLimit;
import io.highwater.broker.metrics.GroupMetrics;
import io.highwater.broker.net.ReachedAddress;
import io.highwater.broker.observe.history.HistorySampler;
import io.highwater.broker.observe.http.AnswerThread;
import io.highwater.broker.observe.http.HttpEndpoint;
import io.highwater.broker.observe.http.HttpPeers;
import io.highwater.broker.observe.http.HttpRights;
import io.highwater.broker.observe.http.HttpRoutes;
import io.highwater.broker.observe.http.HttpSecurity;
import io.highwater.broker.observe.http.InSyncRoute;
import io.highwater.broker.observe.http.LocalRoute;
import io.highwater.broker.observe.http.WrongNode;
import io.highwater.broker.observe.lint.LintWatch;
import io.highwater.broker.observe.plugin.BrokerParts;
import io.highwater.broker.observe.plugin.Console;
import io.highwater.broker.observe.plugin.ConsoleContext;
import io.highwater.broker.observe.plugin.ConsolePlugin;
import io.highwater.broker.observe.status.BrokerStatus;
import io.highwater.broker.observe.status.CommitMarks;
import io.highwater.broker.observe.status.ConditionLog;
import io.highwater.broker.observe.status.GroupLagSource;
import io.highwater.broker.observe.status.LeaderPositions;
import io.highwater.broker.observe.status.LogOutlines;
import io.highwater.broker.observe.status.NodeFactSource;
import io.highwater.broker.observe.status.RebalanceSeries;
import io.highwater.broker.observe.status.UnfinishedRecords;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.peer.PeerConnector;
import io.highwater.broker.peer.PeerRequest;
import io.highwater.broker.peer.PeerRequests;
import io.highwater.broker.replicas.Partitions;
import io.highwater.broker.security.HttpLogins;
import io.highwater.controlplane.ControlPlane;
import io.highwater.controlplane.ImageListener;
import io.highwater.coordination.group.GroupCoordination;
import io.highwater.coordination.txn.TransactionCoordination;
import io.highwater.scheduling.ThreadPool;
import io.netty.channel.EventLoopGroup;
import io.vertx.core.Context;
import io.vertx.core.internal.VertxInternal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Creates the parts that report the state of a node, and the console if its jar is on the class path. */
final class StatusAssembly {
    /** Each holds a response of up to 4 MiB. One beyond this gives no ages. */
    private static final int MAX_WAITING_DATINGS = 8;

    private static final long READERS_PERIOD_MS = 15_000;

    private final NodeParts node;
    private final Journal journal;
    private final IsrHistory isrHistory;
    private final Conditions conditions;
    private final ConditionLog conditionLog;
    private final BrokerStatus status;
    private final HttpSecurity security;
    private final @Nullable HttpRights rights;
    private final Context httpContext;
    private final HttpPeers peers;
    private final AnswerThread thread;
    private final TopicSettings settings;
    private final LintWatch lint;
    private final Console console;
    private final @Nullable HttpLogins logins;
    private final CommitMarks marks;
    private final LeaderPositions leaders;
    private volatile Supplier<Collection<Partition>> hosted = List::of;

    /** Creates all parts, and adds to {@code steps} how to stop each of them. */
    StatusAssembly(NodeParts node, StartSteps steps, Readiness readiness) {
        this.node = node;
        journal = new Journal(node.clock()::wallMs);
        isrHistory = new IsrHistory(node.clock()::wallMs);
        conditionLog = new ConditionLog(journal);
        marks = new CommitMarks(node.clock()::monotonicMs);
        ThreadPool dating = ThreadPool.single("lag-dating", MAX_WAITING_DATINGS);
        steps.done("the thread that dates lags", dating::shutdown);
        leaders = new LeaderPositions(node.controlPlane()::image, node.clock(), dating);
        conditions = readiness.conditions();
        BrokerConfig config = node.config();

        ControlPlane controlPlane = node.controlPlane();
        status = new BrokerStatus(config.nodeId(), node.identity().clusterId(), journal, isrHistory, node.clock());
        status.showConditions(conditions::current);
        thread = new AnswerThread(node.clock());
        steps.done("the answer thread", thread::close);
        steps.done("the log of conditions", conditionLog::close);
        // That a node waits while it starts or stops is no news.
        thread.every(
                ConditionLog.PERIOD_MS,
                () -> conditionLog.look(conditions.current().stream()
                        .filter(each -> readiness.isRunning() || !each.has(Condition.Severity.WAITING))
                        .toList()));
        conditions.add(node.network().connections()::reached);
        conditions.add(node.network().memory()::shortages);
        conditions.add(() -> node.certificates().inUse().stream()
                .flatMap(each -> each.conditionAt(node.clock().now()).stream())
                .toList());
        conditions.add(() -> node.certificates().refused().stream()
                .map(RefusedRenewal::condition)
                .toList());
        security = HttpAssembly.security(config, node.certificates()::stores);
        logins = HttpAssembly.logins(node, steps);
        rights = logins == null ? null : HttpAssembly.rights(node, logins);
        httpContext = ((VertxInternal) node.vertx())
                .contextBuilder()
                .withEventLoop(EventLoops.withoutAppends(node.vertx()))
                .build();
        peers = new HttpPeers(httpContext, security, thread, node.identity().clusterId());
        steps.done("requests to other brokers", peers::close);
        onNewCertificates(peers::renewCertificates);
        settings = new TopicSettings(name -> node.live().current().value(name));
        lint = new LintWatch(status, controlPlane::image, settings, node.clock()::wallMs);
        node.metrics().add(lint);
        console = console(new ConsoleContext(
                config,
                node.live()::current,
                node.vertx(),
                status,
                peers,
                leaders,
                controlPlane::image,
                controlPlane::activeController,
                settings,
                controlPlane::quorumState,
                name -> config.brokerListeners().stream()
                        .anyMatch(each -> each.name().equals(name) && ReachedAddress.isAdvertised(config, each)),
                laggedMs -> hosted.get().forEach(each -> each.leaderSide().skipLagLimit(laggedMs)),
                HttpAssembly.whyNoRecords(config),
                thread));
    }

    /** From now on the lint reports these sentences about codecs and plugins. */
    void showNotLoaded(Supplier<List<String>> sentences) {
        status.showNotLoaded(sentences);
    }

    private static Console console(ConsoleContext context) {
        return consolePlugin().map(plugin -> plugin.create(context)).orElse(Console.NONE);
    }

    static Optional<ConsolePlugin> consolePlugin() {
        return ServiceLoader.load(ConsolePlugin.class, StatusAssembly.class.getClassLoader())
                .findFirst();
    }

    private void onNewCertificates(Runnable renew) {
        node.certificates().onChange(node.config().http().securityListener(), renew);
        node.certificates().onChange(security.files(), renew);
    }

    /** The HTTP side of this node. */
    HttpEndpoint http(Supplier<@Nullable String> notReadyBecause) {
        HttpEndpoint http = new HttpEndpoint(
                node.vertx(),
                node.metrics(),
                notReadyBecause,
                security,
                rights,
                routes(notReadyBecause),
                node.network().memory());
        http.showConditions(conditions::current);
        http.onAccepted(node.network().connections()::onOtherSocket);
        HttpAssembly.addMetricsToken(http, node);
        onNewCertificates(http::renewCertificates);
        node.certificates().addHttp(http::ownChain);
        return http;
    }

    /** HTTP answers also while appends wait for a disk. */
    Context httpContext() {
        return httpContext;
    }

    /** HTTP has the users of the open listeners. */
    void onListeners(Map<ListenerEndpoint, BrokerConfig> open) {
        if (logins != null) {
            logins.use(open);
        }
    }

    /** Lets the listeners give tickets for HTTP. */
    void addTo(RequestRouter.Builder routes) {
        if (rights != null) {
            HttpAssembly.addTickets(routes, node.config(), rights);
        }
    }

    /** What is wrong with this node now. */
    Conditions conditions() {
        return conditions;
    }

    /** Logs without waiting for the log file. */
    void warn(String text) {
        conditionLog.warn(text);
    }

    /** The events of replicas. */
    Journal journal() {
        return journal;
    }

    /** What this node knows about itself. */
    BrokerStatus brokerStatus() {
        return status;
    }

    /** The removals from the ISR. */
    IsrHistory isrHistory() {
        return isrHistory;
    }

    /** The HTTP routes of these parts. */
    private List<HttpRoutes> routes(Supplier<@Nullable String> notReadyBecause) {
        List<HttpRoutes> routes = new ArrayList<>();
        routes.add(new WrongNode(status.clusterId(), status.nodeId()));
        routes.add(new LocalRoute(status, thread));
        routes.add(new InSyncRoute(status.nodeId(), node.controlPlane()::image, notReadyBecause));
        routes.addAll(console.routes());
        return routes;
    }

    /** The interceptor of the console between connections and handlers, or null. */
    @Nullable
    RequestInterceptor interceptor() {
        return console.interceptor();
    }

    /** The source of the group metrics. */
    GroupMetrics.View groupWatch(GroupCoordination groups, Partitions partitions) {
        return new GroupLagSource(
                node.config().nodeId(), groups, partitions, node.controlPlane()::image, leaders, node.clock());
    }

    /** Adds the parts that only brokers have. */
    void serves(
            Partitions partitions,
            GroupCoordination groups,
            TransactionCoordination transactions,
            SharePartitions shares,
            StateLimit limit,
            StateTopics stateTopics,
            Supplier<NodeHealth> health,
            DiskWorkers workers) {
        conditions.add(() -> stateTopics.refusals(node.controlPlane().image()));
        conditions.add(limit::conditions);
        hosted = partitions::hosted;
        ReaderWatch readers = node.metrics().traffic().readers();
        status.serves(
                partitions,
                groups,
                transactions,
                node.metrics().traffic(),
                new UnfinishedRecords(shares::views, node.clock()::monotonicMs),
                marks,
                node.controlPlane()::image,
                new NodeFactSource(
                        partitions,
                        readers,
                        conditions,
                        node.network().refusals().counts(),
                        health,
                        task -> workers.run(task::run)),
                new LogOutlines(partitions, node.live()::current, task -> workers.run(task::run)));
        thread.every(LintWatch.PERIOD_MS, lint::look);
        node.metrics().add(new RebalanceSeries(groups));
        thread.every(READERS_PERIOD_MS, readers::expire);
    }

    /** Begins to record the last hour, if HTTP can show it. The result needs the changes of the metadata. */
    ImageListener recordHistory() {
        HistorySampler sampler = new HistorySampler(status.nodeId(), status.history(), node.metrics(), settings);
        if (node.config().http().port() >= 0) {
            sampleLater(sampler);
        }
        return sampler;
    }

    private void sampleLater(HistorySampler sampler) {
        thread.after(HistorySampler.delayMs(node.clock().wallMs()), () -> {
            sampleLater(sampler);
            sampler.sample(node.controlPlane()::image, node.controlPlane().activeController());
        });
    }

    /** From now on the console can watch groups and read records, and this broker can get tickets for the HTTP ports of others. */
    void callListeners(PeerConnector connector, GroupCoordination groups, StartSteps steps) {
        PeerRequests tickets = new PeerRequests("http-tickets", node.vertx(), node.config(), connector);
        steps.done("requests for tickets", tickets::close);
        peers.getTicketsBy(tickets);
        PeerRequests lags = new PeerRequests(OffsetAnswers.OF_LAGS, node.vertx(), node.config(), connector);
        steps.done("requests for lags", lags::close);
        leaders.connect(new LeaderPositions.Sender() {
            @Override
            public <T> CompletionStage<T> send(int brokerId, PeerRequest<T> request) {
                return lags.send(brokerId, request).toCompletionStage();
            }
        });
        EventLoopGroup loops = ((VertxInternal) node.vertx()).nettyEventLoopGroup();
        console.onBroker()
                .accept(new BrokerParts(
                        groups,
                        marks,
                        maxBytes ->
                                new PeerRequests("live-view", node.vertx(), node.config(), connector, loops, maxBytes),
                        stop -> steps.done("reads of the live view", stop::run)));
    }
}
