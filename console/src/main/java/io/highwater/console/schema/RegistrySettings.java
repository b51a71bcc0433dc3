package io.highwater.console.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.URI;
import java.net.URLDecoder;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.SslConfigs;
import org.jspecify.annotations.Nullable;

/** The addresses, login and TLS of a registry, by the names of Confluent's clients. No message has a value that may be secret. */
public final class RegistrySettings {
    /** Of a client. Confluent's accept it before each of the names, and need it before those of TLS. */
    public static final String CLIENT_PREFIX = "schema.registry.";

    private static final int DEFAULT_TIMEOUT_MS = 5_000;
    private static final List<String> WITHOUT_PREFIX = List.of("basic.auth.", "bearer.auth.", "http.", "proxy.");

    final List<Server> servers = new ArrayList<>();
    final Map<String, Object> ssl = new HashMap<>();
    final int connectTimeoutMs;

    /** For a whole answer. */
    final int readTimeoutMs;

    /** The subjects whose schemas the page may use for any topic. */
    final Pattern sharedSubjects;

    private final String prefix;
    private final Map<String, String> unread;

    /** The address has no login, and no slash at its end. */
    record Server(String address, Map<String, String> headers) {
        @Override
        public String toString() {
            return address;
        }
    }

    /**
     * @param prefix stands before the names in messages
     * @param given by their names without it
     * @throws ConfigException if one is wrong or not supported
     */
    public RegistrySettings(String prefix, Map<String, String> given) {
        this.prefix = prefix;
        unread = new TreeMap<>(given);
        connectTimeoutMs = timeoutMs("http.connect.timeout.ms");
        readTimeoutMs = timeoutMs("http.read.timeout.ms");
        sharedSubjects = pattern("shared.subjects");
        Map<String, String> login = login();
        for (String url : take("url").split(",", -1)) {
            servers.add(server(url.strip(), login));
        }
        for (String name : new ConfigDef().withClientSslSupport().names()) {
            if (unread.containsKey(name) && !name.equals(SslConfigs.SSL_ENGINE_FACTORY_CLASS_CONFIG)) {
                ssl.put(name, take(name));
            }
        }
        for (String name : unread.keySet()) {
            refuseIf(true, name, "is not supported");
        }
    }

    private Pattern pattern(String name) {
        try {
            return Pattern.compile(take(name));
        } catch (PatternSyntaxException e) {
            throw new ConfigException(prefix + name + " is no regular expression: " + e.getDescription());
        }
    }

    /** Whether this setting of a client is meant for the registry. */
    public static boolean isOfRegistry(String name) {
        return name.startsWith(CLIENT_PREFIX) || WITHOUT_PREFIX.stream().anyMatch(name::startsWith);
    }

    /** From all settings of a client, with the address of an option if there is one. Null if there is no address. */
    public static @Nullable RegistrySettings ofClient(Map<String, ?> client, @Nullable String url) {
        Map<String, String> given = new HashMap<>();
        // Sorted, so that the name with the prefix wins.
        new TreeMap<>(client).forEach((name, value) -> {
            if (isOfRegistry(name)) {
                given.put(
                        name.substring(name.startsWith(CLIENT_PREFIX) ? CLIENT_PREFIX.length() : 0), value.toString());
            }
        });
        if (url != null) {
            given.put("url", url);
        }
        return url == null && given.getOrDefault("url", "").isBlank()
                ? null
                : new RegistrySettings(CLIENT_PREFIX, given);
    }

    private Map<String, String> login() {
        String user = take("basic.auth.user.info");
        String token = take("bearer.auth.token");
        String source = take("basic.auth.credentials.source");
        refuseIf(!source.matches("|URL|USER_INFO"), "basic.auth.credentials.source", "must be URL or USER_INFO");
        refuseIf(
                (source.equals("USER_INFO") || !user.isEmpty()) && !user.contains(":"),
                "basic.auth.user.info",
                "must be USER:PASSWORD");
        String ofToken = take("bearer.auth.credentials.source");
        refuseIf(!ofToken.matches("|STATIC_TOKEN"), "bearer.auth.credentials.source", "must be STATIC_TOKEN");
        refuseIf(!ofToken.isEmpty() && token.isEmpty(), "bearer.auth.token", "is missing");
        refuseIf(!user.isEmpty() && !token.isEmpty(), "bearer.auth.token", "does not go with basic.auth.user.info");
        Map<String, String> headers = new HashMap<>(Map.of(
                "Authorization", token.isEmpty() ? basic(user) : "Bearer " + token,
                "target-sr-cluster", take("bearer.auth.logical.cluster"),
                "Confluent-Identity-Pool-Id", take("bearer.auth.identity.pool.id")));
        headers.values().removeIf(String::isEmpty);
        refuseIf(!String.join("", headers.values()).matches("[ -~]*"), "bearer.auth.*", "must be visible ASCII");
        return headers;
    }

    private Server server(String url, Map<String, String> login) {
        String form = "must be addresses such as https://HOST:PORT/PATH, with commas between them";
        Matcher parts = Pattern.compile("(https?://)(?:([^/\\s]*)@)?([^/@?#][^@?#]*?)/*")
                .matcher(url);
        refuseIf(!parts.matches(), "url", form);
        Map<String, String> headers = new HashMap<>(login);
        try {
            URI address = URI.create(parts.group(1) + parts.group(3));
            refuseIf(address.toURL().getPort() > 0xffff, "url", form);
            if (parts.group(2) != null) {
                refuseIf(login.containsKey("Authorization"), "url", "has a login, although another setting gives one");
                headers.put(
                        "Authorization", basic(URLDecoder.decode(parts.group(2).replace("+", "%2B"), UTF_8)));
            }
            return new Server(address.toString(), headers);
        } catch (IllegalArgumentException | IOException repeatsTheLogin) {
            throw new ConfigException(prefix + "url " + form);
        }
    }

    private static String basic(String user) {
        return user.isEmpty() ? "" : "Basic " + Base64.getEncoder().encodeToString(user.getBytes(UTF_8));
    }

    private int timeoutMs(String name) {
        String text = take(name);
        refuseIf(!text.matches("|[1-9]\\d{0,6}"), name, "must be a number of milliseconds");
        return text.isEmpty() ? DEFAULT_TIMEOUT_MS : Integer.parseInt(text);
    }

    private String take(String name) {
        return Objects.requireNonNullElse(unread.remove(name), "").strip();
    }

    private void refuseIf(boolean isWrong, String name, String predicate) {
        if (isWrong) {
            boolean isBare =
                    prefix.equals(CLIENT_PREFIX) && WITHOUT_PREFIX.stream().anyMatch(name::startsWith);
            throw new ConfigException((isBare ? "" : prefix) + name + " " + predicate);
        }
    }
}
