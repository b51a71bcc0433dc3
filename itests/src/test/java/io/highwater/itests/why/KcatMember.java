package io.highwater.itests.why;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A member that is librdkafka: the command kcat. */
final class KcatMember implements AutoCloseable {
    private final Path output;
    private final Process process;

    /** Joins a group, and subscribes the topic of the same name. */
    KcatMember(Path directory, String servers, String group, String clientId, String... settings) {
        List<String> command = new ArrayList<>(List.of("kcat", "-u", "-b", servers, "-G", group));
        List<String> all = new ArrayList<>(List.of(
                "client.id=" + clientId,
                "heartbeat.interval.ms=300",
                "auto.offset.reset=earliest",
                "auto.commit.interval.ms=200",
                "topic.metadata.refresh.interval.ms=500"));
        all.addAll(List.of(settings));
        all.forEach(setting -> command.addAll(List.of("-X", setting)));
        command.add(group);
        try {
            output = Files.createTempFile(directory, "kcat", ".txt");
            process = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException("this test needs kcat", e);
        }
    }

    KcatMember awaitOutput(String text) {
        Stage.eventually().until(() -> Files.readString(output), printed -> printed.contains(text));
        return this;
    }

    KcatMember awaitAssignment() {
        return awaitOutput("assigned:");
    }

    /** Sends a signal such as STOP or CONT. */
    void signal(String name) throws IOException, InterruptedException {
        new ProcessBuilder("sh", "-c", "kill -" + name + " " + process.pid())
                .start()
                .waitFor();
    }

    void kill() {
        process.destroyForcibly();
    }

    /** Leaves its group. */
    @Override
    public void close() {
        process.destroy();
        try {
            if (!process.waitFor(30, TimeUnit.SECONDS)) {
                kill();
            }
        } catch (InterruptedException e) {
            kill();
            Thread.currentThread().interrupt();
        }
    }
}
