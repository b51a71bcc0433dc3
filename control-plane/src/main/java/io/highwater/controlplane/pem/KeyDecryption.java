package io.highwater.controlplane.pem;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/** Decrypts private keys with the JDK's ciphers. Object identifiers are their DER content, in hex. */
final class KeyDecryption {
    private static final String PBES2 = "2a864886f70d01050d";
    private static final String PBKDF2 = "2a864886f70d01050c";
    private static final Map<String, String> HASHES = Map.of(
            "2a864886f70d0207",
            "SHA1",
            "2a864886f70d0208",
            "SHA224",
            "2a864886f70d0209",
            "SHA256",
            "2a864886f70d020a",
            "SHA384",
            "2a864886f70d020b",
            "SHA512");
    private static final List<Scheme> SCHEMES = List.of(
            new Scheme("AES-128-CBC", "608648016503040102", "AES", 16),
            new Scheme("AES-192-CBC", "608648016503040116", "AES", 24),
            new Scheme("AES-256-CBC", "60864801650304012a", "AES", 32),
            new Scheme("DES-EDE3-CBC", "2a864886f70d0307", "DESede", 24));

    /** Takes seconds. A damaged count could take hours. */
    private static final int MAX_ITERATIONS = 10_000_000;

    private static final int SALT_BYTES = 8;

    private KeyDecryption() {}

    private record Scheme(String name, String oid, String cipher, int keyBytes) {
        byte[] decrypt(byte[] encrypted, byte[] key, byte[] iv) throws GeneralSecurityException {
            Cipher decryption = Cipher.getInstance(cipher + "/CBC/PKCS5Padding");
            decryption.init(Cipher.DECRYPT_MODE, new SecretKeySpec(key, 0, keyBytes, cipher), new IvParameterSpec(iv));
            return decryption.doFinal(encrypted);
        }
    }

    /** The content of {@code ENCRYPTED PRIVATE KEY}. */
    static byte[] pkcs8(byte[] der, String password) throws GeneralSecurityException, IOException {
        List<byte[]> parts = Der.children(der);
        if (oid(parts.get(0)).equals(PBES2)) {
            return pbes2(Der.children(parameters(parts.get(0))), Der.content(parts.get(1)), password);
        }
        EncryptedPrivateKeyInfo info = new EncryptedPrivateKeyInfo(der);
        SecretKeyFactory keys = SecretKeyFactory.getInstance(info.getAlgName());
        return info.getKeySpec(keys.generateSecret(new PBEKeySpec(password.toCharArray())))
                .getEncoded();
    }

    /** RFC 8018. The JDK's own reader lacks 3DES, which {@code openssl req} uses. */
    private static byte[] pbes2(List<byte[]> algorithms, byte[] encrypted, String password)
            throws GeneralSecurityException {
        if (!oid(algorithms.get(0)).equals(PBKDF2)) {
            throw new NoSuchAlgorithmException("only PBKDF2 is supported");
        }
        Scheme scheme = scheme(oid(algorithms.get(1)));
        List<byte[]> derivation = Der.children(parameters(algorithms.get(0)));
        byte[] last = derivation.get(derivation.size() - 1);
        String hash = last[0] == Der.SEQUENCE ? HASHES.get(oid(last)) : "SHA1";
        int iterations = new BigInteger(Der.content(derivation.get(1))).intValueExact();
        if (hash == null || iterations > MAX_ITERATIONS) {
            throw new NoSuchAlgorithmException(
                    "only up to " + MAX_ITERATIONS + " iterations of SHA-1 or SHA-2 are supported");
        }
        PBEKeySpec spec = new PBEKeySpec(
                password.toCharArray(), Der.content(derivation.get(0)), iterations, scheme.keyBytes * Byte.SIZE);
        byte[] key = SecretKeyFactory.getInstance("PBKDF2WithHmac" + hash)
                .generateSecret(spec)
                .getEncoded();
        return scheme.decrypt(encrypted, key, Der.content(parameters(algorithms.get(1))));
    }

    /** OpenSSL's traditional form, with cipher and IV from the header {@code DEK-Info}. */
    static byte[] traditional(byte[] encrypted, String cipher, byte[] iv, String password)
            throws GeneralSecurityException {
        Scheme scheme = scheme(cipher);
        MessageDigest md5 = MessageDigest.getInstance("MD5");
        ByteArrayOutputStream key = new ByteArrayOutputStream();
        byte[] block = {};
        while (key.size() < scheme.keyBytes) {
            md5.update(block);
            md5.update(password.getBytes(StandardCharsets.UTF_8));
            md5.update(iv, 0, SALT_BYTES);
            block = md5.digest();
            key.writeBytes(block);
        }
        return scheme.decrypt(encrypted, key.toByteArray(), iv);
    }

    private static Scheme scheme(String nameOrOid) throws NoSuchAlgorithmException {
        return SCHEMES.stream()
                .filter(each -> each.name.equals(nameOrOid) || each.oid.equals(nameOrOid))
                .findFirst()
                .orElseThrow(() -> new NoSuchAlgorithmException("only AES and 3DES in CBC mode are supported"));
    }

    private static String oid(byte[] algorithm) {
        return HexFormat.of().formatHex(Der.content(Der.children(algorithm).get(0)));
    }

    private static byte[] parameters(byte[] algorithm) {
        return Der.children(algorithm).get(1);
    }
}
