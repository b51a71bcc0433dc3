package io.highwater.benchmark.nodes;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** SeaweedFS on loopback, with one bucket that needs no login. */
public final class S3Server {
    private static final List<String> PARTS = List.of("s3", "master", "volume", "filer");

    /** Each part has one for HTTP and one for gRPC. */
    static final int PORTS = 2 * PARTS.size();

    private static final String BUCKET = "benchmark";
    private static final String SECRET = UUID.randomUUID().toString();
    private static final Pattern KEY = Pattern.compile("<Key>([^<]+)</Key>");

    private final int firstPort;
    private final byte[] buffer = new byte[1 << 20];
    private @Nullable Process process;

    S3Server(int firstPort) {
        this.firstPort = firstPort;
    }

    public static boolean isInstalled() {
        return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
                .anyMatch(directory -> Files.isExecutable(Path.of(directory, "weed")));
    }

    /** Returns when it takes objects. */
    void start(Workspace workspace, Path directory) throws Exception {
        Files.createDirectories(directory);
        Path users = Files.writeString(directory.resolve("users.json"), """
                {"identities": [{"name": "anonymous", "actions": ["Admin"]},
                  {"name": "broker", "actions": ["Admin"], "credentials": [{"accessKey": "%s", "secretKey": "%<s"}]}]}
                """.formatted(SECRET));
        List<String> command = new ArrayList<>(List.of(
                "weed",
                "server",
                "-dir=" + directory,
                "-ip=127.0.0.1",
                "-ip.bind=127.0.0.1",
                "-master.telemetry=false",
                "-master.peers=none",
                "-master.volumeSizeLimitMB=1024",
                "-volume.max=100",
                "-s3",
                "-s3.config=" + users,
                "-s3.port.iceberg=0"));
        int port = firstPort;
        for (String part : PARTS) {
            command.add("-" + part + ".port=" + port++);
            command.add("-" + part + ".port.grpc=" + port++);
        }
        try {
            process = workspace.start(command, workspace.log("seaweedfs"));
        } catch (IOException e) {
            throw new IOException("SeaweedFS's program weed must be on the PATH", e);
        }
        Poll.until("SeaweedFS to create a bucket", () -> tryPut(""));
        Poll.until("SeaweedFS to take an object", () -> tryPut("/ready"));
    }

    void kill() {
        if (process != null) {
            Workspace.kill(process);
            int port = firstPort;
            for (String part : PARTS) { // its Unix sockets
                new File("/tmp/seaweedfs-" + part + "-" + port++ + ".sock").delete();
                new File("/tmp/seaweedfs-" + part + "-grpc-" + port++ + ".sock").delete();
            }
        }
    }

    /** Of a broker. */
    Map<String, Object> settings() {
        return Map.of(
                "rsm.config.address", "s3://" + BUCKET + "/kafka?region=us-east-1&endpoint=" + endpoint(),
                "rsm.config.storage.aws.access.key.id", SECRET,
                "rsm.config.storage.aws.secret.access.key", SECRET);
    }

    /** The first thousand, in order. */
    public List<String> keys() throws IOException {
        try (InputStream xml = open("?list-type=2").getInputStream()) {
            return KEY.matcher(new String(xml.readAllBytes(), StandardCharsets.UTF_8))
                    .results()
                    .map(key -> key.group(1))
                    .sorted()
                    .toList();
        }
    }

    /** Reads an object with one request, and drops its bytes. */
    public void download(String key) throws IOException {
        try (InputStream body = open("/" + key).getInputStream()) {
            while (body.read(buffer) >= 0) {
                // Only the time counts.
            }
        }
    }

    private boolean tryPut(String path) {
        try {
            HttpURLConnection request = open(path);
            request.setRequestMethod("PUT");
            request.setDoOutput(true);
            request.getOutputStream().close();
            return request.getResponseCode() == HttpURLConnection.HTTP_OK;
        } catch (IOException notYet) {
            return false;
        }
    }

    private HttpURLConnection open(String path) throws IOException {
        HttpURLConnection request = (HttpURLConnection)
                URI.create(endpoint() + "/" + BUCKET + path).toURL().openConnection();
        request.setConnectTimeout(Poll.MAX_SECONDS * 1000);
        request.setReadTimeout(Poll.MAX_SECONDS * 1000);
        return request;
    }

    private String endpoint() {
        return "http://127.0.0.1:" + firstPort;
    }
}
