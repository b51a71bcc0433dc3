package io.highwater.broker.cli;

import io.highwater.broker.boot.StartRefusedException;
import io.highwater.broker.config.SimilarName;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** {@code highwater kafka-topics} and the like: runs one of Kafka's tools in this JVM. The launcher provides its jars. */
final class KafkaTool {
    /** Names the script {@code kafka-tool}, which has the only table of the tools. Windows cannot run it. */
    private static final String SCRIPT = "highwater.tools";

    private static final Pattern ROW = Pattern.compile("(?m)^ +(kafka-[\\w-]+)\\) class=(\\S+)");

    private static final Pattern PACKAGE = Pattern.compile("(?m)^package=(\\S+)");

    private KafkaTool() {}

    static boolean isMeant(String[] words) {
        return words.length > 0 && words[0].startsWith("kafka-");
    }

    /** The tool ends the process, or leaves that to its last thread. */
    static void run(String[] line, DefaultCluster otherwise)
            throws WrongUsageException, IOException, ReflectiveOperationException {
        String name = line[0].replaceFirst("\\.(sh|bat)$", "");
        List<String> words = List.of(line).subList(1, line.length);
        if (!name.equals("kafka-run-class")) {
            callMain(classOf(name), new ToolLine(name, words).withAddress(otherwise));
        } else if (words.isEmpty() || words.get(0).startsWith("-")) {
            throw new WrongUsageException(name + " needs the name of a class, and then its arguments");
        } else {
            callMain(words.get(0), words.subList(1, words.size()));
        }
    }

    private static String classOf(String name) throws IOException, WrongUsageException {
        String script = System.getProperty(SCRIPT);
        if (script == null) {
            throw new StartRefusedException("Kafka's tools need the launcher, bin/highwater");
        }
        String table = Files.readString(Path.of(script));
        Map<String, String> classes = new TreeMap<>();
        ROW.matcher(table).results().forEach(row -> classes.put(row.group(1), row.group(2)));
        if (!classes.containsKey(name)) {
            throw new WrongUsageException("there is no tool " + name + "; "
                    + SimilarName.among(classes.keySet().stream(), name)
                            .map(similar -> "did you mean " + similar + "?")
                            .orElse("there are " + String.join(", ", classes.keySet())));
        }
        return PACKAGE.matcher(table).results().findFirst().orElseThrow().group(1) + classes.get(name);
    }

    private static void callMain(String className, List<String> words) throws ReflectiveOperationException {
        Method main = Class.forName(className).getMethod("main", String[].class);
        main.setAccessible(true); // its class need not be public
        main.invoke(null, (Object) words.toArray(String[]::new));
    }
}
