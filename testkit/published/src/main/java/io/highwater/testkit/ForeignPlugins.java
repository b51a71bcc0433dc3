package io.highwater.testkit;

import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.util.ClassUtils;

/** Finds the plugins that this jar's brokers cannot load, because they implement Kafka's interfaces by the usual names. */
final class ForeignPlugins {
    private static final Pattern CLASS_NAME = Pattern.compile("[A-Za-z_][\\w$]*(\\.[\\w$]+)+");

    /** Written so that relocation does not change it. */
    private static final Pattern OF_KAFKA = Pattern.compile("(org[.]apache[.])?kafka[.].*");

    private ForeignPlugins() {}

    static List<String> in(Map<String, String> settings) {
        return settings.values().stream()
                .flatMap(value -> CLASS_NAME.matcher(value).results())
                .map(MatchResult::group)
                .filter(name -> !OF_KAFKA.matcher(name).matches() && implementsKafkas(name))
                .distinct()
                .toList();
    }

    private static boolean implementsKafkas(String name) {
        return ClassUtils.isPresent(name, null) && implementsKafkas(ClassUtils.resolveClassName(name, null));
    }

    private static boolean implementsKafkas(Class<?> type) {
        return OF_KAFKA.matcher(type.getName()).matches()
                || Stream.concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
                        .anyMatch(ForeignPlugins::implementsKafkas);
    }
}
