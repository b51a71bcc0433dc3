package io.highwater.testkit;

import io.highwater.controlplane.Hosts;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.jspecify.annotations.Nullable;

/**
 * The listeners of one broker, and their ports. A test may name some in {@code listeners}; the first that is not for
 * controllers is the one for clients. If that one has a login or TLS, or is advertised at another address, the broker
 * gets an inner listener on loopback, for the kit's own clients. One thread at a time; its addresses for any.
 */
final class TestListeners implements AutoCloseable {
    static final String CONTROLLER = "CONTROLLER";
    static final String LOOPBACK = "127.0.0.1";

    private static final String CLIENTS = "PLAINTEXT";
    private static final String INNER = "TESTKIT";
    private static final String LISTENERS = "listeners";
    private static final String ADVERTISED = "advertised.listeners";
    private static final String PROTOCOLS = "listener.security.protocol.map";
    private static final String BETWEEN_BROKERS = "inter.broker.listener.name";
    private static final String PROTOCOL_BETWEEN_BROKERS = "security.inter.broker.protocol";
    private static final Pattern ENTRY = Pattern.compile("([^:/]+)://\\[?(.*?)]?:(\\d{1,5})");

    private final Map<String, String> given;
    private final Map<String, String> protocols = new LinkedHashMap<>();
    private final List<Listener> all = new ArrayList<>();
    private final Listener clients;
    private final Listener controller;
    private final Listener inner;
    private volatile @Nullable String advertised;

    private record Listener(String name, String host, ReservedPort port) {
        String address() {
            return Hosts.withPort(Hosts.isWildcard(host) ? LOOPBACK : host, port.number());
        }

        @Override
        public String toString() {
            return name + "://" + Hosts.withPort(host, port.number());
        }
    }

    /**
     * Reserves the ports.
     *
     * @param given the broker's settings
     * @param host on which it listens for clients, unless the settings name listeners
     * @param port the same; 0 for any free one
     */
    TestListeners(Map<String, String> given, String host, int port) {
        this.given = Map.copyOf(given);
        List<String> ofControllers = entries(given.getOrDefault("controller.listener.names", CONTROLLER)).stream()
                .map(TestListeners::upper)
                .toList();
        try {
            entries(given.getOrDefault(LISTENERS, "")).forEach(this::add);
            clients = all.stream()
                    .filter(each -> !ofControllers.contains(each.name))
                    .findFirst()
                    .orElseGet(() -> add(CLIENTS, host, port));
            controller = all.stream()
                    .filter(each -> ofControllers.contains(each.name))
                    .findFirst()
                    .orElseGet(() -> add(ofControllers.isEmpty() ? CONTROLLER : ofControllers.get(0), LOOPBACK, 0));
            inner = add(INNER, LOOPBACK, 0);
        } catch (RuntimeException e) {
            close();
            throw e;
        }
        findProtocols();
        advertised = Hosts.isWildcard(host) ? clients.address() : null;
    }

    private void add(String entry) {
        Matcher parts = ENTRY.matcher(entry);
        if (!parts.matches()) {
            throw new IllegalArgumentException(LISTENERS + " has the entry " + entry + "; allowed is NAME://HOST:PORT");
        }
        add(upper(parts.group(1)), parts.group(2), Integer.parseInt(parts.group(3)));
    }

    private Listener add(String name, String host, int port) {
        Listener listener = new Listener(name, host, port == 0 ? ReservedPort.free() : ReservedPort.fixed(host, port));
        all.add(listener);
        return listener;
    }

    private void findProtocols() {
        if (given.containsKey(PROTOCOLS)) {
            for (String entry : entries(given.get(PROTOCOLS))) {
                String[] parts = entry.split(":", 2);
                protocols.put(upper(parts[0]), parts.length == 2 ? upper(parts[1]) : "");
            }
        } else {
            SecurityProtocol.names().forEach(name -> protocols.put(name, name));
            all.forEach(listener -> protocols.putIfAbsent(listener.name, CLIENTS));
        }
        protocols.putIfAbsent(controller.name, CLIENTS);
        protocols.put(INNER, CLIENTS);
    }

    /** As host:port. */
    String clientAddress() {
        String elsewhere = advertised;
        return elsewhere == null ? clients.address() : elsewhere;
    }

    String controllerAddress() {
        return controller.address();
    }

    /** Where the kit's own clients need no login and no TLS. */
    String innerAddress() {
        return hasInner() ? inner.address() : clients.address();
    }

    /** The {@code security.protocol} that clients need. */
    String securityProtocol() {
        return protocols.getOrDefault(clients.name, CLIENTS);
    }

    List<Integer> ports() {
        return all.stream().map(listener -> listener.port.number()).toList();
    }

    /** From its next start on, the broker gives clients this host, and this port or else its own. */
    void advertise(String address) {
        advertised = address.matches(".*:\\d+") ? address : address + ":" + clients.port.number();
    }

    /** The broker's settings with those of its listeners. */
    Map<String, String> in(Map<String, String> settings) {
        Map<String, String> result = new HashMap<>(settings);
        List<Listener> used = usedWith(settings);
        result.put(LISTENERS, used.stream().map(Listener::toString).collect(Collectors.joining(",")));
        if (hasInner() || given.containsKey(LISTENERS) || given.containsKey(PROTOCOLS)) {
            result.put(
                    PROTOCOLS,
                    protocols.entrySet().stream()
                            .map(each -> each.getKey() + ":" + each.getValue())
                            .collect(Collectors.joining(",")));
        }
        if (advertised != null) {
            // The brokers may be unable to reach each other at the clients' addresses.
            result.remove(PROTOCOL_BETWEEN_BROKERS);
            result.put(BETWEEN_BROKERS, INNER);
            result.put(
                    ADVERTISED,
                    used.stream()
                            .map(each -> each.equals(clients) ? each.name + "://" + advertised : each.toString())
                            .collect(Collectors.joining(",")));
        } else {
            if (hasInner()) {
                result.computeIfPresent(ADVERTISED, (name, others) -> others + "," + inner);
            }
            if (!given.containsKey(PROTOCOL_BETWEEN_BROKERS)
                    && used.stream().noneMatch(each -> each.name.equals(CLIENTS))) {
                result.putIfAbsent(BETWEEN_BROKERS, hasInner() ? INNER : clients.name);
            }
        }
        return result;
    }

    private List<Listener> usedWith(Map<String, String> settings) {
        String roles = settings.getOrDefault("process.roles", "");
        if (roles.equals("controller")) {
            return List.of(controller);
        }
        boolean isController = roles.contains("controller");
        return all.stream()
                .filter(each -> (hasInner() || !each.equals(inner)) && (isController || !each.equals(controller)))
                .toList();
    }

    /** Lets a broker with these settings listen on the ports that it needs. */
    void release(Map<String, String> settings) {
        usedWith(settings).forEach(each -> each.port.release());
    }

    /** Reserves the ports again, when the broker no longer listens on them. */
    void reserve() {
        all.forEach(listener -> listener.port.reserve());
    }

    @Override
    public void close() {
        all.forEach(listener -> listener.port.close());
    }

    boolean isAdvertised() {
        return advertised != null;
    }

    private boolean hasInner() {
        return isAdvertised() || !securityProtocol().equals(CLIENTS);
    }

    private static List<String> entries(String list) {
        return Arrays.stream(list.split(",", -1))
                .map(String::trim)
                .filter(entry -> !entry.isEmpty())
                .toList();
    }

    private static String upper(String name) {
        return name.trim().toUpperCase(Locale.ROOT);
    }
}
