package io.highwater.benchmark.nodes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A broker, and the commands that format and start it. Each command takes the settings file as its last word. */
public record Product(String name, List<String> format, List<String> start) {
    private static final String CLUSTER_ID = "SGlnaHdhdGVyQmVuY2htYQ";
    private static final String KAFKA_JARS = "itests/kafka-reference/target/lib";

    /** As in Kafka's start script, but without JMX and the log of collections. */
    private static final List<String> KAFKA_JVM = List.of(
            "-Xms1G",
            "-Xmx1G",
            "-XX:+UseG1GC",
            "-XX:MaxGCPauseMillis=20",
            "-XX:InitiatingHeapOccupancyPercent=35",
            "-XX:+ExplicitGCInvokesConcurrent",
            "-XX:MaxInlineLevel=15",
            "-Djava.awt.headless=true");

    public static Product highwater(String name, Path checkout) {
        String launcher = checkout.resolve("bin/highwater").toAbsolutePath().toString();
        return new Product(name, List.of(launcher, "format", "-t", CLUSTER_ID, "-c"), List.of(launcher, "start", "-c"));
    }

    public boolean isKafka() {
        return start.contains("kafka.Kafka");
    }

    /** This Highwater with another name and one more setting. */
    public Product with(String newName, String setting) {
        List<String> command = new ArrayList<>(start);
        command.addAll(command.size() - 1, List.of("--set", setting));
        return new Product(newName, format, command);
    }

    /** With the compiler's limits of {@code highwater cluster}, which a node with a settings file does not have. */
    public Product asOnLaptop() {
        Path options = Path.of(start.getFirst()).resolveSibling("jvm.options"); // since 0.11
        return Files.exists(options) ? after(List.of("env", "KAFKA_JVM_PERFORMANCE_OPTS=@" + options)) : this;
    }

    /** The words before its start command that set the max heap. */
    List<String> heapOf(int mebibytes) {
        String size = mebibytes + "m";
        return List.of("env", isKafka() ? "_JAVA_OPTIONS=-Xms" + size + " -Xmx" + size : "HIGHWATER_HEAP=" + size);
    }

    /** This product with more words before both commands. */
    public Product after(List<String> words) {
        return new Product(
                name,
                Stream.concat(words.stream(), format.stream()).toList(),
                Stream.concat(words.stream(), start.stream()).toList());
    }

    /** The Kafka that the build of this checkout has downloaded. */
    public static Product kafka(Path checkout) throws IOException {
        String classPath = kafkaClassPath(checkout);
        String java = Workspace.javaTool("java");
        List<String> start = new ArrayList<>(List.of(java, "-cp", classPath, "-Dlog4j2.level=INFO"));
        start.addAll(KAFKA_JVM);
        start.add("kafka.Kafka");
        List<String> format = List.of(
                java,
                "-XX:TieredStopAtLevel=1",
                "-cp",
                classPath,
                "kafka.tools.StorageTool",
                "format",
                "-t",
                CLUSTER_ID,
                "-c");
        return new Product("Kafka " + kafkaVersion(checkout.resolve(KAFKA_JARS)), format, start);
    }

    /** The command line of a worker of that Kafka's Connect, with MirrorMaker's connectors and the heap of its script. */
    public static List<String> connectStandalone(Path checkout, Path worker, Path connector) {
        String classPath =
                kafkaClassPath(checkout) + ":" + checkout.resolve("benchmark/target/dist/mirror-maker") + "/*";
        List<String> command =
                new ArrayList<>(List.of(Workspace.javaTool("java"), "-cp", classPath, "-Dlog4j2.level=INFO"));
        command.addAll(KAFKA_JVM);
        command.addAll(List.of(
                "-Xms256M",
                "-Xmx2G",
                "org.apache.kafka.connect.cli.ConnectStandalone",
                worker.toString(),
                connector.toString()));
        return command;
    }

    private static String kafkaClassPath(Path checkout) {
        return checkout.resolve(KAFKA_JARS) + "/*:" + checkout.resolve("benchmark/target/dist/kafka-logging") + "/*";
    }

    private static String kafkaVersion(Path jars) throws IOException {
        try (Stream<Path> files = Files.list(jars)) {
            List<String> versions = files.map(file -> file.getFileName().toString())
                    .filter(name -> name.startsWith("kafka_"))
                    .map(name -> name.substring(name.indexOf('-') + 1, name.lastIndexOf('.')))
                    .toList();
            if (versions.size() != 1) {
                throw new IOException(jars + " must hold one version of Kafka, not " + versions + ": delete it");
            }
            return versions.get(0);
        }
    }
}
