package io.highwater.cli.image;

import io.highwater.broker.boot.Broker;
import io.highwater.controlplane.access.PublicPassword;
import java.util.List;
import org.apache.kafka.common.security.authenticator.CredentialCache;
import org.apache.kafka.common.security.scram.ScramCredential;

/** Compares the SCRAM users in the metadata with the variables of a container, which only count at the first format. */
public final class StoredPasswords {
    private StoredPasswords() {}

    /** A warning for each user of the variables who cannot log in. Takes some milliseconds for each user. */
    public static List<String> warnings(Broker started, List<FirstUser> wanted) {
        CredentialCache stored = started.inside().scramUsers();
        return wanted.stream()
                .filter(user -> !isStored(stored, user))
                .map(user -> "the " + user.mechanism() + " user '" + user.name()
                        + "' does not have the password of the variables. The variables count only when a cluster is"
                        + " formatted. Set the password with kafka-configs.sh --bootstrap-server HOST:PORT"
                        + " --command-config FILE --alter --entity-type users --entity-name " + user.name()
                        + " --add-config '" + user.mechanism() + "=[password=PASSWORD]'")
                .toList();
    }

    private static boolean isStored(CredentialCache stored, FirstUser user) {
        CredentialCache.Cache<ScramCredential> users = stored.cache(user.mechanism(), ScramCredential.class);
        ScramCredential credential = users == null ? null : users.get(user.name());
        return credential != null && PublicPassword.matches(user.mechanism(), credential, user.password());
    }
}
