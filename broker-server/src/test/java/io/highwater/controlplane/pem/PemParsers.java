package io.highwater.controlplane.pem;

import io.highwater.broker.fuzz.Input;
import io.highwater.broker.fuzz.Parser;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.io.StringWriter;
import java.math.BigInteger;
import java.security.PrivateKey;
import java.security.Provider;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.apache.kafka.common.config.ConfigException;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.openssl.PKCS8Generator;
import org.bouncycastle.openssl.jcajce.JcaMiscPEMGenerator;
import org.bouncycastle.openssl.jcajce.JcaPKCS8Generator;
import org.bouncycastle.openssl.jcajce.JceOpenSSLPKCS8EncryptorBuilder;
import org.bouncycastle.openssl.jcajce.JcePEMEncryptorBuilder;
import org.bouncycastle.util.io.pem.PemObjectGenerator;
import org.bouncycastle.util.io.pem.PemWriter;

/** For fuzzing: keys and certificates. A fuzzer cannot change DER through Base64, so that is added here. */
public final class PemParsers {
    private static final String PASSWORD = "secret";

    /** More take long on purpose, up to the limit of {@link KeyDecryption}. */
    private static final BigInteger FEW_ITERATIONS = BigInteger.valueOf(100);

    private static final BigInteger MAX_ITERATIONS = BigInteger.valueOf(10_000_000);
    private static final int MAX_DEPTH = 8;

    private final Provider writer = new BouncyCastleProvider();
    private final SecureRandom repeatable = SecureRandom.getInstance("SHA1PRNG");
    private final X509Bundle own;
    private final PrivateKey key;
    private final String chain;

    public PemParsers() throws Exception {
        repeatable.setSeed(1);
        own = new CertificateBuilder()
                .secureRandom(repeatable)
                .ecp256()
                .subject("CN=broker")
                .notBefore(Instant.EPOCH)
                .notAfter(Instant.ofEpochSecond(1))
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
        key = own.getKeyPair().getPrivate();
        chain = own.getCertificatePEM();
    }

    public List<Parser> all() throws Exception {
        return List.of(text(), plainKey(), encryptedKey(), certificate()).stream()
                .map(parser -> parser.declaring(ConfigException.class).allocating(512 << 10, 256))
                .toList();
    }

    /** Odd variants have a password. */
    private Parser text() throws IOException {
        List<Input> seeds = new ArrayList<>(List.of(new Input(0, textOf(new JcaMiscPEMGenerator(key)) + chain)));
        for (String cipher : List.of("AES-256-CBC", "DES-EDE3-CBC")) {
            var encryptor = new JcePEMEncryptorBuilder(cipher)
                    .setProvider(writer)
                    .setSecureRandom(repeatable)
                    .build(PASSWORD.toCharArray());
            seeds.add(new Input(1, textOf(new JcaMiscPEMGenerator(key, encryptor)) + chain));
        }
        return Parser.of(
                "PEM text",
                seeds,
                input -> PemKeys.converted(input.text(), input.text(), input.variant() % 2 == 0 ? null : PASSWORD)
                        != null);
    }

    private Parser plainKey() throws IOException {
        Input seed = new Input(0, new JcaMiscPEMGenerator(key).generate().getContent());
        return Parser.of(
                "a plain key",
                List.of(seed),
                input -> PemKeys.converted(armored("EC PRIVATE KEY", input), chain, null) != null);
    }

    private Parser encryptedKey() throws Exception {
        List<Input> seeds = new ArrayList<>();
        for (var cipher : List.of(PKCS8Generator.AES_256_CBC, PKCS8Generator.DES3_CBC, PKCS8Generator.PBE_SHA1_3DES)) {
            var encryptor = new JceOpenSSLPKCS8EncryptorBuilder(cipher)
                    .setPRF(seeds.isEmpty() ? PKCS8Generator.PRF_HMACSHA256 : PKCS8Generator.PRF_HMACSHA1)
                    .setIterationCount(2)
                    .setProvider(writer)
                    .setRandom(repeatable)
                    .setPassword(PASSWORD.toCharArray())
                    .build();
            seeds.add(new Input(
                    0, new JcaPKCS8Generator(key, encryptor).generate().getContent()));
        }
        return Parser.of(
                "an encrypted key",
                seeds,
                input -> !hasManyIterations(input.bytes(), 0)
                        && PemKeys.converted(armored("ENCRYPTED PRIVATE KEY", input), chain, PASSWORD) != null);
    }

    private Parser certificate() throws Exception {
        String pem = textOf(new JcaMiscPEMGenerator(key));
        return Parser.of(
                "a certificate",
                List.of(new Input(0, own.getCertificate().getEncoded())),
                input -> PemKeys.converted(pem, armored("CERTIFICATE", input), null) != null);
    }

    /** Whether a second element, where the count follows the salt, is a large count that would be accepted. */
    private static boolean hasManyIterations(byte[] element, int depth) {
        try {
            List<byte[]> children = Der.children(element);
            if (depth < MAX_DEPTH
                    && children.stream().limit(2).anyMatch(child -> hasManyIterations(child, depth + 1))) {
                return true;
            }
            BigInteger count = new BigInteger(Der.content(children.get(1)));
            return count.compareTo(FEW_ITERATIONS) > 0 && count.compareTo(MAX_ITERATIONS) <= 0;
        } catch (RuntimeException malformed) {
            return false;
        }
    }

    private static String armored(String label, Input der) {
        return "-----BEGIN " + label + "-----\n" + Base64.getMimeEncoder().encodeToString(der.bytes()) + "\n-----END "
                + label + "-----\n";
    }

    private static String textOf(PemObjectGenerator object) throws IOException {
        StringWriter text = new StringWriter();
        try (PemWriter out = new PemWriter(text)) {
            out.writeObject(object);
        }
        return text.toString();
    }
}
