package io.highwater.broker.boot;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.net.WireClient;
import io.highwater.controlplane.access.PluginThreads;
import io.highwater.wire.api.ApiSupport;
import io.highwater.wire.api.ListenerRole;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeConsumerGroupsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicCollection;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.message.BrokerHeartbeatRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.replica.ClientMetadata;
import org.apache.kafka.common.replica.PartitionView;
import org.apache.kafka.common.replica.RackAwareReplicaSelector;
import org.apache.kafka.common.replica.ReplicaView;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.security.auth.AuthenticationContext;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.KafkaPrincipalBuilder;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node whose authorizer, replica selector and principal builder are plugins, which may wait. */
class WaitingPluginsTest {
    private static final Set<String> THREADS = ConcurrentHashMap.newKeySet();
    private static final Map<ApiKeys, AuthorizableRequestContext> CONTEXTS = new ConcurrentHashMap<>();
    private static final AtomicInteger WAITING = new AtomicInteger();
    private static volatile CompletableFuture<Boolean> policyServer = CompletableFuture.completedFuture(true);

    @TempDir
    static Path directory;

    private static Broker broker;
    private static Admin admin;

    /** Waits for "slow", denies "secret", and gives no right on the cluster that would spare a question about a topic or group. */
    public static final class Policy extends StandardAuthorizer {
        @Override
        public List<AuthorizationResult> authorize(AuthorizableRequestContext request, List<Action> actions) {
            THREADS.add(Thread.currentThread().getName());
            ApiKeys api = ApiKeys.forId(request.requestType());
            CONTEXTS.put(api, request);
            boolean allowed = switch (actions.get(0).resourcePattern().name()) {
                case "slow" -> {
                    WAITING.incrementAndGet();
                    yield policyServer.join();
                }
                case "broken" -> throw new NoClassDefFoundError("scala/Option");
                case "interrupted" -> {
                    Thread.currentThread().interrupt();
                    yield true;
                }
                case "secret" -> false;
                case "kafka-cluster" ->
                    !Set.of(ApiKeys.CREATE_TOPICS, ApiKeys.DELETE_TOPICS, ApiKeys.LIST_GROUPS)
                            .contains(api);
                default -> true;
            };
            return List.of(allowed ? AuthorizationResult.ALLOWED : AuthorizationResult.DENIED);
        }
    }

    public static final class Selector extends RackAwareReplicaSelector {
        @Override
        public Optional<ReplicaView> select(TopicPartition partition, ClientMetadata client, PartitionView replicas) {
            THREADS.add(Thread.currentThread().getName());
            return super.select(partition, client, replicas);
        }
    }

    /** Leaves a mark in the name at each step. */
    public static final class Principals implements KafkaPrincipalBuilder {
        @Override
        public KafkaPrincipal build(AuthenticationContext login) {
            THREADS.add(Thread.currentThread().getName());
            return new KafkaPrincipal("User", "built");
        }

        @Override
        public byte[] serialize(KafkaPrincipal principal) {
            THREADS.add(Thread.currentThread().getName());
            return (principal.getName() + ",written").getBytes(UTF_8);
        }

        @Override
        public KafkaPrincipal deserialize(byte[] bytes) {
            THREADS.add(Thread.currentThread().getName());
            return new KafkaPrincipal("User", new String(bytes, UTF_8) + ",read");
        }
    }

    public static final class NeedsScala extends StandardAuthorizer {
        @Override
        public void configure(Map<String, ?> settings) {
            throw new NoClassDefFoundError("scala/Option");
        }
    }

    private static Broker start(Path data, String setting, String value) throws IOException {
        Map<String, String> settings = new HashMap<>(Map.of(
                "listeners",
                "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
                "highwater.http.port",
                "-1",
                "log.dirs",
                data.toString(),
                "offsets.topic.num.partitions",
                "1",
                "transaction.state.log.num.partitions",
                "1",
                "replica.selector.class",
                Selector.class.getName(),
                "listener.name.plaintext.principal.builder.class",
                Principals.class.getName(),
                "listener.name.controller.principal.builder.class",
                Principals.class.getName()));
        settings.put(setting, value);
        return Broker.start(BrokerConfig.load(null, settings), "a test", new StopRequest());
    }

    @BeforeAll
    static void start() throws IOException {
        broker = start(directory, "authorizer.class.name", Policy.class.getName());
        admin = Admin.create(client());
    }

    @AfterAll
    static void stop() {
        admin.close();
        broker.stop();
    }

    private static Map<String, Object> client() {
        return new HashMap<>(Map.of("bootstrap.servers", "127.0.0.1:" + port("PLAINTEXT")));
    }

    private static int port(String listener) {
        return Objects.requireNonNull(broker.ports().get(listener));
    }

    private static Uuid create(String topic) throws Exception {
        return NewLeaders.awaitOn(
                broker,
                admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1)))
                        .topicId(topic)
                        .get());
    }

    private static ApiMessage ask(String listener, ApiMessage request, int version) throws IOException {
        try (WireClient client = new WireClient(port(listener))) {
            return client.call(1, request, version);
        }
    }

    private static Set<Errors> errors(ApiKeys api, int version, String topic) throws IOException {
        ApiMessage request = SampleRequests.of(api, (short) version, Map.of(topic, Uuid.ZERO_UUID));
        return Set.copyOf(DeniedRequests.errors(ask("PLAINTEXT", request, version), (short) version));
    }

    @Test
    void theAuthorizerGetsWhatKafkaPasses() throws Exception {
        admin.describeAcls(AclBindingFilter.ANY).values().get();

        assertThat(CONTEXTS.get(ApiKeys.DESCRIBE_ACLS)).isInstanceOfSatisfying(RequestContext.class, context -> {
            assertThat(context.header.clientId()).startsWith("adminclient");
            assertThat(context.clientInformation.softwareName()).isEqualTo("apache-kafka-java");
            assertThat(context.connectionId).contains(":" + context.clientPort.orElseThrow());
            assertThat(context.principalSerde).containsInstanceOf(Principals.class);
        });
    }

    @Test
    void forwardingUsesTheBuildersOfTheListeners() throws Exception {
        create("forwarded");

        admin.deleteTopics(List.of("forwarded")).all().get();

        assertThat(Objects.requireNonNull(CONTEXTS.get(ApiKeys.DELETE_TOPICS))
                        .principal()
                        .getName())
                .isEqualTo("built,written,read");
    }

    @Test
    void pluginsRunOnTheirOwnThreadsOnly() throws Exception {
        Map<String, Uuid> topic = Map.of("orders", create("orders"));
        useGroupAndTransaction(new TopicPartition("orders", 0));
        for (ApiKeys api : ApiSupport.known(ListenerRole.BROKER)) {
            if (api.name.matches("Describe.*|List.*|Offset.*|.*Configs|Fetch|Metadata")) {
                ask("PLAINTEXT", SampleRequests.of(api, api.latestVersion(false), topic), api.latestVersion(false));
            }
        }
        admin.deleteTopics(TopicCollection.ofTopicIds(topic.values())).all().get();

        assertThat(THREADS)
                .allMatch(name -> name.matches("highwater-(authorizer|selector|principals|logins)-.*"))
                .anyMatch(name -> name.startsWith("highwater-selector"));
    }

    /** Their handlers ask the authorizer after a coordinator has answered. */
    private static void useGroupAndTransaction(TopicPartition partition) throws Exception {
        admin.alterConsumerGroupOffsets("group", Map.of(partition, new OffsetAndMetadata(0)))
                .all()
                .get();
        assertThat(admin.listGroups().all().get()).isNotEmpty();
        assertThat(admin.listConsumerGroupOffsets("group")
                        .partitionsToOffsetAndMetadata()
                        .get())
                .containsKey(partition);
        admin.describeConsumerGroups(
                        List.of("group"), new DescribeConsumerGroupsOptions().includeAuthorizedOperations(true))
                .all()
                .get();
        Map<String, Object> settings = client();
        settings.put("transactional.id", "id");
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(partition.topic(), "a")).get();
            assertThat(admin.listTransactions().all().get()).isNotEmpty();
            assertThat(admin.describeTransactions(List.of("id"))
                            .description("id")
                            .get()
                            .topicPartitions())
                    .contains(partition);
            producer.commitTransaction();
        }
    }

    /** Metadata waits on the broker, CreateTopics on the controller. */
    @ParameterizedTest
    @CsvSource({"PLAINTEXT, METADATA", "CONTROLLER, CREATE_TOPICS"})
    void clientsThatWaitDoNotStopOtherNodes(String listener, ApiKeys api) throws Exception {
        ApiMessage slow = SampleRequests.of(api, (short) 5, Map.of("slow", Uuid.ZERO_UUID));
        ExecutorService clients = Executors.newCachedThreadPool();
        policyServer = new CompletableFuture<>();
        WAITING.set(0);
        try {
            List<Future<ApiMessage>> waiting = Stream.generate(() -> clients.submit(() -> ask(listener, slow, 5)))
                    .limit(PluginThreads.MAX_THREADS + 1)
                    .toList();
            await().until(() -> WAITING.get() == PluginThreads.MAX_THREADS);

            ask("PLAINTEXT", new FetchRequestData().setReplicaId(2), 12);
            ask("CONTROLLER", new FetchRequestData().setReplicaId(2), 12);
            ask("CONTROLLER", new BrokerHeartbeatRequestData().setBrokerId(2), 0);

            assertThat(waiting).noneMatch(Future::isDone);
            policyServer.complete(false);
            for (Future<ApiMessage> response : waiting) {
                assertThat(DeniedRequests.errors(response.get(), (short) 5))
                        .containsExactly(Errors.TOPIC_AUTHORIZATION_FAILED);
            }
        } finally {
            policyServer.complete(false);
            clients.shutdown();
        }
    }

    @Test
    void overlappingProduceRequestsKeepTheirOrderAlsoIfThePluginInterrupts() throws Exception {
        create("interrupted");
        Map<String, Object> settings = client();
        settings.putAll(Map.of(
                "enable.idempotence",
                false,
                "retries",
                0,
                "batch.size",
                0,
                "max.in.flight.requests.per.connection",
                50));
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            var sent = Stream.generate(() -> producer.send(new ProducerRecord<>("interrupted", "a")))
                    .limit(200)
                    .toList();

            for (int i = 0; i < sent.size(); i++) {
                assertThat(sent.get(i).get().offset()).isEqualTo(i);
            }
        }
    }

    @Test
    void aDeniedFetchIsRefused() throws IOException {
        assertThat(errors(ApiKeys.FETCH, 12, "secret")).containsExactly(Errors.TOPIC_AUTHORIZATION_FAILED);
    }

    @Test
    void anErrorOfTheAuthorizerFailsItsRequest() throws IOException {
        assertThat(errors(ApiKeys.METADATA, 5, "broken")).containsExactly(Errors.UNKNOWN_SERVER_ERROR);
    }

    @ParameterizedTest
    @CsvSource({
        "authorizer.class.name, io.highwater.broker.boot.WaitingPluginsTest$NeedsScala, scala.Option",
        "authorizer.class.name, no.Such, no.Such",
        "create.topic.policy.class.name, no.Such, no.Such",
        "listener.name.controller.principal.builder.class, no.Such, no.Such"
    })
    void aMissingClassStopsTheStartWithTheRemedy(String setting, String value, String missing, @TempDir Path data) {
        assertThatThrownBy(() -> start(data, setting, value))
                .isInstanceOf(StartRefusedException.class)
                .hasMessageContainingAll(missing, "CLASSPATH");
    }
}
