package io.highwater.tiering.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatNoException;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Against a server on loopback that reports success, but sends something else than was asked for. */
@Tag("long")
class S3AnswersTest {
    private static final String PAGE = "<html><body>Please log in</body></html>";
    private static final String OBJECT = "<Contents><Key>folder/a</Key></Contents>";
    private static final String MORE = "<IsTruncated>true</IsTruncated>";
    private static final String TOKEN = "<NextContinuationToken>next</NextContinuationToken>";

    private static HttpServer server;
    private static ObjectStore store;
    private static volatile Answer answer;

    private record Answer(int status, Map<String, String> headers, String body, boolean isChunked) {}

    @BeforeAll
    static void start() throws IOException {
        System.setProperty("aws.disableEc2Metadata", "true");
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", S3AnswersTest::send);
        server.start();
        store = open("127.0.0.1");
    }

    private static ObjectStore open(String host) throws IOException {
        return ObjectStores.open(Map.of(
                "address",
                "s3://bucket?region=us-east-1&endpoint=http://" + host + ":"
                        + server.getAddress().getPort(),
                "storage.aws.access.key.id",
                "test",
                "storage.aws.secret.access.key",
                "test-only"));
    }

    @AfterAll
    static void stop() throws IOException {
        store.close();
        server.stop(0);
    }

    static Stream<Arguments> wrongListings() {
        return Stream.of(
                        "",
                        PAGE,
                        "{}",
                        "<ListAllMyBucketsResult><Buckets/></ListAllMyBucketsResult>",
                        "<ListBucketResult>" + OBJECT,
                        listing(MORE + OBJECT),
                        listing(MORE + "<NextContinuationToken/>" + OBJECT),
                        listing(MORE + "<NextContinuationToken>this</NextContinuationToken>" + OBJECT),
                        listing(OBJECT + "<Contents><Key>other/a</Key></Contents>"),
                        listing(OBJECT + "<Contents><Size>1</Size></Contents>"))
                .flatMap(body -> Stream.of(Arguments.of(body, false), Arguments.of(body, true)));
    }

    @ParameterizedTest
    @MethodSource("wrongListings")
    void aListingThatIsIncompleteOrIsNoneIsAnError(String body, boolean isChunked) {
        answer = new Answer(200, Map.of(), body, isChunked);
        List<String> keys = new ArrayList<>();

        assertThatIOException()
                .isThrownBy(() -> store.listPage("folder", "this", (key, bytes) -> keys.add(key)))
                .withMessageContaining("cannot list s3://bucket/folder");
        assertThat(keys).isEmpty();
    }

    @Test
    void aListingNeedNotSayWhetherItIsTruncated() throws IOException {
        List<String> keys = new ArrayList<>();

        answer = new Answer(200, Map.of(), listing(TOKEN + OBJECT), false);
        assertThat(store.listPage("folder", null, (key, bytes) -> keys.add(key)))
                .isEqualTo("next");
        answer = new Answer(200, Map.of(), listing(OBJECT), true);
        assertThat(store.listPage("folder", "next", (key, bytes) -> keys.add(key)))
                .isNull();

        assertThat(keys).containsExactly("folder/a", "folder/a");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aWebPageConfirmsNoChangeAndIsNoObject(boolean isChunked) {
        answer = new Answer(200, Map.of("Content-Type", "text/html; charset=utf-8"), PAGE, isChunked);

        assertThatIOException().isThrownBy(() -> store.put("key", new byte[3])).withMessageContaining("text/html");
        assertThatIOException().isThrownBy(() -> store.delete("key")).withMessageContaining("text/html");
        assertThatIOException().isThrownBy(() -> store.getAll("key", 100)).withMessageContaining("text/html");
        assertThatIOException().isThrownBy(() -> store.get("key", 0, 10)).withMessageContaining("text/html");
        assertThatIOException()
                .isThrownBy(() -> store.read("key", 0, ByteBuffer.allocate(10)))
                .withMessageContaining("text/html");
    }

    /** The store is its own proxy, so that the name needs no name server. */
    @Test
    void aWebPageIsRefusedAtAHostWithAnUnderscoreToo() throws IOException {
        answer = new Answer(200, Map.of("Content-Type", "text/html", "ETag", "page"), PAGE, false);
        ProxySelector before = ProxySelector.getDefault();
        ProxySelector.setDefault(ProxySelector.of(server.getAddress()));
        try (ObjectStore named = open("object_store.invalid")) {
            assertThatIOException()
                    .isThrownBy(() -> named.put("key", new byte[3]))
                    .withMessageContaining("text/html");
        } finally {
            ProxySelector.setDefault(before);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 202, 204})
    void anEmptyAnswerWithoutAnEntityTagConfirmsNoUploadThatCannotBeRead(int status) {
        answer = new Answer(status, Map.of(), "", false);

        for (int size : new int[] {1, 3}) {
            assertThatIOException()
                    .isThrownBy(() -> store.put("key", new byte[size]))
                    .withMessageContaining("has no ETag");
        }
    }

    /** As Google's server answers. */
    @Test
    void anEmptyAnswerConfirmsAnUploadWhateverItsType() {
        answer = new Answer(200, Map.of("Content-Type", "text/html; charset=UTF-8", "ETag", "\"a\""), "", false);

        assertThatNoException().isThrownBy(() -> store.put("key", new byte[3]));
    }

    @ParameterizedTest
    @ValueSource(strings = {"bytes 0-4/10", "bytes 0-9/10"})
    void aPartOfAnObjectIsNotTakenForAllOfIt(String range) {
        answer = new Answer(206, Map.of("Content-Range", range), "01234", true);

        assertThatIOException().isThrownBy(() -> store.getAll("key", 100)).withMessageContaining("cannot read");
    }

    private static String listing(String content) {
        return "<?xml version=\"1.0\"?>\n<ListBucketResult xmlns=\"s3\">" + content + "</ListBucketResult>";
    }

    private static void send(HttpExchange exchange) throws IOException {
        try (exchange) {
            Answer now = answer;
            byte[] body = now.body.getBytes(UTF_8);
            exchange.getRequestBody().readAllBytes();
            now.headers.forEach(exchange.getResponseHeaders()::add);
            exchange.sendResponseHeaders(now.status, now.isChunked ? 0 : body.length == 0 ? -1 : body.length);
            exchange.getResponseBody().write(body);
        }
    }
}
