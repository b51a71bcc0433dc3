package io.highwater.harness;

import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** SeaweedFS on loopback: the program {@code weed} from the PATH. It keeps its objects when it is started again. */
public final class S3Process {
    private static final List<String> PARTS = List.of("s3", "master", "volume", "filer");
    private static final Duration MAX_WAIT = Duration.ofMinutes(2);

    /** Each part has one for HTTP and one for gRPC. */
    public static final int PORTS = 2 * PARTS.size();

    private final int firstPort;
    private volatile @Nullable ChildProcess process;

    public S3Process(int firstPort) {
        this.firstPort = firstPort;
    }

    public static boolean isInstalled() {
        return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
                .anyMatch(directory -> Files.isExecutable(Path.of(directory, "weed")));
    }

    public URI endpoint() {
        return URI.create("http://127.0.0.1:" + firstPort);
    }

    /** Does not wait until it serves. The users are JSON, in the form of SeaweedFS's {@code s3.config}. */
    public ChildProcess start(Path directory, String users, Path log) throws IOException {
        if (!isInstalled()) {
            throw new IOException("weed must be on the PATH: micromamba create -p DIR -c conda-forge seaweedfs");
        }
        Files.createDirectories(directory.resolve("data"));
        Files.writeString(directory.resolve("s3.json"), users);
        ChildProcess started =
                ChildProcess.start(new ProcessBuilder(command()).directory(directory.toFile()), log, MAX_WAIT);
        process = started;
        return started;
    }

    /** As in an outage. What it has confirmed is in the page cache, and stays. Does nothing unless it was started. */
    public void kill() {
        ChildProcess started = process;
        if (started != null) {
            started.kill();
            int port = firstPort;
            for (String part : PARTS) { // its Unix sockets
                new File("/tmp/seaweedfs-" + part + "-" + port++ + ".sock").delete();
                new File("/tmp/seaweedfs-" + part + "-grpc-" + port++ + ".sock").delete();
            }
        }
    }

    /** Its default address is not loopback, and by default it reports to its makers. */
    private List<String> command() {
        List<String> command = new ArrayList<>(List.of(
                "weed",
                "server",
                "-dir=data",
                "-ip=127.0.0.1",
                "-ip.bind=127.0.0.1",
                "-master.telemetry=false",
                "-master.peers=none",
                "-master.volumeSizeLimitMB=1024",
                "-volume.max=100",
                "-s3",
                "-s3.port.iceberg=0",
                "-s3.config=s3.json"));
        int port = firstPort;
        for (String part : PARTS) {
            command.add("-" + part + ".port=" + port++);
            command.add("-" + part + ".port.grpc=" + port++);
        }
        return command;
    }
}
