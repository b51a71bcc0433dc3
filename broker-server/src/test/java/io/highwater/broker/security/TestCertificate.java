package io.highwater.broker.security;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * A key with its certificate, in two forms, and the authority that a holder of it trusts.
 *
 * @param pem key and certificate in one file
 * @param pkcs12 the same as a store with the password {@link TestCertificates#PASSWORD}
 * @param trusted the certificate of the authority that the holder trusts, as PEM
 */
public record TestCertificate(Path pem, Path pkcs12, Path trusted) {

    /** Kafka's settings for a server or a client that has this certificate, as a PEM file. */
    public Map<String, String> pemSettings() {
        return Map.of(
                "ssl.keystore.type",
                "PEM",
                "ssl.keystore.location",
                pem.toString(),
                "ssl.truststore.type",
                "PEM",
                "ssl.truststore.location",
                trusted.toString());
    }

    /** The same with a PKCS12 store. */
    public Map<String, String> pkcs12Settings() {
        return Map.of(
                "ssl.keystore.type",
                "PKCS12",
                "ssl.keystore.location",
                pkcs12.toString(),
                "ssl.keystore.password",
                TestCertificates.PASSWORD,
                "ssl.truststore.type",
                "PEM",
                "ssl.truststore.location",
                trusted.toString());
    }

    /** Kafka's settings for a client that trusts the authority and shows no certificate. */
    public Map<String, String> trustSettings() {
        return Map.of("ssl.truststore.type", "PEM", "ssl.truststore.location", trusted.toString());
    }

    /** For a client that trusts the authority and shows no certificate. */
    public SSLContext trustingContext() throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        try (InputStream in = Files.newInputStream(trusted)) {
            store.setCertificateEntry(
                    "authority", CertificateFactory.getInstance("X.509").generateCertificate(in));
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context;
    }
}
