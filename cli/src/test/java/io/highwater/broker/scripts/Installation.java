package io.highwater.broker.scripts;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The launcher and the image's entry script in a folder, without jars. */
record Installation(Path home) {
    private static final String IMAGE = System.getProperty("highwater.image", "");

    static Installation in(Path directory) throws IOException {
        Path home = directory.toRealPath();
        for (String script : List.of("bin/highwater", "bin/commands.txt", "bin/jvm.options", "packaging/image/run")) {
            Script.executable(
                    home.resolve(script),
                    Files.readString(Script.ROOT.resolve(script)).replace("/opt/highwater", home.toString()));
        }
        Files.writeString(home.resolve("built"), "1\n");
        Script.executable(home.resolve("echo/bin/java"), "#!/bin/sh\nprintf '%s\\n' \"$@\"; cat");
        Files.writeString(home.resolve("echo/release"), "JAVA_VERSION=\"25\"\n");
        return new Installation(home);
    }

    /** Runs a script with a Java that prints its arguments, one on each line, and its input. */
    Script echo(List<String> variables, Object... command) throws IOException {
        List<String> all = new ArrayList<>(variables);
        all.add("JAVA_HOME=" + home.resolve("echo"));
        return Script.start(home, all, command);
    }

    /** Starts a real broker by the entry script; with {@code -Dhighwater.image=NAME}, in Docker. */
    Script startBroker(List<String> variables) throws IOException {
        List<String> all = new ArrayList<>(variables);
        all.addAll(List.of(
                "KAFKA_LOG_DIRS=" + path("data"),
                "KAFKA_HIGHWATER_HTTP_PORT=-1",
                "KAFKA_OFFSETS_TOPIC_NUM_PARTITIONS=1",
                "KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS=0",
                "KAFKA_JVM_PERFORMANCE_OPTS=-XX:TieredStopAtLevel=1"));
        if (IMAGE.isEmpty()) {
            all.add("CLASSPATH=" + System.getProperty("java.class.path"));
            all.add("HIGHWATER_CACHE=" + path("none"));
            return Script.start(home, all, "packaging/image/run");
        }
        Script.start(home, List.of(), "chown", "-R", "1000", home)
                .process()
                .onExit()
                .join();
        List<Object> command = new ArrayList<>(List.of("docker", "run", "--network", "host", "-v", home + ":/mnt"));
        all.forEach(variable -> command.addAll(List.of("-e", variable)));
        command.add(IMAGE);
        return Script.start(home, List.of(), command.toArray());
    }

    /** The path by which the broker finds a file of this folder. */
    String path(String name) {
        return (IMAGE.isEmpty() ? home.toString() : "/mnt") + "/" + name;
    }
}
