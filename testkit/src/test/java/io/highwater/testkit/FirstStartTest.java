package io.highwater.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the first start in a new JVM loads. */
class FirstStartTest {
    private static final String SERVES = "serves at ";
    private static final Pattern LOADED = Pattern.compile("(\\S+) source: (file|jrt):.*");

    /** Not in the published jar, or only there for these tests. */
    private static final Pattern UNPUBLISHED = Pattern.compile("epoll|boringssl|otlp|exposition-formats");

    /** The lists are from one JDK on Linux, so the JDK's classes are not compared. */
    private static final Predicate<String> OF_JDK =
            Pattern.compile("^(javax?|jdk|sun|com.sun)[.]").asPredicate();

    /** Serves until its input ends. */
    static final class Child {
        private Child() {}

        public static void main(String[] none) throws IOException {
            var cluster = HighwaterTestCluster.builder().topic("orders", 1).start();
            System.out.println(SERVES + cluster.bootstrapServers());
            System.in.readAllBytes();
            Runtime.getRuntime().halt(0);
        }
    }

    @Test
    @Tag("long")
    void theListsHaveWhatABrokerLoadsAndThatIsNoUnusedLibrary(@TempDir Path directory) throws Exception {
        Path log = directory.resolve("classes.log");
        Process child = start(directory);
        List<String> ofStart;
        try (BufferedReader out = child.inputReader()) {
            String line = out.lines()
                    .filter(each -> each.startsWith(SERVES))
                    .findFirst()
                    .orElseThrow();
            ofStart = loaded(log);
            writeAndRead(line.substring(SERVES.length()));
        } finally {
            child.destroyForcibly().waitFor();
        }
        List<String> later = loaded(log).stream().skip(ofStart.size()).toList();
        write(ClassPreloading.START, ofStart);
        write(ClassPreloading.FIRST_RECORD, later);

        assertThat(ofStart)
                .doesNotContain(
                        "com.fasterxml.jackson.databind.DeserializationConfig",
                        "io.micrometer.core.instrument.Timer",
                        "sun.security.ssl.SSLContextImpl");
        Set<String> listed = new HashSet<>(ClassPreloading.START.names());
        listed.addAll(ClassPreloading.FIRST_RECORD.names());
        Set<String> used = new HashSet<>(loaded(log));
        assertThat(Stream.concat(listed.stream(), used.stream())
                        .filter(OF_JDK.negate())
                        .filter(name -> listed.contains(name) != used.contains(name)))
                .as("outdated: copy testkit/target/classes-of-*.txt over the kit's resources of those names")
                .hasSizeLessThan(used.size() / 10);
    }

    @Test
    void hotSpotTakesTheDirective() {
        assertThat(CompilerDirective.add())
                .isEqualTo(!System.getProperty("java.vm.name").contains("OpenJ9"));
    }

    private static Process start(Path directory) throws IOException {
        String classPath = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .filter(UNPUBLISHED.asPredicate().negate())
                .collect(Collectors.joining(File.pathSeparator));
        return new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Xlog:class+load:classes.log:none",
                        "-Dhighwater.testkit.preload=false",
                        "-Dhighwater.logging=true",
                        "-Dhighwater.log.level=ERROR",
                        "-Djava.io.tmpdir=" + directory,
                        "-cp",
                        classPath,
                        Child.class.getName())
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
    }

    private static void writeAndRead(String servers) throws Exception {
        Map<String, Object> settings =
                Map.of("bootstrap.servers", servers, "group.id", "shop", "auto.offset.reset", "earliest");
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
                var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            producer.send(new ProducerRecord<>("orders", "a book")).get();
            consumer.subscribe(List.of("orders"));
            assertThat(consumer.poll(Duration.ofMinutes(1))).hasSize(1);
        }
    }

    private static List<String> loaded(Path log) throws IOException {
        return Files.readAllLines(log, StandardCharsets.ISO_8859_1).stream()
                .map(LOADED::matcher)
                .filter(Matcher::matches)
                .map(line -> line.group(1))
                .filter(name -> !name.equals(Child.class.getName()))
                .toList();
    }

    /** The packages are in the order of their first use. */
    private static void write(ClassPreloading list, List<String> names) throws IOException {
        Map<String, Set<String>> byPackage = new LinkedHashMap<>();
        for (String name : names) {
            int dot = name.lastIndexOf('.');
            byPackage
                    .computeIfAbsent(name.substring(0, dot), first -> new TreeSet<>())
                    .add(name.substring(dot + 1));
        }
        StringBuilder text = new StringBuilder("# For ClassPreloading. FirstStartTest writes this file.\n");
        byPackage.forEach((name, classes) -> text.append(name + " " + String.join(" ", classes) + "\n"));
        Files.writeString(Path.of("target", list.resource()), text);
    }
}
