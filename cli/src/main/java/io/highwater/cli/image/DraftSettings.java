package io.highwater.cli.image;

import io.highwater.broker.config.Listeners;
import io.highwater.broker.config.Variables;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Settings that the image is still completing. Nothing has checked them yet, so any value may be wrong. */
final class DraftSettings {
    static final String AUTHORIZER = "authorizer.class.name";
    static final String ROLES = "process.roles";

    private final Map<String, String> settings;

    DraftSettings(Map<String, String> given) {
        settings = new TreeMap<>(given);
    }

    /** As they were given, with the variables for config providers. */
    Map<String, String> all() {
        return settings;
    }

    /** The value as the node will read it; empty if there is none. */
    String get(String name) {
        return new Variables(settings, Variables.MAX_WAIT_FOR_FILE_MS)
                .resolve(name, settings.getOrDefault(name, ""))
                .strip();
    }

    /** The first of these that has a value. */
    String get(String name, String otherName) {
        return has(name) ? get(name) : get(otherName);
    }

    boolean has(String name) {
        return !settings.getOrDefault(name, "").isBlank();
    }

    void set(String name, String value) {
        settings.put(name, value);
    }

    void setDefault(String name, String value) {
        settings.putIfAbsent(name, value);
    }

    /** The security protocol of each listener, also of those at which this node only calls controllers. */
    Map<String, String> protocols() {
        Map<String, String> protocols = new LinkedHashMap<>();
        List<String> own = has(Listeners.LISTENERS) ? namesIn(Listeners.LISTENERS) : List.of("PLAINTEXT");
        Stream.concat(own.stream(), namesIn(Listeners.CONTROLLER_NAMES).stream())
                .forEach(name -> protocols.put(name, name));
        for (String entry : Listeners.entries(get(Listeners.PROTOCOL_MAP))) {
            protocols.replace(nameIn(entry), Listeners.upper(entry.substring(entry.indexOf(':') + 1)));
        }
        return protocols;
    }

    /** The names of the listeners in a setting that lists them. */
    List<String> namesIn(String setting) {
        return Listeners.entries(get(setting)).stream()
                .map(DraftSettings::nameIn)
                .toList();
    }

    /** Whether a listener has TLS or SASL, or an authorizer decides what clients may do. */
    boolean isSecured() {
        return has(AUTHORIZER) || protocols().values().stream().anyMatch(each -> isSasl(each) || isTls(each));
    }

    /** Whether the listener has a JAAS entry for any mechanism. */
    boolean hasLoginEntry(String listener) {
        return settings.keySet().stream()
                .anyMatch(name ->
                        name.startsWith(Listeners.prefixOf(listener)) && name.endsWith(BitnamiUsers.JAAS) && has(name));
    }

    static boolean isSasl(String protocol) {
        return protocol.equals("SASL_PLAINTEXT") || protocol.equals("SASL_SSL");
    }

    static boolean isTls(String protocol) {
        return protocol.equals("SSL") || protocol.equals("SASL_SSL");
    }

    private static String nameIn(String entry) {
        return Listeners.upper(entry.split(":", 2)[0]);
    }
}
