package io.highwater.broker.config;

import io.highwater.controlplane.Hosts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.util.ArrayList;
import java.util.List;

/** Opens HTTP to the container's network, unless the settings name an address, and keeps it as closed as the listeners. */
final class ImageHttp {
    private static final String HOST = "highwater.http.host";
    private static final String VARIABLE = "KAFKA_HIGHWATER_HTTP_HOST";
    private static final String ALL = "0.0.0.0";

    private ImageHttp() {}

    /** @param inFile the address that the settings file names, or empty */
    static void apply(ImageVariables variables, DraftSettings settings, String inFile) {
        if (variables.has(VARIABLE)) {
            return;
        }
        String own = inFile.isEmpty() ? "" : ownAddress(inFile);
        settings.set(HOST, own.isEmpty() ? ALL : own);
        if (!own.isEmpty()) {
            return;
        }
        if (!inFile.isEmpty()) {
            variables.note(
                    HOST + "=" + inFile + " is ignored, and HTTP listens on all addresses, because this container"
                            + " does not have that one: set " + VARIABLE);
        }
        if (wouldBeMoreOpen(settings) && !settings.all().containsKey(HttpConfig.LOGIN_REQUIRED)) {
            settings.set(HttpConfig.LOGIN_REQUIRED, "true");
            variables.note("HTTP needs a login, as all listeners for clients do; health checks and /metrics need none."
                    + " highwater.http.token protects /metrics too, and " + HttpConfig.LOGIN_REQUIRED
                    + "=false opens all");
        }
    }

    /** Empty if the container lacks the address, as it may if the file was written for a machine. */
    private static String ownAddress(String host) {
        try {
            InetAddress address = InetAddress.getByName(Hosts.plain(host));
            if (address.isAnyLocalAddress()) {
                return ALL;
            } else if (address.isLoopbackAddress()) {
                return "127.0.0.1"; // where the health check asks
            }
            return NetworkInterface.getByInetAddress(address) == null ? "" : host;
        } catch (IOException unknown) {
            return "";
        }
    }

    private static boolean wouldBeMoreOpen(DraftSettings settings) {
        boolean hasAcls = settings.has(DraftSettings.AUTHORIZER)
                && !settings.get("allow.everyone.if.no.acl.found").equalsIgnoreCase("true")
                && !settings.get("super.users").matches("(.*;)?\\s*User:ANONYMOUS\\s*(;.*)?");
        if (hasAcls
                || settings.has("highwater.http.token")
                || settings.get("highwater.http.port").equals("-1")) {
            return false;
        }
        List<String> listeners = new ArrayList<>(settings.namesIn(Listeners.LISTENERS));
        if (!settings.get(DraftSettings.ROLES).equals("controller")) {
            listeners.removeAll(settings.namesIn(Listeners.CONTROLLER_NAMES));
        }
        return !listeners.isEmpty() && listeners.stream().allMatch(settings::needsLogin);
    }
}
