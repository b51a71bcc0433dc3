package io.highwater.broker.security;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.CertificateBuilder.KeyUsage;
import io.netty.pkitesting.X509Bundle;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * An authority and the certificates that it signs.
 *
 * <p>The certificate of {@code alice} has the name {@code CN=alice} and is valid for {@code localhost} and 127.0.0.1. To
 * replace it, as somebody does whose certificate ends, issue it again: the files change, their names do not.
 */
public final class TestCertificates {
    /** Of all stores and keys. */
    public static final String PASSWORD = "changeit";

    private static final String LOCAL_HOST = "localhost";
    private static final int USUAL_DAYS = 90;

    static {
        // With the usual 10,000 rounds, protecting stores by their password takes most of a test's time.
        for (String purpose : List.of("keyPbe", "certPbe", "mac")) {
            System.setProperty("keystore.pkcs12." + purpose + "IterationCount", "2");
        }
    }

    private final Path directory;
    private final X509Bundle authority;
    private final Path authorityFile;

    /** Makes a new authority. The directory has to exist. */
    public TestCertificates(Path directory) {
        this.directory = directory;
        this.authorityFile = directory.resolve("authority.pem");
        this.authority = selfSigned(certificate("authority", USUAL_DAYS));
        write(authorityFile, authority.getCertificatePEM().getBytes(US_ASCII));
    }

    /** The authority's certificate, as PEM: what others have to trust. */
    public Path authority() {
        return authorityFile;
    }

    public TestCertificate issue(String name) {
        return issue(name, name, LOCAL_HOST, USUAL_DAYS);
    }

    /** A certificate that ended yesterday. */
    public TestCertificate expired(String name) {
        return issue(name + "-expired", name, LOCAL_HOST, -1);
    }

    /** A certificate that ends in so many days. */
    public TestCertificate endingIn(String name, int days) {
        return issue(name + "-" + days + "-days", name, LOCAL_HOST, days);
    }

    /** A certificate that ends then, to the second. */
    public TestCertificate endingAt(String name, Instant end) {
        return issue(name + "-short", certificate(name, USUAL_DAYS).notAfter(end), LOCAL_HOST);
    }

    /** A certificate that is not valid yet. */
    public TestCertificate startingIn(String name, Duration time) {
        return issue(
                name + "-later",
                certificate(name, USUAL_DAYS).notBefore(Instant.now().plus(time)),
                LOCAL_HOST);
    }

    /** A certificate for a server with that host name, and no other. */
    public TestCertificate forHost(String name, String host) {
        return issue(name + "-at-" + host, name, host, USUAL_DAYS);
    }

    /** A certificate of the same name, signed by an authority that nobody here trusts. Its holder trusts this one. */
    public TestCertificate foreign(String name) {
        try {
            TestCertificate foreign = new TestCertificates(Files.createTempDirectory(directory, "foreign")).issue(name);
            return new TestCertificate(foreign.pem(), foreign.pkcs12(), authorityFile);
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    private TestCertificate issue(String file, String name, String host, int days) {
        return issue(file, certificate(name, days), host);
    }

    private TestCertificate issue(String file, CertificateBuilder builder, String host) {
        TestCertificate issued =
                new TestCertificate(directory.resolve(file + ".pem"), directory.resolve(file + ".p12"), authorityFile);
        builder.addSanDnsName(host);
        if (host.equals(LOCAL_HOST)) {
            builder.addSanIpAddress("127.0.0.1");
        }
        try {
            X509Bundle signed = builder.buildIssuedBy(authority);
            ByteArrayOutputStream store = new ByteArrayOutputStream();
            signed.toKeyStore(PASSWORD.toCharArray()).store(store, PASSWORD.toCharArray());
            write(issued.pkcs12(), store.toByteArray());
            write(issued.pem(), (signed.getPrivateKeyPEM() + signed.getCertificatePEM()).getBytes(US_ASCII));
        } catch (Exception e) { // as the builder declares it
            throw new IllegalStateException("no certificate " + file, e);
        }
        return issued;
    }

    private static X509Bundle selfSigned(CertificateBuilder builder) {
        try {
            return builder.setIsCertificateAuthority(true)
                    .setKeyUsage(true, KeyUsage.keyCertSign)
                    .buildSelfSigned();
        } catch (Exception e) { // as the builder declares it
            throw new IllegalStateException("no certificate for an authority", e);
        }
    }

    private static CertificateBuilder certificate(String name, int days) {
        Instant now = Instant.now();
        return new CertificateBuilder()
                .ecp256()
                .subject("CN=" + name)
                .notBefore(now.minus(Duration.ofDays(10)))
                .notAfter(now.plus(Duration.ofDays(days)));
    }

    /** In one step, because a broker may read the file at any time. */
    private static void write(Path file, byte[] content) {
        try {
            Path next = file.resolveSibling(file.getFileName() + ".next");
            Files.write(next, content);
            Files.move(next, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }
}
