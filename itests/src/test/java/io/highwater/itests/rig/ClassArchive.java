package io.highwater.itests.rig;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.apache.kafka.common.utils.Utils;

/**
 * The parsed classes of a list of jars, with which a node starts on 40 % less CPU time. Each {@link Program} has one,
 * which holds until a jar or the JDK changes. Other releases have none.
 */
final class ClassArchive {
    private static final Path ALL = Path.of("target", "class-archives").toAbsolutePath();

    /** An archive costs what it saves in about this many starts, so a short run of tests makes none. */
    private static final int MIN_STARTS = Integer.getInteger("highwater.archive.after", 12);

    /** Jars of which commands, and nodes with other work than the training, need many more classes. */
    private static final Pattern WHOLE = Pattern.compile(
            "(wire|storage|replication|control-plane|coordination|broker-server|console|cli|jackson-databind|vertx-core"
                    + "|kafka-(clients|tools|raft|metadata|group-coordinator))-[\\d.]+jar");

    private static final Map<Program, Integer> STARTS = new ConcurrentHashMap<>();

    private final List<String> jars = new ArrayList<>();
    private final List<String> directories = new ArrayList<>();
    private final String key;

    ClassArchive(String classPath) {
        StringBuilder identity = new StringBuilder(System.getProperty("java.home") + Runtime.version());
        for (File entry : Stream.of(classPath.split(File.pathSeparator))
                .flatMap(ClassArchive::expand)
                .toList()) {
            if (entry.isFile()) {
                jars.add(entry.getPath());
                identity.append(entry).append(entry.length()).append(entry.lastModified());
            } else {
                directories.add(entry.getPath());
            }
        }
        key = UUID.nameUUIDFromBytes(identity.toString().getBytes(UTF_8)).toString();
    }

    /** The class path, and the archive if it exists. The JVM accepts it only if directories come after the jars. */
    List<String> options() {
        List<String> entries =
                Stream.concat(jars.stream(), directories.stream()).toList();
        List<String> options = new ArrayList<>(List.of("-cp", String.join(File.pathSeparator, entries)));
        for (Program program : Program.values()) {
            if (Files.exists(file(program))) {
                options.addAll(List.of(
                        "-XX:SharedArchiveFile=" + file(program), "-XX:ArchiveRelocationMode=0", "-Xlog:cds=off"));
            }
        }
        return options;
    }

    static void countStart(Program program) {
        STARTS.merge(program, 1, Integer::sum);
    }

    /** Only the JVM that creates the archive's folder makes it. The others do not wait, and use it once it exists. */
    static void makeIfDue(Program program) {
        if (STARTS.getOrDefault(program, 0) < MIN_STARTS) {
            return;
        }
        ClassArchive archive = new ClassArchive(program.classPath());
        Path folder = archive.file(program).getParent();
        try {
            Files.createDirectories(folder.getParent());
            Files.createDirectory(folder);
            for (File older : list(folder.getParent().toFile()).toList()) {
                if (!older.toPath().equals(folder)) {
                    Utils.delete(older);
                }
            }
            archive.make(program, folder);
        } catch (FileAlreadyExistsException taken) {
            // It exists, is being made, or has failed.
        } catch (IOException | RuntimeException | AssertionError e) {
            System.err.println("Nodes start without a class archive, see " + folder + ": " + e);
        }
    }

    /** Has the classes that a node loads while it starts, serves a little and stops. */
    private void make(Program program, Path folder) throws IOException {
        Path classes = folder.resolve("classes.txt");
        try (BrokerProcess broker = new BrokerProcess(folder, "-XX:DumpLoadedClassList=" + classes)) {
            broker.start(program);
            broker.createTopic("training", Map.of());
            Clients.writeNumbered(broker.address(), "training", 0, 1, Map.of());
            Clients.readValues(broker.address(), "training");
            broker.node().stop();
        }
        Files.write(classes, classesOfWholeJars(), StandardOpenOption.APPEND);
        Path unfinished = folder.resolve("unfinished.jsa");
        ShortLivedJvm.output(
                ShortLivedJvm.command(
                        String.join(File.pathSeparator, jars),
                        "-Xshare:dump",
                        "-XX:SharedClassListFile=" + classes,
                        "-XX:SharedArchiveFile=" + unfinished),
                0);
        Files.move(unfinished, file(program));
        Utils.delete(folder.resolve("node-1").toFile());
    }

    private List<String> classesOfWholeJars() throws IOException {
        List<String> names = new ArrayList<>();
        for (String jar : jars) {
            if (WHOLE.matcher(new File(jar).getName()).matches()) {
                try (ZipFile zip = new ZipFile(jar)) {
                    zip.stream()
                            .map(ZipEntry::getName)
                            .filter(name -> name.endsWith(".class") && !name.matches(".*(-|JsonConverter|/shaded/).*"))
                            .forEach(name -> names.add(name.replace(".class", "")));
                }
            }
        }
        return names;
    }

    private Path file(Program program) {
        return ALL.resolve(program.name()).resolve(key).resolve("classes.jsa");
    }

    private static Stream<File> expand(String entry) {
        File file = new File(entry);
        return file.getName().equals("*")
                ? list(file.getParentFile()).filter(each -> each.getName().endsWith(".jar"))
                : Stream.of(file);
    }

    private static Stream<File> list(File directory) {
        return Stream.of(Objects.requireNonNull(directory.listFiles(), directory::toString))
                .sorted();
    }
}
