package io.highwater.harness;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Answers like a schema registry on a port of 127.0.0.1, with 404 for all that it was not told. */
public final class StandInRegistry implements AutoCloseable {
    /** It also answers under this path. */
    public static final String OF_APICURIO = "/apis/ccompat/v7";

    private final Map<String, HttpHandler> answers = new ConcurrentHashMap<>();
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool(Executors.defaultThreadFactory());
    private final HttpServer server;

    public StandInRegistry() {
        this(null);
    }

    /** @param tls null for plain HTTP */
    public StandInRegistry(@Nullable HttpsConfigurator tls) {
        try {
            var address = new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), 0);
            server = tls == null ? HttpServer.create(address, 0) : HttpsServer.create(address, 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (server instanceof HttpsServer secure) {
            secure.setHttpsConfigurator(tls);
        }
        server.setExecutor(threads);
        server.createContext("/", exchange -> {
            try (exchange) {
                String path = exchange.getRequestURI().getPath();
                requests.add(path + " " + exchange.getRequestHeaders().getFirst("Authorization"));
                answers.getOrDefault(
                                answers.containsKey(path) ? path : path.replace(OF_APICURIO, ""),
                                unknown -> reply(unknown, 404, "{}"))
                        .handle(exchange);
            }
        });
        server.start();
    }

    public String url() {
        return (server instanceof HttpsServer ? "https" : "http") + "://127.0.0.1:"
                + server.getAddress().getPort();
    }

    /** The path and the authorization of each. */
    public List<String> requests() {
        return requests;
    }

    /** Each reference is the name of a subject, whose version 1 is meant. */
    public void register(int id, String subject, String type, String schema, String... references) {
        String body = "{\"id\":" + id + "," + answer(type, schema, references).substring(1);
        on("/schemas/ids/" + id, exchange -> reply(exchange, 200, body));
        on(
                "/schemas/ids/" + id + "/versions",
                exchange -> reply(exchange, 200, "[{\"subject\":\"" + subject + "\",\"version\":1}]"));
        on("/subjects/" + subject + "/versions/1", exchange -> reply(exchange, 200, body));
        on("/subjects/" + subject + "/versions", exchange -> reply(exchange, 200, "[1]"));
    }

    public void on(String path, HttpHandler answer) {
        answers.put(path, answer);
    }

    /** A single quote in the schema stands for a double one. */
    public static String answer(String type, String schema, String... references) {
        String list = Stream.of(references)
                .map(name -> "{\"name\":\"" + name + "\",\"subject\":\"" + name + "\",\"version\":1}")
                .collect(Collectors.joining(","));
        String text = schema.replace("'", "\\\"").replace("\n", "\\n");
        return "{\"schemaType\":\"" + type + "\",\"schema\":\"" + text + "\",\"references\":[" + list + "]}";
    }

    public static void reply(HttpExchange exchange, int status, String body) throws IOException {
        exchange.sendResponseHeaders(status, 0);
        exchange.getResponseBody().write(body.getBytes(UTF_8));
    }

    /** The bytes of these hexadecimal digits behind the id of a schema. */
    public static byte[] framed(int id, String hex) {
        return HexFormat.of().parseHex("00" + HexFormat.of().toHexDigits(id) + hex.replace(" ", ""));
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
