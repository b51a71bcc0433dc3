package io.highwater.broker.observe.http;

import io.highwater.controlplane.Hosts;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The names under which a browser may use this node. A page of another site can have its own name point to this node's
 * address (DNS rebinding): the browser then takes this node for a part of that site, and only the Host header tells.
 */
final class HostNames {
    private static final String ANY = "*";

    private final Set<String> names;

    /** @param names without ports; {@code *} for any */
    HostNames(Set<String> names) {
        this.names = names.stream().map(HostNames::plain).collect(Collectors.toUnmodifiableSet());
    }

    /**
     * Whether a request to that address may be answered. IP addresses are always right, since no DNS entry stands
     * behind them, and so are the names of the loopback interface.
     *
     * @param host the Host header; null if there is none, which no browser does
     */
    boolean contain(@Nullable String host) {
        if (host == null || host.startsWith("[") || names.contains(ANY)) {
            return true;
        }
        String name = plain(Hosts.withoutPort(host));
        return name.equals("localhost") || name.endsWith(".localhost") || isNumeric(name) || names.contains(name);
    }

    private static boolean isNumeric(String name) {
        return name.chars().allMatch(c -> c == '.' || (c >= '0' && c <= '9'));
    }

    private static String plain(String name) {
        String lower = name.toLowerCase(Locale.ROOT);
        return lower.endsWith(".") ? lower.substring(0, lower.length() - 1) : lower;
    }
}
