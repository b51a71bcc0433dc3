package io.highwater.broker.security;

import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAKey;
import org.apache.kafka.common.config.ConfigException;

/** Finds private keys that belong to another certificate: with them, every handshake would fail. */
public final class CertificateKeys {
    private static final byte[] TEXT = {1, 2, 3};

    private CertificateKeys() {}

    /**
     * Checks a pair before it is used.
     *
     * @throws ConfigException if the key is that of another certificate
     */
    public static void requirePair(PrivateKey key, X509Certificate certificate) {
        String algorithm = switch (key.getAlgorithm()) {
            case "EC" -> "SHA256withECDSA";
            case "DSA" -> "SHA256withDSA";
            case "EdDSA", "Ed25519", "Ed448" -> "EdDSA";
            default -> null;
        };
        boolean isPair = key instanceof RSAKey rsa
                ? certificate.getPublicKey() instanceof RSAKey shown
                        && shown.getModulus().equals(rsa.getModulus())
                : algorithm == null || verifies(algorithm, key, certificate);
        if (!isPair) {
            throw new ConfigException(
                    "the private key does not belong to the certificate of " + certificate.getSubjectX500Principal());
        }
    }

    private static boolean verifies(String algorithm, PrivateKey key, X509Certificate certificate) {
        try {
            Signature signature = Signature.getInstance(algorithm);
            signature.initSign(key);
            signature.update(TEXT);
            byte[] signed = signature.sign();
            signature.initVerify(certificate.getPublicKey());
            signature.update(TEXT);
            return signature.verify(signed);
        } catch (InvalidKeyException | SignatureException ofAnotherKind) {
            return false;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has " + algorithm, e);
        }
    }
}
