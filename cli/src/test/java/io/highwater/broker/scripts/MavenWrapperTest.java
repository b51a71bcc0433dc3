package io.highwater.broker.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code mvnw} with a repository on loopback. */
@Tag("long")
class MavenWrapperTest {
    private static final String ARCHIVE = "/org/apache/maven/apache-maven/1/apache-maven-1-bin.zip";

    @TempDir
    Path directory;

    private final List<String> requests = new CopyOnWriteArrayList<>();
    private HttpServer server;
    private String address;
    private volatile byte[] archive;
    private volatile int missingBytes;

    @BeforeEach
    void startRepository() throws Exception {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ZipOutputStream zip = new ZipOutputStream(bytes)) {
            zip.putNextEntry(new ZipEntry("apache-maven-1/bin/mvn"));
            zip.write("#!/bin/sh\necho \"downloaded: $1\"".getBytes(StandardCharsets.UTF_8));
        }
        archive = bytes.toByteArray();
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            requests.add(exchange.getRequestURI().toString());
            exchange.sendResponseHeaders(200, archive.length);
            try (OutputStream body = exchange.getResponseBody()) {
                body.write(archive, 0, archive.length - missingBytes);
                body.flush();
            }
        });
        server.start();
        address = "http://127.0.0.1:" + server.getAddress().getPort();
        for (String file : List.of("mvnw", ".mvn/wrapper/InstallMaven.java")) {
            Script.executable(directory.resolve(file), Files.readString(Script.ROOT.resolve(file)));
        }
        Script.executable(directory.resolve("installed/mvn"), "#!/bin/sh\necho \"installed: $1\"");
        Files.writeString(
                directory.resolve(".mvn/wrapper/maven-wrapper.properties"),
                "distributionUrl=" + address + ARCHIVE + "\r\ndistributionSha256Sum="
                        + HexFormat.of()
                                .formatHex(MessageDigest.getInstance("SHA-256").digest(archive)));
    }

    @AfterEach
    void stopRepository() {
        server.stop(0);
    }

    @Test
    void twoAtOnceDownloadOnceFromTheMirror() throws Exception {
        String mirror = "MVNW_REPOURL=" + address + "/mirror/";
        try (Script first = mvnw(mirror);
                Script second = mvnw(mirror)) {
            assertThat(first.endsWith(0)).contains("downloaded: a b");
            assertThat(second.endsWith(0)).contains("downloaded: a b");
        }
        assertThat(requests).containsExactly("/mirror" + ARCHIVE);
    }

    @Test
    void anInterruptedDownloadIsRepeatedNextTime() throws Exception {
        missingBytes = 10;
        assertThat(mvnw().endsWith(0)).contains("cannot download Maven", "installed: a b");

        missingBytes = 0;
        assertThat(mvnw().endsWith(0)).contains("downloaded: a b");
    }

    @Test
    void anotherArchiveIsNotRun() throws Exception {
        archive = Arrays.copyOf(archive, archive.length + 1);

        assertThat(mvnw().endsWith(1)).contains("its SHA-256 is").doesNotContain(": a b");
    }

    @Test
    void aProxyIsAskedForTheWholeAddress() throws Exception {
        mvnw("http_proxy=" + address).endsWith(0);

        assertThat(requests).containsExactly(address + ARCHIVE);
    }

    private Script mvnw(String... more) throws IOException {
        List<String> variables = new ArrayList<>(List.of(more));
        variables.add("MAVEN_USER_HOME=" + directory.resolve("my home"));
        variables.add("PATH=" + directory.resolve("installed") + ":" + System.getenv("PATH"));
        return Script.start(directory, variables, "./mvnw", "a b");
    }
}
