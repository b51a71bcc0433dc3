package io.highwater.benchmark.nodes;

import io.highwater.harness.S3Process;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Pattern;

/** SeaweedFS on loopback, with one bucket that needs no login. */
public final class S3Server {
    private static final String BUCKET = "benchmark";
    private static final String SECRET = UUID.randomUUID().toString();
    private static final Pattern KEY = Pattern.compile("<Key>([^<]+)</Key>");

    private final S3Process process;
    private final byte[] buffer = new byte[1 << 20];

    S3Server(int firstPort) {
        process = new S3Process(firstPort);
    }

    /** Returns when it takes objects. */
    void start(Workspace workspace, Path directory) throws Exception {
        String users = """
                {"identities": [{"name": "anonymous", "actions": ["Admin"]},
                  {"name": "broker", "actions": ["Admin"], "credentials": [{"accessKey": "%s", "secretKey": "%<s"}]}]}
                """.formatted(SECRET);
        var unused = process.start(directory, users, workspace.log("seaweedfs"));
        workspace.beforeClose(process::kill);
        Poll.until("SeaweedFS to create a bucket", () -> tryPut(""));
        Poll.until("SeaweedFS to take an object", () -> tryPut("/ready"));
    }

    void kill() {
        process.kill();
    }

    /** Of a broker. */
    Map<String, Object> settings() {
        return Map.of(
                "rsm.config.address", "s3://" + BUCKET + "/kafka?region=us-east-1&endpoint=" + process.endpoint(),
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
                URI.create(process.endpoint() + "/" + BUCKET + path).toURL().openConnection();
        request.setConnectTimeout(Poll.MAX_SECONDS * 1000);
        request.setReadTimeout(Poll.MAX_SECONDS * 1000);
        return request;
    }
}
