package io.highwater.controlplane.access;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;

/** The password that Bitnami's image gives to every user without one. Earlier releases of our image have stored it too. */
public final class PublicPassword {
    public static final String TEXT = "bitnami";

    /** The setting with the SCRAM users who cannot log in while they have this password. */
    public static final String REFUSED_FOR = "highwater.public.password.refused.users";

    private PublicPassword() {}

    /** Whether a stored credential is that of a password. Takes some milliseconds. */
    public static boolean matches(String mechanism, ScramCredential credential, String password) {
        try {
            ScramFormatter scram = new ScramFormatter(ScramMechanism.forMechanismName(mechanism));
            byte[] salted = scram.saltedPassword(password, credential.salt(), credential.iterations());
            return MessageDigest.isEqual(scram.serverKey(salted), credential.serverKey());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has the hashes of " + mechanism, e);
        }
    }
}
