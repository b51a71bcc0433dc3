package io.highwater.cli;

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
    /** Names the launchers' {@code commands.txt}, in which a row has the class of a tool and its name. */
    private static final String TABLE = "highwater.tools";

    private static final Pattern ROW = Pattern.compile("(?m)^(org\\S+) (kafka-\\S+)");

    private KafkaTool() {}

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
        String table = System.getProperty(TABLE);
        if (table == null) {
            throw new StartRefusedException("Kafka's tools need the launcher, bin/highwater");
        }
        Map<String, String> classes = new TreeMap<>();
        ROW.matcher(Files.readString(Path.of(table))).results().forEach(row -> classes.put(row.group(2), row.group(1)));
        if (!classes.containsKey(name)) {
            throw new WrongUsageException("there is no tool " + name + "; "
                    + SimilarName.among(classes.keySet().stream(), name)
                            .map(similar -> "did you mean " + similar + "?")
                            .orElse("there are " + String.join(", ", classes.keySet())));
        }
        return classes.get(name);
    }

    private static void callMain(String className, List<String> words) throws ReflectiveOperationException {
        Method main = Class.forName(className).getMethod("main", String[].class);
        main.setAccessible(true); // its class need not be public
        main.invoke(null, (Object) words.toArray(String[]::new));
    }
}
