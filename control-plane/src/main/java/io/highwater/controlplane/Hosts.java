package io.highwater.controlplane;

import java.net.InetSocketAddress;
import java.util.regex.Pattern;

/**
 * Writes a host with its port, and reads such text. A host is a name, which may have underscores, or an IP address. It
 * is kept without brackets; an IPv6 address gets them only in front of a port. Nothing here asks a name server.
 */
public final class Hosts {
    private static final Pattern ANY_IPV6 = Pattern.compile("[0:]*:[0:]*");
    private static final Pattern LOOPBACK_IPV6 = Pattern.compile("[0:]*:0*1");

    private Hosts() {}

    /** Such as {@code node_1:9092} or {@code [::1]:9092}, for settings, URLs and messages. */
    public static String withPort(String host, int port) {
        return inUrl(host) + ":" + port;
    }

    /** The same for the address of a socket. */
    public static String withPort(InetSocketAddress address) {
        return withPort(address.getHostString(), address.getPort());
    }

    /** The host as a URL or a Host header has it. */
    public static String inUrl(String host) {
        return isIpv6(host) ? "[" + plain(host) + "]" : host;
    }

    /** The host without the brackets that an IPv6 address may have. */
    public static String plain(String host) {
        return host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
    }

    /** The host of {@code HOST:PORT} or {@code HOST}. Without brackets, the last colon begins the port, as in Kafka. */
    public static String withoutPort(String address) {
        int colon = address.lastIndexOf(':');
        return plain(colon > address.lastIndexOf(']') ? address.substring(0, colon) : address);
    }

    /** Whether the host is an IPv6 address. */
    public static boolean isIpv6(String host) {
        return host.indexOf(':') >= 0;
    }

    /** Whether the host stands for all addresses of the machine. */
    public static boolean isWildcard(String host) {
        return host.isEmpty()
                || host.equals("0.0.0.0")
                || ANY_IPV6.matcher(host).matches();
    }

    /** Whether the host is {@code localhost}, or one of the two addresses that this name has. */
    public static boolean isLocalhost(String host) {
        return host.equals("localhost")
                || host.equals("127.0.0.1")
                || LOOPBACK_IPV6.matcher(host).matches();
    }
}
