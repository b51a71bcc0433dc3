package io.highwater.cli.image;

import io.highwater.broker.config.HttpConfig;
import io.highwater.controlplane.Hosts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;

/** Checks the address for HTTP that a mounted file names. */
final class ImageHttp {
    private static final String VARIABLE = "KAFKA_HIGHWATER_HTTP_HOST";

    private ImageHttp() {}

    /** @param inFile the address that the settings file names, or empty */
    static void apply(ImageVariables variables, DraftSettings settings, String inFile) {
        if (variables.has(VARIABLE)) {
            return;
        }
        String own = inFile.isEmpty() ? "" : ownAddress(inFile);
        if (!own.isEmpty()) {
            settings.set(HttpConfig.HOST, own);
            return;
        }
        settings.all().remove(HttpConfig.HOST);
        if (!inFile.isEmpty()) {
            variables.note(HttpConfig.HOST + "=" + inFile
                    + " is ignored, because this container does not have that address: set " + VARIABLE);
        }
    }

    /** Empty if the container lacks the address, as it may if the file was written for a machine. */
    private static String ownAddress(String host) {
        try {
            InetAddress address = InetAddress.getByName(Hosts.plain(host));
            if (address.isAnyLocalAddress()) {
                return "0.0.0.0";
            } else if (address.isLoopbackAddress()) {
                return "127.0.0.1"; // where the health check asks
            }
            return NetworkInterface.getByInetAddress(address) == null ? "" : host;
        } catch (IOException unknown) {
            return "";
        }
    }
}
