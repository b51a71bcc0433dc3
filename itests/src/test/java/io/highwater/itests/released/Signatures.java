package io.highwater.itests.released;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Lists the public classes and members of the test kit, and of the classes that run a broker inside a program; also the
 * kit's artefacts and system properties.
 */
final class Signatures {
    /** The classes for embedding, and the broker's types in the test kit's API. The last release may lack some. */
    private static final List<String> BROKER_CLASSES = List.of(
            "broker.boot.Broker",
            "broker.boot.HighwaterMain",
            "broker.boot.NodeInspection",
            "broker.boot.StartRefusedException",
            "broker.boot.StopRequest",
            "broker.boot.TestHooks",
            "broker.config.BrokerConfig",
            "broker.config.HttpConfig",
            "broker.config.InvalidSettingException",
            "broker.config.ListenerEndpoint",
            "broker.inspection.LeaderState",
            "broker.inspection.ReplicaState",
            "controlplane.format.InitialVoters",
            "replication.FollowerView");

    private static final Pattern OMITTED =
            Pattern.compile("\\b(public|final|synchronized) |\\b(java\\.(lang|util)|io\\.highwater)\\.");

    private static final Pattern ARTEFACT = Pattern.compile("(?m)^  <artifactId>(highwater-[a-z-]+)<");
    private static final Pattern PROPERTY = Pattern.compile("\"(highwater\\.(?:spring|testkit)\\.[a-z.]+)\"");

    private Signatures() {}

    static Set<String> of(Build build) throws IOException, ClassNotFoundException {
        List<String> names = new ArrayList<>(BROKER_CLASSES);
        try (Stream<Path> sources = Files.list(build.home().resolve("testkit/src/main/java/io/highwater/testkit"))) {
            sources.forEach(
                    file -> names.add("testkit." + file.getFileName().toString().replace(".java", "")));
        }
        List<URL> urls = new ArrayList<>();
        for (Path entry : build.classPath()) {
            urls.add(entry.toUri().toURL());
        }
        List<String> lines = new ArrayList<>();
        try (URLClassLoader loader =
                new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            for (String name : names) {
                if (loader.findResource("io/highwater/" + name.replace('.', '/') + ".class") != null) {
                    add(loader.loadClass("io.highwater." + name), lines);
                }
            }
        }
        addPublished(build.home().resolve("testkit"), lines);
        return lines.stream()
                .map(line -> OMITTED.matcher(line).replaceAll(""))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** The Maven artefacts and the system properties, from the sources: the default build does not make all of them. */
    private static void addPublished(Path kit, List<String> lines) throws IOException {
        try (Stream<Path> files = Files.walk(kit)) {
            for (Path file : files.toList()) {
                String name = kit.relativize(file).toString().replace(File.separatorChar, '/');
                if (name.matches("\\w+/pom\\.xml")) {
                    ARTEFACT.matcher(Files.readString(file))
                            .results()
                            .forEach(found -> lines.add("artefact " + found.group(1)));
                } else if (name.matches("(\\w+/)?src/main/.*\\.java")) {
                    PROPERTY.matcher(Files.readString(file))
                            .results()
                            .forEach(found -> lines.add("property " + found.group(1)));
                }
            }
        }
    }

    private static void add(Class<?> type, List<String> lines) {
        if (!Modifier.isPublic(type.getModifiers())) {
            return;
        }
        lines.add("type " + type.getName());
        Stream.concat(Stream.ofNullable(type.getGenericSuperclass()), Stream.of(type.getGenericInterfaces()))
                .filter(parent -> !parent.equals(Object.class))
                .forEach(parent -> lines.add("type " + type.getName() + " is " + parent.getTypeName()));
        Stream.of(type.getConstructors()).forEach(constructor -> lines.add("new " + constructor.toGenericString()));
        Stream.of(type.getFields()).forEach(field -> lines.add("field " + field.toGenericString()));
        for (Method method : type.getDeclaredMethods()) {
            if (Modifier.isPublic(method.getModifiers()) && !method.isSynthetic()) {
                lines.add("method " + method.toGenericString() + (method.getDefaultValue() == null ? "" : " default"));
            }
        }
        Stream.of(type.getDeclaredClasses()).forEach(nested -> add(nested, lines));
    }
}
