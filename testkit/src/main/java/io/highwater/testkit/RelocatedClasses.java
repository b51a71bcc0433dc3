package io.highwater.testkit;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;

/**
 * The published jar has Kafka's classes in other packages. Settings name them as usual, for example
 * {@code authorizer.class.name} and {@code sasl.jaas.config}.
 */
final class RelocatedClasses {
    /** A name at the start of a word. Written so that relocation does not change it. */
    private static final Pattern KAFKA = Pattern.compile("(?<![\\w.])org[.]apache[.]kafka[.]");

    /** Ours and the JDK's. */
    private static final Pattern UNMOVED = Pattern.compile("(io[.]highwater|javax?|jdk|sun|com[.]sun)[.]");

    /** What stands before the names of Kafka's classes; empty without relocation. */
    private static final String PREFIX = prefix(Admin.class.getName());

    /** Relocation leaves these names alone, because the published jar's pom lists them. */
    private static final List<String> LISTS = List.of(
            "org.apache.kafka.allowed.login.modules",
            "org.apache.kafka.disallowed.login.modules",
            "org.apache.kafka.automatic.config.providers");

    private RelocatedClasses() {}

    /** The value of a setting, with the names that Kafka's classes have here. */
    static String in(String value) {
        return in(value, PREFIX);
    }

    static String in(String value, String prefix) {
        return prefix.isEmpty() ? value : KAFKA.matcher(value).replaceAll(Matcher.quoteReplacement(prefix) + "$0");
    }

    /** Gives Kafka's lists of allowed and forbidden classes the names that they have here, beside the usual ones. */
    static synchronized void addToSystemProperties() {
        for (String name : LISTS) {
            String given = System.getProperty(name, "");
            Set<String> classes = new LinkedHashSet<>(List.of(given.split(",", -1)));
            if (classes.addAll(List.of(in(given).split(",", -1)))) {
                System.setProperty(name, String.join(",", classes));
            }
        }
    }

    /** Whether this is the published jar. */
    static boolean areMoved() {
        return !PREFIX.isEmpty();
    }

    /** The name that a package has here. */
    static String ofPackage(String name) {
        return UNMOVED.matcher(name).lookingAt() ? name : PREFIX + name;
    }

    private static String prefix(String className) {
        return className.substring(0, className.indexOf("org."));
    }
}
