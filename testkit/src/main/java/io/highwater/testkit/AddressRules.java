package io.highwater.testkit;

import io.highwater.controlplane.Hosts;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** The rules for the addresses that a test asks for. Each throws an {@link IllegalArgumentException} with the reason. */
final class AddressRules {
    private static final Pattern ADDRESS = Pattern.compile("([\\w.-]+|\\[[\\p{XDigit}:.]+])(?::([1-9]\\d{0,4}))?");
    private static final int MAX_PORT = 65_535;

    private AddressRules() {}

    /** @param common the settings for all brokers */
    static void checkPorts(int brokers, List<Integer> ports, Map<String, String> common) {
        String listeners = common.getOrDefault("listeners", "");
        if (brokers > 1 && listeners.matches(".*:0*[1-9]\\d*\\s*(,.*)?")) {
            throw new IllegalArgumentException(
                    brokers + " brokers cannot share listeners=" + listeners + "; give each a port with ports");
        }
        List<Integer> fixed = ports.stream().filter(port -> port != 0).toList();
        if (fixed.isEmpty()) {
            return;
        }
        if (ports.size() != brokers || Set.copyOf(fixed).size() < fixed.size()) {
            throw new IllegalArgumentException(
                    "each of the " + brokers + " brokers needs a port of its own, but the ports are " + ports);
        }
        if (!listeners.isEmpty() && !hasPort(listeners, fixed.get(0))) {
            throw new IllegalArgumentException(
                    "the ports " + ports + " and listeners=" + listeners + " do not go together");
        }
    }

    static boolean hasPort(String listeners, int port) {
        return listeners.matches(".*:" + port + "\\s*(,.*)?");
    }

    /** @param host on which the brokers listen for clients */
    static void checkHost(String host, Map<String, String> common) {
        if (!host.equals(TestListeners.LOOPBACK) && common.containsKey("listeners")) {
            throw new IllegalArgumentException("the host " + host + " and the setting listeners do not go together");
        }
        if (Hosts.isWildcard(host)) {
            requireNoAdvertisedListeners(common);
        }
    }

    static void requireNoAdvertisedListeners(Map<String, String> common) {
        if (common.containsKey("advertised.listeners")) {
            throw new IllegalArgumentException(
                    "give the addresses for clients with advertise, not with the setting advertised.listeners");
        }
    }

    /** Returns one address for each broker, of which a single host is for all. */
    static List<String> checkAdvertised(int brokers, List<String> addresses) {
        Set<String> withPorts = new HashSet<>();
        for (String address : addresses) {
            var parts = ADDRESS.matcher(address);
            if (!parts.matches() || (parts.group(2) != null && Integer.parseInt(parts.group(2)) > MAX_PORT)) {
                throw new IllegalArgumentException("an address is HOST or HOST:PORT, not '" + address + "'");
            }
            if (Hosts.isWildcard(Hosts.plain(parts.group(1)))) {
                throw new IllegalArgumentException("no client can connect to " + address);
            }
            if (parts.group(2) != null && !withPorts.add(address)) {
                throw new IllegalArgumentException("two brokers cannot have the address " + address);
            }
        }
        if (addresses.size() == 1 && withPorts.isEmpty()) {
            return Collections.nCopies(brokers, addresses.get(0));
        }
        if (addresses.size() != brokers) {
            throw new IllegalArgumentException(
                    "there are " + brokers + " brokers, but " + addresses.size() + " addresses: " + addresses);
        }
        return addresses;
    }
}
