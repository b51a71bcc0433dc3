package io.highwater.controlplane.pem;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.NoSuchAlgorithmException;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.Base64;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;

/** Converts a PEM key to PKCS#8 without encryption, in memory. */
final class PemKeys {
    // Neither goes back over what it has read: a long run of dashes or spaces would take hours.
    private static final Pattern KEY = Pattern.compile("-BEGIN\\s++(RSA|EC|ENCRYPTED)\\s++PRIVATE\\s++KEY-++\\s*+"
            + "(?:Proc-Type:\\s*+4,ENCRYPTED\\s*+DEK-Info:\\s*+([\\w-]++),(\\p{XDigit}++))?([^-]*+)-++END");
    private static final Pattern CERTIFICATE = Pattern.compile("-BEGIN\\s++CERTIFICATE-++([^-]*+)-++END");

    private PemKeys() {}

    /**
     * Null if there is no key that needs a conversion.
     *
     * @param chain begins with the key's certificate
     * @throws ConfigException with the cause, and without any part of the key
     */
    static @Nullable String converted(String pem, String chain, @Nullable String password) {
        Matcher key = KEY.matcher(pem);
        if (!key.find()) {
            return null;
        }
        boolean isPkcs8 = key.group(1).equals("ENCRYPTED");
        boolean isEncrypted = isPkcs8 || key.group(2) != null;
        if (isEncrypted != (password != null)) {
            throw new ConfigException(
                    isEncrypted
                            ? "the key is encrypted, and ssl.key.password is not set"
                            : "ssl.key.password is set, and the key is not encrypted");
        }
        byte[] plain = decoded(key, isPkcs8, password);
        byte[] pkcs8 = isPkcs8 ? plain : wrapped(plain, key.group(1), publicKey(chain));
        return "-----BEGIN PRIVATE KEY-----\n" + Base64.getEncoder().encodeToString(pkcs8)
                + "\n-----END PRIVATE KEY-----\n";
    }

    private static byte[] decoded(Matcher key, boolean isPkcs8, @Nullable String password) {
        String damaged = (password == null ? "" : "ssl.key.password is wrong, or ") + "the key is damaged";
        try {
            byte[] der = Base64.getMimeDecoder().decode(key.group(4));
            if (password != null) {
                der = isPkcs8
                        ? KeyDecryption.pkcs8(der, password)
                        : KeyDecryption.traditional(
                                der, key.group(2), HexFormat.of().parseHex(key.group(3)), password);
            }
            // One wrong password in 256 gives a valid padding. Each form begins with a version.
            if (der[0] == Der.SEQUENCE && Der.children(der).get(0)[0] == Der.INTEGER) {
                return der;
            }
        } catch (NoSuchAlgorithmException e) {
            throw new ConfigException("the key cannot be decrypted (" + e.getMessage()
                    + "); convert it with openssl pkcs8 -topk8 -in OLD -out NEW");
        } catch (GeneralSecurityException | IOException | RuntimeException e) {
            throw new ConfigException(damaged);
        }
        throw new ConfigException(damaged);
    }

    /** PKCS#8 is a version, the algorithm as the public key has it, and the key as PKCS#1 or SEC1. */
    private static byte[] wrapped(byte[] key, String type, PublicKey certified) {
        if (!type.equals(certified.getAlgorithm())) {
            throw new ConfigException(
                    "the key is " + type + ", and its certificate is for " + certified.getAlgorithm());
        }
        return Der.element(
                Der.SEQUENCE,
                Der.element(Der.INTEGER, new byte[] {0}),
                Der.children(certified.getEncoded()).get(0),
                Der.element(Der.OCTET_STRING, key));
    }

    private static PublicKey publicKey(String chain) {
        Matcher first = CERTIFICATE.matcher(chain);
        if (!first.find()) {
            throw new ConfigException("a keystore needs the private key and its certificate");
        }
        try {
            byte[] der = Base64.getMimeDecoder().decode(first.group(1));
            return CertificateFactory.getInstance("X.509")
                    .generateCertificate(new ByteArrayInputStream(der))
                    .getPublicKey();
        } catch (CertificateException | IllegalArgumentException e) {
            throw new ConfigException("the certificate is damaged: " + e.getMessage());
        } catch (StackOverflowError e) { // the JDK's reader has no limit
            throw new ConfigException("the certificate is damaged: it is nested too deeply");
        }
    }
}
