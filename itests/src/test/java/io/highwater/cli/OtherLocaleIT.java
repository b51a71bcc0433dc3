package io.highwater.cli;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.boot.HighwaterMain;
import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.ShortLivedJvm;
import io.highwater.storage.system.FileRules;
import io.highwater.testkit.HighwaterTestCluster;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Processes whose locale has Arabic digits, and whose files have letters that are not ASCII. */
@Tag("long")
class OtherLocaleIT {
    @TempDir
    Path directory;

    private Map<String, String> variables = Map.of();

    @Test
    void aNodeWritesTheUsualNamesAndJson() throws IOException {
        Path data = directory.resolve("data");
        Path file = Files.write(
                directory.resolve("server.properties"),
                List.of(
                        "process.roles=broker,controller",
                        "node.id=1",
                        "controller.listener.names=CONTROLLER",
                        "controller.quorum.voters=1@127.0.0.1:1",
                        "listeners=PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:1",
                        "broker.rack=b\\u00fcro",
                        "log.dirs=" + data));
        run(HighwaterMain.class, "format", "-c", file.toString());
        assertThat(data.resolve("__cluster_metadata-0/00000000000000000000-0000000000.checkpoint"))
                .exists();

        String out = run(HighwaterMain.class, "verify", "--json", "-c", file.toString());

        assertThat(new JsonObject(out).getJsonArray("findings")).isEmpty();
    }

    @Test
    void theTestKitServesAfterARestartAndLeavesTheLocaleAlone() throws IOException {
        assertThat(run(UsersTest.class)).contains("1 record, " + '\u0667');
    }

    @Test
    void jsonSurvivesEachCodePageOfWindowsAndStaysReadableElsewhere() throws IOException {
        String text = "Grüße, 5 €, 注文 \ud83d\ude00 \u0085\u2028\\é";
        String line = new JsonObject(
                        Map.of("key", text, "value", text, "headers", List.of(Map.of("key", text, "value", text))))
                .encode();
        Path file = Files.writeString(directory.resolve("lines"), line);
        try (HighwaterTestCluster cluster = HighwaterTestCluster.builder().start()) {
            String servers = "--bootstrap-server=" + cluster.bootstrapServers();
            String[] consume = {"consume", "letters", "--json", servers};
            assertThat(CommandRun.of("produce", "letters", file.toString(), "--json", servers)
                            .exitCode())
                    .isZero();

            String usual = run(HighwaterMain.class, consume);
            variables = Map.of("JAVA_TOOL_OPTIONS", "-Dhighwater.files.windows=true");
            byte[] piped = run(HighwaterMain.class, consume).getBytes(UTF_8);

            assertThat(new JsonObject(usual).getString("value")).isEqualTo(text);
            assertThat(usual.contains("Grüße")).isEqualTo(!FileRules.OF_WINDOWS);
            for (String page : List.of("IBM437", "IBM850", "windows-1252", "windows-31j", "GBK", "UTF-8")) {
                byte[] passedOn = new String(piped, Charset.forName(page)).getBytes(US_ASCII);
                assertThat(new JsonObject(new String(passedOn, UTF_8))).as(page).isEqualTo(new JsonObject(usual));
            }
        }
    }

    /** Stands for a test of an application. */
    public static final class UsersTest {
        private UsersTest() {}

        public static void main(String[] words) {
            try (HighwaterTestCluster cluster = HighwaterTestCluster.builder().start()) {
                cluster.createTopic("orders", 1);
                Clients.writeNumbered(cluster.bootstrapServers(), "orders", 0, 1, Map.of());
                cluster.broker(1).restart();
                System.out.println(Clients.readValues(cluster.bootstrapServers(), "orders")
                                .size() + " record, " + "%d".formatted(7));
            }
        }
    }

    /** The standard output of a process that succeeds. */
    private String run(Class<?> main, String... words) throws IOException {
        List<String> command = ShortLivedJvm.command(
                System.getProperty("java.class.path"), "-Duser.language=ar", "-Duser.country=EG", main.getName());
        command.addAll(List.of(words));
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectOutput(directory.resolve("out").toFile())
                .redirectError(directory.resolve("err").toFile());
        builder.environment().put("LC_ALL", "C.UTF-8");
        builder.environment().putAll(variables);
        Process process = builder.start();
        try {
            process.onExit().orTimeout(2, TimeUnit.MINUTES).join();
        } finally {
            process.destroyForcibly();
        }
        assertThat(process.exitValue())
                .as(Files.readString(directory.resolve("err")))
                .isZero();
        return Files.readString(directory.resolve("out"));
    }
}
