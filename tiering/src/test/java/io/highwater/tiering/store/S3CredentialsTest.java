package io.highwater.tiering.store;

import static io.highwater.tiering.store.AwsOnLoopback.LASTING;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.ECPublicKey;
import java.security.spec.ECPoint;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A store without keys in its settings finds credentials in the SDK's usual places. It runs in a process with an
 * environment of its own, which resolves no host name and does not ask the instance metadata service.
 * Not on Windows, because one source of credentials runs {@code /bin/cat}.
 */
@Tag("long")
@DisabledOnOs(OS.WINDOWS)
class S3CredentialsTest {
    private static final String ROLE = "arn:aws:iam::123456789012:role/tiering";
    private static final String PAST = "2020-01-01T00:00:00Z";

    enum Source {
        ENVIRONMENT,
        SYSTEM_PROPERTIES,
        PROFILE_FILE,
        PROCESS,
        ASSUMED_ROLE,
        WEB_IDENTITY,
        SSO_PROFILE,
        LOGIN_PROFILE,
        CONTAINER
    }

    @TempDir
    Path home;

    private final Map<String, String> environment = new HashMap<>();
    private AwsOnLoopback aws;
    private Process uploader;

    @BeforeEach
    void start() throws IOException {
        aws = new AwsOnLoopback();
    }

    @AfterEach
    void stop() {
        aws.close();
        uploader.destroyForcibly();
    }

    @ParameterizedTest
    @EnumSource
    void uploadsGoOnAfterTheFirstCredentialsHaveExpired(Source source) throws Exception {
        configure(source);
        writeWhatExpires(source);
        startUploader();

        upload("first");

        if (source != Source.ENVIRONMENT && source != Source.SYSTEM_PROPERTIES) { // these cannot change
            Instant end = Instant.now().plus(AwsOnLoopback.LIFETIME);
            await().until(() -> Instant.now().isAfter(end));
            aws.replaceAll();
            writeWhatExpires(source);
        }
        upload("second");
    }

    private void configure(Source source) throws IOException, GeneralSecurityException {
        String tokenFile = home.resolve("token").toString();
        switch (source) {
            case ENVIRONMENT ->
                environment.putAll(Map.of("AWS_ACCESS_KEY_ID", aws.keyId(), "AWS_SECRET_ACCESS_KEY", "s"));
            case SYSTEM_PROPERTIES ->
                environment.put("JDK_JAVA_OPTIONS", "-Daws.secretAccessKey=s -Daws.accessKeyId=" + aws.keyId());
            case PROFILE_FILE -> {}
            case PROCESS -> write(".aws/config", "[default]\ncredential_process = /bin/cat printed\n");
            case ASSUMED_ROLE -> write(".aws/config", """
                    [default]
                    role_arn = %s
                    source_profile = own
                    [profile own]
                    aws_access_key_id = %s
                    aws_secret_access_key = s
                    """.formatted(ROLE, LASTING));
            case WEB_IDENTITY ->
                environment.putAll(Map.of("AWS_ROLE_ARN", ROLE, "AWS_WEB_IDENTITY_TOKEN_FILE", tokenFile));
            case SSO_PROFILE -> logInWithSso();
            case LOGIN_PROFILE -> logInAtConsole();
            case CONTAINER -> {
                environment.put("AWS_CONTAINER_CREDENTIALS_FULL_URI", aws.url() + "/container");
                environment.put("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE", tokenFile);
            }
        }
    }

    /** As an agent beside the node does, such as the kubelet. */
    private void writeWhatExpires(Source source) throws IOException {
        write("token", aws.token());
        write("printed", aws.credentialsAsJson());
        if (source == Source.PROFILE_FILE) {
            write(".aws/credentials", "[default]\naws_secret_access_key = s\naws_access_key_id = " + aws.keyId());
        }
    }

    /** The files of {@code aws sso login}, whose access token has expired. */
    private void logInWithSso() throws IOException, GeneralSecurityException {
        write(".aws/config", """
                [default]
                sso_session = work
                sso_account_id = 123456789012
                sso_role_name = tiering
                [sso-session work]
                sso_region = us-east-1
                sso_start_url = %s
                """.formatted(aws.url()));
        write(".aws/sso/cache/" + cacheFile("SHA-1", "work"), """
                {"accessToken": "old", "expiresAt": "%s", "refreshToken": "%s", "clientId": "c", "clientSecret": "s",
                 "registrationExpiresAt": "2999-01-01T00:00:00Z", "region": "us-east-1", "startUrl": "%s"}
                """.formatted(PAST, LASTING, aws.url()));
    }

    /** The same for {@code aws login}. */
    private void logInAtConsole() throws IOException, GeneralSecurityException {
        write(".aws/config", "[default]\nlogin_session = " + ROLE);
        write(".aws/login/cache/" + cacheFile("SHA-256", ROLE), """
                {"accessToken": {"accessKeyId": "old", "secretAccessKey": "s", "sessionToken": "t",
                  "accountId": "123456789012", "expiresAt": "%s"},
                 "tokenType": "aws_sigv4", "refreshToken": "%s", "idToken": "i", "clientId": "c",
                 "dpopKey": "-----BEGIN EC PRIVATE KEY-----\\n%s\\n-----END EC PRIVATE KEY-----\\n"}
                """.formatted(PAST, LASTING, newSec1Key()));
    }

    private static String newSec1Key() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(256);
        KeyPair keys = generator.generateKeyPair();
        ECPoint point = ((ECPublicKey) keys.getPublic()).getW();
        String der = "30770201010420%064xa00a06082a8648ce3d030107a14403420004%064x%064x"
                .formatted(((ECPrivateKey) keys.getPrivate()).getS(), point.getAffineX(), point.getAffineY());
        return Base64.getEncoder().encodeToString(HexFormat.of().parseHex(der));
    }

    private static String cacheFile(String digest, String session) throws GeneralSecurityException {
        return HexFormat.of().formatHex(MessageDigest.getInstance(digest).digest(session.getBytes(UTF_8))) + ".json";
    }

    private Path write(String name, String text) throws IOException {
        Files.createDirectories(home.resolve(name).getParent());
        return Files.writeString(home.resolve(name), text);
    }

    private void startUploader() throws IOException {
        ProcessBuilder command = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Duser.home=" + home,
                "-Djdk.net.hosts.file=" + write("hosts", ""),
                "-cp",
                System.getProperty("java.class.path"),
                Uploader.class.getName(),
                "s3://bucket?endpoint=" + aws.url());
        command.environment().keySet().removeIf(name -> !name.matches("PATH|LANG|LC_.*"));
        command.environment().putAll(environment);
        command.environment().put("AWS_EC2_METADATA_DISABLED", "true");
        command.environment().put("AWS_ENDPOINT_URL", aws.url());
        // Without a region, the SDK ignores that endpoint for roles, and asks Amazon's global one.
        command.environment().put("AWS_REGION", "us-east-1");
        uploader = command.directory(home.toFile())
                .redirectErrorStream(true)
                .redirectOutput(home.resolve("output").toFile())
                .start();
    }

    private void upload(String key) throws IOException {
        uploader.getOutputStream().write((key + "\n").getBytes(UTF_8));
        uploader.getOutputStream().flush();
        Path output = home.resolve("output");
        await().atMost(Duration.ofMinutes(2))
                .until(() -> !uploader.isAlive() || Files.readString(output).contains("uploaded " + key));
        assertThat(aws.objects()).as(Files.readString(output)).contains("/bucket/" + key);
    }

    /** Uploads an object for each line of its input, and ends at the first failure. */
    static final class Uploader {
        private Uploader() {}

        public static void main(String[] address) throws IOException {
            BufferedReader keys = new BufferedReader(new InputStreamReader(System.in, UTF_8));
            try (ObjectStore store = ObjectStores.open(address[0], Map.of(), null)) {
                for (String key = keys.readLine(); key != null; key = keys.readLine()) {
                    store.put(key, () -> new ByteArrayInputStream(new byte[1]), 1);
                    System.out.println("uploaded " + key);
                }
            }
        }
    }
}
