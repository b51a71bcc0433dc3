package io.highwater.broker.cli.doctor;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.config.HttpConfig;
import io.highwater.controlplane.access.PublicPassword;
import io.highwater.storage.dir.DirectoryIdentity;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;

/** For {@code doctor}: who is refused with these settings, although release 0.9 admitted them. */
public final class UpgradeNotes {
    private static final String PACKAGE_DATA = "/var/lib/highwater";

    private UpgradeNotes() {}

    /** Each with its remedy. A node without data gets only the note about logins. */
    public static List<String> of(BrokerConfig config) {
        List<String> notes = new ArrayList<>();
        HttpConfig http = config.http();
        boolean hasData = Files.exists(config.metadataLogDir().resolve(DirectoryIdentity.FILE_NAME));
        boolean hasNoToken = http.port() >= 0 && !config.isSet("highwater.http.token");
        if (hasNoToken && http.isLoginRequired()) {
            notes.add("HTTP needs a login for all but the health checks, also for /metrics, whatever the ACLs allow to"
                    + " everyone. Give programs a user"
                    + (config.isSet(HttpConfig.METRICS_TOKEN_FILE)
                            ? ""
                            : ", and Prometheus the token of " + HttpConfig.METRICS_TOKEN_FILE)
                    + "; or set " + HttpConfig.LOGIN_REQUIRED + "=false");
        }
        if (hasData && hasNoToken && HttpConfig.isLoopback(http.host())) {
            notes.add("HTTP listens only on " + http.host() + ", and checks the host name also for /metrics and the"
                    + " health checks. Add the name of a proxy to highwater.http.allowed.hosts. For other machines, or"
                    + " from outside a container, set highwater.http.host");
        }
        if (hasData && config.isSet(PublicPassword.REFUSED_FOR)) {
            notes.add("these SCRAM users cannot log in if their stored password is Bitnami's public one: "
                    + String.join(", ", config.getList(PublicPassword.REFUSED_FOR))
                    + ". Change it with kafka-configs.sh before the upgrade");
        }
        if (hasData && config.logDirs().stream().anyMatch(each -> each.startsWith(PACKAGE_DATA))) {
            notes.add("with the Debian package, only the group highwater can read " + PACKAGE_DATA
                    + ". Add the users of programs that read it to that group");
        }
        return notes;
    }
}
