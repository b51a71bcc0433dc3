package io.highwater.cli.local;

import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The command line of another JVM, up to its main class. {@code bin/highwater} leaves it in a variable. With another
 * launcher, it is that of this JVM.
 */
public final class JvmCommand {
    /** For a process that is never busy, the optimizing compiler needs more CPU than it saves. */
    private static final String QUICK_COMPILER = "-XX:TieredStopAtLevel=1";

    private static final String NODES = "FOR_NODES_COMMAND";
    private static final String CLIENTS = "FOR_CLIENTS_COMMAND";

    private JvmCommand() {}

    static List<String> ofNodes(ClusterFolder folder) {
        List<String> command = of(NODES);
        if (folder.isLesson() || Files.exists(folder.demoMark())) {
            command.add(1, QUICK_COMPILER);
        }
        return command;
    }

    /** Runs a main class with Kafka's clients, and writes its output to the log. */
    public static Process startClients(Path log, Class<?> main, String... arguments) throws IOException {
        List<String> command = of(CLIENTS);
        command.addAll(List.of(QUICK_COMPILER, main.getName()));
        command.addAll(List.of(arguments));
        return withUsersVariables(new ProcessBuilder(command))
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
    }

    /** Restores the variables with options that the launcher has kept from this JVM. */
    static ProcessBuilder withUsersVariables(ProcessBuilder process) {
        for (String name : List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS")) {
            String options = process.environment().remove("FOR_NODES_" + name);
            if (options != null) {
                process.environment().put(name, options);
            }
        }
        process.environment().keySet().removeAll(List.of(NODES, CLIENTS));
        return process;
    }

    private static List<String> of(String variable) {
        String words = System.getenv(variable);
        if (words != null) {
            return new ArrayList<>(
                    List.of(words.substring(0, words.length() - 1).split("\037", -1))); // it ends each word
        }
        List<String> command = new ArrayList<>(List.of(ToolRun.ofJdk("java")));
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        command.add("-cp");
        command.add(Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .map(entry -> new File(entry).getAbsolutePath())
                .collect(Collectors.joining(File.pathSeparator)));
        return command;
    }
}
