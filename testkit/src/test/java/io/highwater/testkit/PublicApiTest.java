package io.highwater.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * The published jar has the classes of all libraries in other packages, so its users cannot name them. Deprecated
 * members may: they are for users of {@code io.highwater:testkit}.
 */
class PublicApiTest {
    private static final Pattern TYPE = Pattern.compile("([a-z]\\w*\\.)+[A-Z][\\w$]*");
    private static final List<String> ALLOWED = List.of("java.", "org.junit.jupiter.api.");

    @Test
    void usersNeedNoTypesOfLibraries() throws Exception {
        Set<String> foreign = new TreeSet<>();
        Deque<Class<?>> open = new ArrayDeque<>(publicTypes());
        Set<Class<?>> seen = new HashSet<>(open);
        while (!open.isEmpty()) {
            Class<?> type = open.poll();
            for (String name : named(type)) {
                if (name.startsWith("io.highwater.")) {
                    Class<?> own = Class.forName(name);
                    if (seen.add(own)) {
                        open.add(own);
                    }
                } else if (ALLOWED.stream().noneMatch(name::startsWith)) {
                    foreign.add(type.getName() + " names " + name);
                }
            }
        }

        assertThat(seen).contains(HighwaterTestCluster.class, PartitionState.class);
        assertThat(foreign).isEmpty();
    }

    @Test
    void aMisspeltNameIsExplained() {
        try (HighwaterTestCluster cluster = HighwaterTestCluster.builder().start()) {
            TestBroker broker = cluster.broker(1);

            assertThatThrownBy(() -> broker.requests("Fetch")).hasMessageContaining("did you mean FETCH?");
            assertThatThrownBy(() -> broker.requests("FETCH").fail("NOT_LEADER"))
                    .hasMessageContaining("there are")
                    .hasMessageContaining("NOT_LEADER_OR_FOLLOWER");
        }
    }

    private static List<Class<?>> publicTypes() throws Exception {
        String packageName = HighwaterTestCluster.class.getPackageName();
        Path folder = Path.of(HighwaterTestCluster.class
                        .getProtectionDomain()
                        .getCodeSource()
                        .getLocation()
                        .toURI())
                .resolve(packageName.replace('.', '/'));
        List<Class<?>> types = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, "*.class")) {
            for (Path file : files) {
                String name = file.getFileName().toString().replace(".class", "");
                Class<?> type = Class.forName(packageName + "." + name);
                if (Modifier.isPublic(type.getModifiers()) && !type.isAnnotationPresent(Deprecated.class)) {
                    types.add(type);
                }
            }
        }
        return types;
    }

    /** The types in the declaration of a class and of its members that users can see. */
    private static Set<String> named(Class<?> type) {
        return Stream.of(
                        Stream.ofNullable(type.getGenericSuperclass()).map(Type::getTypeName),
                        Arrays.stream(type.getGenericInterfaces()).map(Type::getTypeName),
                        visible(type.getDeclaredConstructors()).map(Constructor::toGenericString),
                        visible(type.getDeclaredMethods()).map(Method::toGenericString),
                        visible(type.getDeclaredFields()).map(Field::toGenericString))
                .flatMap(declarations -> declarations)
                .flatMap(declaration -> TYPE.matcher(declaration).results())
                .map(MatchResult::group)
                .collect(Collectors.toSet());
    }

    private static <M extends Member & AnnotatedElement> Stream<M> visible(M[] members) {
        return Arrays.stream(members)
                .filter(member -> (member.getModifiers() & (Modifier.PUBLIC | Modifier.PROTECTED)) != 0)
                .filter(member -> !member.isSynthetic() && !member.isAnnotationPresent(Deprecated.class));
    }
}
