package io.highwater.testkit.http;

import io.highwater.controlplane.Hosts;
import io.vertx.core.MultiMap;
import java.util.Collection;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Tells requests that a web page has made through a user's browser. The kit has no login, and no page of its own. */
final class WebPages {
    private WebPages() {}

    /**
     * Null if the request is from a program, or from the browser's address bar.
     *
     * @param ownHosts the names under which clients know the brokers
     */
    static @Nullable String whyRefused(MultiMap headers, Collection<String> ownHosts) {
        String site = headers.get("Sec-Fetch-Site");
        if (headers.contains("Origin") || (site != null && !site.equals("none"))) {
            return "the test kit takes no requests from web pages, and this one has the header Origin or Sec-Fetch-Site";
        }
        String host = headers.get("Host");
        if (host == null || host.startsWith("[")) {
            return null;
        }
        // A site can point its own name at this address (DNS rebinding), but it cannot own one of these.
        String name = Hosts.withoutPort(host).toLowerCase(Locale.ROOT);
        boolean isSafe = !name.contains(".")
                || name.matches("[0-9.]+")
                || name.endsWith(".localhost")
                || name.endsWith(".internal")
                || ownHosts.stream().anyMatch(name::equalsIgnoreCase);
        return isSafe
                ? null
                : "the test kit does not answer under the name " + name
                        + ", which a web page could use; use its IP address, or start it with --advertise " + name;
    }
}
