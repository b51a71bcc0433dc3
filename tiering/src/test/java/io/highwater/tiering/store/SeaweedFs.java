package io.highwater.tiering.store;

import static org.awaitility.Awaitility.await;

import io.highwater.harness.ChildProcess;
import io.highwater.harness.S3Process;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import org.awaitility.core.ConditionTimeoutException;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.BucketAlreadyExistsException;
import software.amazon.awssdk.services.s3.model.BucketAlreadyOwnedByYouException;
import software.amazon.awssdk.services.s3.model.S3Object;

/**
 * An S3 server on loopback, with one bucket: the program {@code weed} from the PATH. It keeps its ports and objects
 * over {@link #stop} and {@link #start}. Also for the integration tests, through this module's test jar.
 *
 * <p>In the first 15 s after each start, the server lets writes wait.
 */
public final class SeaweedFs implements AutoCloseable {
    public static final String BUCKET = "tiered";
    public static final String KEY_ID = "test";
    public static final String SECRET_KEY = "test-only";

    /** For the JVM of a broker in another process. This JVM gets it by loading this class. */
    public static final String JVM_OPTION = "-Daws.disableEc2Metadata=true";

    private static final String USERS = """
            {"identities": [{"name": "test", "actions": ["Admin", "Read", "Write", "List"],
              "credentials": [{"accessKey": "%s", "secretKey": "%s"}]}]}
            """.formatted(KEY_ID, SECRET_KEY);
    private static final Duration MAX_WAIT = Duration.ofMinutes(2);

    static {
        System.setProperty("aws.disableEc2Metadata", "true");
        // The JDK reads this once, and this class sends requests before the store can set it.
        System.getProperties().putIfAbsent("http.maxConnections", "128");
    }

    private final Path directory;
    private final S3Process process = new S3Process(findFreePorts(S3Process.PORTS));
    private final S3Client client;
    private final Thread killAtExit = new Thread(process::kill);

    private SeaweedFs(Path directory) {
        this.directory = directory;
        client = S3Client.builder()
                .httpClientBuilder(UrlConnectionHttpClient.builder())
                .credentialsProvider(StaticCredentialsProvider.create(AwsBasicCredentials.create(KEY_ID, SECRET_KEY)))
                .region(Region.US_EAST_1)
                .endpointOverride(endpoint())
                .forcePathStyle(true)
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .overrideConfiguration(limits -> limits.apiCallTimeout(Duration.ofSeconds(30)))
                .build();
    }

    /** Returns when the bucket takes objects. The server's files and its log go into the directory. */
    public static SeaweedFs startIn(Path directory) throws IOException {
        SeaweedFs server = new SeaweedFs(directory);
        Runtime.getRuntime().addShutdownHook(server.killAtExit);
        try {
            server.start();
        } catch (IOException | RuntimeException e) {
            server.close();
            throw e;
        }
        return server;
    }

    public URI endpoint() {
        return process.endpoint();
    }

    /** The settings of a broker that keeps its segments under the prefix. */
    public Map<String, String> brokerSettings(String prefix) {
        return Map.of(
                "highwater.tiered.store", address(prefix),
                "rsm.config.storage.aws.access.key.id", KEY_ID,
                "rsm.config.storage.aws.secret.access.key", SECRET_KEY);
    }

    public String address(String prefix) {
        return "s3://" + BUCKET + "/" + prefix + "?region=us-east-1&endpoint=" + endpoint();
    }

    /** The keys under a prefix, without it. SeaweedFS also lists empty folders, which are left out. */
    public List<String> keys(String prefix) {
        return client.listObjectsV2Paginator(list -> list.bucket(BUCKET).prefix(prefix + "/")).contents().stream()
                .map(S3Object::key)
                .filter(key -> !key.endsWith("/"))
                .map(key -> key.substring(prefix.length() + 1))
                .toList();
    }

    /** Starts a stopped server, and returns when it takes objects. */
    public void start() throws IOException {
        Path log = directory.resolve("weed.log");
        ChildProcess started = process.start(directory, USERS, log);
        try {
            await().atMost(MAX_WAIT)
                    .ignoreExceptionsInstanceOf(SdkException.class)
                    .until(() -> !started.isRunning() || takesObjects());
        } catch (ConditionTimeoutException e) {
            throw new IOException("SeaweedFS does not start:\n" + Files.readString(log), e);
        }
        if (!started.isRunning()) {
            throw new IOException("SeaweedFS has ended:\n" + Files.readString(log));
        }
    }

    /** Kills the server, as in an outage. What it has confirmed is in the page cache, and stays. */
    public void stop() {
        process.kill();
    }

    @Override
    public void close() {
        stop();
        client.close();
        Runtime.getRuntime().removeShutdownHook(killAtExit);
    }

    private boolean takesObjects() {
        try {
            client.createBucket(create -> create.bucket(BUCKET));
        } catch (BucketAlreadyExistsException | BucketAlreadyOwnedByYouException e) {
            // After a restart.
        }
        client.putObject(put -> put.bucket(BUCKET).key("ready"), RequestBody.fromString("ready"));
        client.getObjectAsBytes(get -> get.bucket(BUCKET).key("ready"));
        client.deleteObject(delete -> delete.bucket(BUCKET).key("ready"));
        return true;
    }

    /** Below the ports of clients, the test kit and test processes, so that none takes them while the server is down. */
    private static int findFreePorts(int count) {
        for (int attempt = 0; attempt < 100; attempt++) {
            int first = ThreadLocalRandom.current().nextInt(2_100, 4_900);
            try {
                for (int port = first; port < first + count; port++) {
                    new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
                }
                return first;
            } catch (IOException e) {
                // In use.
            }
        }
        throw new IllegalStateException("no " + count + " free ports in a row");
    }
}
