package io.highwater.broker.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.broker.config.BrokerConfig;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.CertificateBuilder.Algorithm;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.Provider;
import java.util.HashMap;
import java.util.Map;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.openssl.PKCS8Generator;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.openssl.jcajce.JcaPKCS8Generator;
import org.bouncycastle.openssl.jcajce.JceOpenSSLPKCS8EncryptorBuilder;
import org.bouncycastle.openssl.jcajce.JcePEMEncryptorBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Keys in the forms of OpenSSL, written by another implementation. */
class PemKeysTest {
    private static final Provider WRITER = new BouncyCastleProvider();
    private static final String PASSWORD = "secret";

    @TempDir
    Path directory;

    enum Form {
        TRADITIONAL,
        TRADITIONAL_AES,
        TRADITIONAL_3DES,
        PBES2_AES,
        PBES2_3DES,
        PBES1
    }

    @ParameterizedTest
    @EnumSource
    void aKeyIsReadAndRenewed(Form form) throws Exception {
        write(Algorithm.ecp256, form);
        BrokerConfig config = config(form == Form.TRADITIONAL ? Map.of() : Map.of("ssl.key.password", PASSWORD));
        try (TlsEngines engines = server(config)) {
            assertThat(engines.engine()).doesNotContain("ssl.engine.factory.class");
            assertThat(engines.update(ListenerConfigs.of(config, "SSL"))).isFalse();

            write(Algorithm.ecp384, form);

            assertThat(engines.update(ListenerConfigs.of(config, "SSL"))).isTrue();
        }
    }

    @Test
    void anRsaKeyIsReadFromOneLineOfTheSettings() throws Exception {
        X509Bundle own = write(Algorithm.rsa2048, Form.TRADITIONAL);
        String line = Files.readString(file()).replace('\n', ' ');

        BrokerConfig config = BrokerConfig.load(
                null,
                Map.of(
                        "ssl.keystore.type",
                        "PEM",
                        "ssl.keystore.key",
                        line,
                        "ssl.keystore.certificate.chain",
                        own.getCertificatePEM()));

        assertThat(ListenerStores.read(config, "SSL").keyManager().getPrivateKey("kafka"))
                .isEqualTo(own.getKeyPair().getPrivate());
    }

    @ParameterizedTest
    @EnumSource
    void aWrongPasswordIsNamed(Form form) throws Exception {
        write(Algorithm.ecp256, form);

        assertThatThrownBy(() -> server(config(Map.of("ssl.key.password", "wrong"))))
                .hasMessageContainingAll("broker.pem", "ssl.key.password");
    }

    private Path file() {
        return directory.resolve("broker.pem");
    }

    private static TlsEngines server(BrokerConfig config) {
        return TlsEngines.server(config, config.listeners().get(0));
    }

    private BrokerConfig config(Map<String, String> more) throws IOException {
        Map<String, String> settings = new HashMap<>(more);
        settings.put("listeners", "SSL://127.0.0.1:0,PLAINTEXT://127.0.0.1:0");
        settings.put("listener.security.protocol.map", "SSL:SSL,PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT");
        settings.put("ssl.keystore.type", "PEM");
        settings.put("ssl.keystore.location", file().toString());
        return BrokerConfig.load(null, settings);
    }

    private X509Bundle write(Algorithm algorithm, Form form) throws Exception {
        X509Bundle own = new CertificateBuilder()
                .algorithm(algorithm)
                .subject("CN=broker")
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
        PrivateKey key = own.getKeyPair().getPrivate();
        StringWriter text = new StringWriter();
        try (JcaPEMWriter out = new JcaPEMWriter(text)) {
            switch (form) {
                case TRADITIONAL -> out.writeObject(key);
                case TRADITIONAL_AES, TRADITIONAL_3DES ->
                    out.writeObject(
                            key,
                            new JcePEMEncryptorBuilder(form == Form.TRADITIONAL_AES ? "AES-256-CBC" : "DES-EDE3-CBC")
                                    .setProvider(WRITER)
                                    .build(PASSWORD.toCharArray()));
                case PBES2_AES -> out.writeObject(pkcs8(key, PKCS8Generator.AES_256_CBC));
                case PBES2_3DES -> out.writeObject(pkcs8(key, PKCS8Generator.DES3_CBC));
                case PBES1 -> out.writeObject(pkcs8(key, PKCS8Generator.PBE_SHA1_3DES));
            }
        }
        Files.writeString(file(), text + own.getCertificatePEM());
        return own;
    }

    private static JcaPKCS8Generator pkcs8(PrivateKey key, ASN1ObjectIdentifier cipher) throws Exception {
        return new JcaPKCS8Generator(
                key,
                new JceOpenSSLPKCS8EncryptorBuilder(cipher)
                        .setPRF(PKCS8Generator.PRF_HMACSHA256)
                        .setProvider(WRITER)
                        .setPassword(PASSWORD.toCharArray())
                        .build());
    }
}
