package io.highwater.cli;

import static io.highwater.harness.StandInRegistry.framed;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.harness.StandInRegistry;
import io.highwater.itests.rig.ShortLivedJvm;
import io.highwater.testkit.HighwaterTestCluster;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code consume} and the search with a schema registry. */
@Tag("long")
class DecodedRecordsIT {
    private static final String ORDER =
            "{'type':'record','name':'O','fields':[{'name':'customer','type':'long'},{'name':'total','type':'double'}]}";
    private static final String JSON = "{\"customer\":9223372036854775807,\"total\":2.0}";
    private static final byte[] VALUE = framed(1, "feffffffffffffffff01 0000000000000040");
    private static StandInRegistry registry;
    private static HighwaterTestCluster cluster;

    private final HttpClient http = HttpClient.newHttpClient();

    @BeforeAll
    static void start() {
        registry = new StandInRegistry();
        registry.register(1, "orders-value", "AVRO", ORDER);
        cluster = HighwaterTestCluster.builder()
                .config("highwater.http.port", "0")
                .config("highwater.schema.registry.url", registry.url().replace("//", "//user:secret@"))
                .config("highwater.schema.registry.ssl.key.password", "secret")
                .config("highwater.schema.registry.http.read.timeout.ms", "600000")
                .start();
        write("orders", VALUE, framed(9, "61"), framed(9, "62"), null);
    }

    @AfterAll
    static void stop() {
        cluster.close();
        registry.close();
    }

    @Test
    void consumePrintsJsonAndNamesWhatItCannotDecodeOnce() {
        CommandRun run =
                run("consume", "orders", "--keys", "--count", "3", "--set", "schema.registry.url=" + registry.url());

        assertThat(run.out()).isEqualTo("k\t" + JSON + "\nk\t\0\0\0\0\ta\nk\t\0\0\0\0\tb\n");
        assertThat(run.err().lines())
                .containsExactly(
                        "highwater: the value at offset 1 of orders-0 cannot be decoded: the schema registry has no schema id 9",
                        "highwater: 2 records were printed without being decoded");
        assertThat(run.exitCode()).isEqualTo(3);
        assertThat(run("consume", "orders", "--count", "1", "--schema-registry", registry.url())
                        .exitCode())
                .isZero();
        assertThat(run("consume", "orders").exitCode()).isZero();
        assertThat(run("consume", "orders", "--schema-registry", registry.url(), "--set", "bearer.auth.scope=x")
                        .err())
                .contains("bearer.auth.scope is not supported");
    }

    @Test
    void aLineOfJsonStillCopiesTheBytesUnlessItsDecodedFieldIsEdited(@TempDir Path directory) throws IOException {
        String lines = run("consume", "orders", "--json", "--schema-registry", registry.url())
                .out();
        cluster.createTopic("copy", 1);
        Path edited = Files.writeString(directory.resolve("edited"), lines.replace("775807", "775806"));
        Path respelled = Files.writeString(
                directory.resolve("respelled"),
                lines.replace(JSON, "{\"total\": 2, \"customer\": 9223372036854775807}"));

        assertThat(lines).contains("\"decoded\":{\"value\":" + JSON, "\"valueError\":\"the schema registry has no");
        assertThat(run("produce", "copy", edited.toString(), "--json").err()).contains("needs --schema-registry");
        assertThat(run("produce", "copy", respelled.toString(), "--json").err()).isEmpty();
        assertThat(run("consume", "copy", "--json").out().replace("\"copy\"", "\"orders\""))
                .isEqualTo(run("consume", "orders", "--json").out());
    }

    @Test
    void aLineThatConsumeHasPrintedCanBeCorrectedAndSentAgain(@TempDir Path directory) throws IOException {
        registry.register(3, "fixed-value", "AVRO", ORDER);
        write("fixed", framed(3, "02 0000000000000040"), "{\"customer\":2,\"total\":3}".getBytes(UTF_8));
        CommandRun read = run("consume", "fixed", "--json", "--schema-registry", registry.url());
        List<String> lines = read.out().lines().toList();
        assertThat(read.exitCode()).isEqualTo(3);

        assertThat(produce(directory, lines.get(0).replace("\"customer\":1", "\"customer\":5"), "--json"))
                .isEmpty();
        assertThat(produce(directory, lines.get(1), "--json"))
                .contains("line 1: the value cannot be encoded: it is plain text");
        assertThat(produce(
                        directory,
                        lines.get(1).replace("\"valueError\"", "\"value\":{\"customer\":6,\"total\":3},\"valueError\""),
                        "--json"))
                .isEmpty();
        assertThat(produce(directory, "{\"key\":\"k\",\"value\":{\"customer\":7,\"total\":1}}", "--json"))
                .isEmpty();
        assertThat(produce(directory, "{\"customer\":8,\"total\":1}\n{\"customer\":\"x\",\"total\":1}"))
                .contains("line 2: ", "the field customer needs", "1 record was written");
        assertThat(produce(directory, "{\n\"customer\":9,\n\"total\":1}\n", "--whole"))
                .isEmpty();
        assertThat(produce(directory, "paid")).contains("needs JSON");

        CommandRun after = run("consume", "fixed", "--offset", "2", "--schema-registry", registry.url());
        assertThat(after.out().lines().map(line -> new JsonObject(line).getInteger("customer")))
                .containsExactly(5, 6, 7, 8, 9);
        assertThat(after.exitCode()).isZero();
    }

    /** Returns what it has said. */
    private static String produce(Path directory, String input, String... options) throws IOException {
        Path file = Files.writeString(directory.resolve("input"), input);
        CommandRun run = run(Stream.concat(
                        Stream.of("produce", "fixed", file.toString(), "--schema-registry", registry.url()),
                        Stream.of(options))
                .toArray(String[]::new));
        assertThat(run.exitCode()).as(run.toString()).isEqualTo(run.err().isEmpty() ? 0 : 1);
        return run.err();
    }

    @Test
    void aRegistryThatHangsHoldsNoSearch() {
        CompletableFuture<Void> answer = new CompletableFuture<>();
        registry.on("/schemas/ids/2", exchange -> {
            answer.join();
            StandInRegistry.reply(exchange, 200, StandInRegistry.answer("AVRO", "'long'"));
        });
        registry.on(
                "/schemas/ids/2/versions",
                exchange -> StandInRegistry.reply(exchange, 200, "[{\"subject\":\"slow-value\"}]"));
        write("slow", framed(2, "ce49"));
        try {
            List<CompletableFuture<JsonObject>> steps =
                    Stream.generate(() -> step("slow?text=4711")).limit(10).toList();
            JsonObject other = search("orders?as=shown&text=9223372036854775807");

            assertThat(other.getJsonArray("records")
                            .getJsonObject(0)
                            .getJsonObject("decodedValue")
                            .getString("text"))
                    .isEqualTo(JSON);
            assertThat(other.getJsonObject("coverage").encode())
                    .contains("2 records could not be decoded")
                    .doesNotContain("secret");
            assertThat(steps)
                    .allSatisfy(
                            step -> assertThat(step.join().encode()).contains("has not answered yet", "\"passed\":0"));
        } finally {
            answer.complete(null);
        }
        assertThat(search("slow?text=4711").getJsonArray("records")).hasSize(1);
    }

    @Test
    void theLoginIsNotDescribed() throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()))) {
            var broker = new ConfigResource(ConfigResource.Type.BROKER, "1");

            assertThat(admin.describeConfigs(List.of(broker))
                            .all()
                            .get()
                            .get(broker)
                            .entries())
                    .anyMatch(each -> each.name().equals("highwater.schema.registry.url"))
                    .noneMatch(each -> String.valueOf(each.value()).contains("secret"));
        }
    }

    @Test
    void aNodeWithAWrongSettingDoesNotStart() {
        assertThatThrownBy(() -> HighwaterTestCluster.builder()
                        .config("highwater.schema.registry.url", registry.url())
                        .config("highwater.schema.registry.token", "secret")
                        .start()
                        .close())
                .hasMessageContaining("highwater.schema.registry.token is not supported");
    }

    /** Searches for a record with a schema's id, on a node without a registry. */
    static final class WithoutRegistry {
        private WithoutRegistry() {}

        public static void main(String[] none) {
            cluster = HighwaterTestCluster.builder()
                    .config("highwater.http.port", "0")
                    .start();
            write("orders", VALUE);
            System.out.println(
                    new DecodedRecordsIT().search("orders?as=shown&text=schema").encode());
            cluster.close();
            Runtime.getRuntime().halt(0);
        }
    }

    @Test
    void aNodeWithoutARegistryLoadsNoDecoder(@TempDir Path directory) throws IOException {
        Path log = directory.resolve("classes.log");
        String option = "-Xlog:class+load:file=\"" + log + "\"";
        var command =
                ShortLivedJvm.command(System.getProperty("java.class.path"), option, WithoutRegistry.class.getName());

        assertThat(ShortLivedJvm.output(command, 0)).contains("schema id 1").doesNotContain("decodedValue");
        assertThat(Files.readAllLines(log))
                .anyMatch(line -> line.contains("console.records.SearchStep"))
                .filteredOn(Pattern.compile("org.apache.avro|protobuf.DescriptorProtos|schema.RegistryHttp")
                        .asPredicate())
                .isEmpty();
    }

    /** The last step, which in these topics is the only one that passes records. */
    private JsonObject search(String query) {
        JsonObject step = step(query).join();
        while (step.getString("next") != null) {
            step = step(query + "&cursor=" + step.getString("next")).join();
        }
        return step;
    }

    private CompletableFuture<JsonObject> step(String query) {
        URI address = URI.create("http://127.0.0.1:" + cluster.broker(1).httpPort() + "/api/records/" + query);
        return http.sendAsync(HttpRequest.newBuilder(address).build(), HttpResponse.BodyHandlers.ofString())
                .thenApply(answer -> new JsonObject(answer.body()));
    }

    private static CommandRun run(String... words) {
        return CommandRun.of(
                Stream.concat(Stream.of(words), Stream.of("--bootstrap-server", cluster.bootstrapServers()))
                        .toArray(String[]::new));
    }

    private static void write(String topic, byte[]... values) {
        cluster.createTopic(topic, 1);
        Map<String, Object> settings = Map.of("bootstrap.servers", cluster.bootstrapServers());
        try (var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            for (byte[] value : values) {
                var unused = producer.send(new ProducerRecord<>(topic, new byte[] {'k'}, value));
            }
        }
    }
}
