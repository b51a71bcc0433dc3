package io.highwater.broker.boot;

import io.highwater.broker.config.FirstUser;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.security.authenticator.CredentialCache;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;

/** Compares the SCRAM users in the metadata with the variables of a container, which only count at the first format. */
public final class StoredPasswords {
    private StoredPasswords() {}

    /**
     * A warning for each difference; deletions come last, because a user may be the only one. Takes some milliseconds for each user.
     *
     * @param wanted the users of the variables. Those with the public password have had their warning
     * @param suspects the names that may have the public password from an earlier start
     */
    public static List<String> warnings(Broker started, List<FirstUser> wanted, List<String> suspects) {
        CredentialCache stored = started.inside().scramUsers();
        List<String> warnings = new ArrayList<>();
        List<String> deletions = new ArrayList<>();
        for (String mechanism : ScramMechanism.mechanismNames()) {
            for (String name : suspects) {
                FirstUser open = new FirstUser(mechanism, name, FirstUser.PUBLIC_PASSWORD);
                Optional<FirstUser> own = wanted.stream()
                        .filter(user -> user.mechanism().equals(mechanism)
                                && user.name().equals(name))
                        .findAny();
                String change = "kafka-configs.sh --bootstrap-server HOST:PORT --command-config FILE --alter"
                        + " --entity-type users --entity-name " + name;
                if (own.isPresent() && (own.get().equals(open) || isStored(stored, own.get()))) {
                    continue;
                }
                String user = "the " + mechanism + " user '" + name + "'";
                String isPublic = " has the default password, which is public, from an earlier start.";
                boolean isOpen = isStored(stored, open);
                if (own.isPresent()) {
                    warnings.add(user + (isOpen ? isPublic : " does not have the password of the variables.")
                            + " The variables count only when a cluster is formatted. Set the password with " + change
                            + " --add-config '" + mechanism + "=[password=PASSWORD]'");
                } else if (isOpen) {
                    deletions.add(user + isPublic + " When another user can log in, delete it with " + change
                            + " --delete-config " + mechanism);
                }
            }
        }
        warnings.addAll(deletions);
        return warnings;
    }

    private static boolean isStored(CredentialCache stored, FirstUser user) {
        CredentialCache.Cache<ScramCredential> users = stored.cache(user.mechanism(), ScramCredential.class);
        ScramCredential credential = users == null ? null : users.get(user.name());
        if (credential == null) {
            return false;
        }
        try {
            ScramFormatter scram = new ScramFormatter(ScramMechanism.forMechanismName(user.mechanism()));
            byte[] salted = scram.saltedPassword(user.password(), credential.salt(), credential.iterations());
            return MessageDigest.isEqual(scram.serverKey(salted), credential.serverKey());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has the hashes of " + user.mechanism(), e);
        }
    }
}
