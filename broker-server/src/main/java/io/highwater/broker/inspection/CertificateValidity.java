package io.highwater.broker.inspection;

import io.highwater.text.Phrases;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Optional;

/**
 * When a certificate that a node shows is valid: its own, or that of an authority in its chain.
 *
 * @param listener the name of a listener, or {@link #HTTP}
 * @param subject such as {@code CN=broker}
 */
public record CertificateValidity(String listener, String subject, Instant notBefore, Instant notAfter) {
    /** Stands for the HTTP port, if that has a certificate of its own. */
    public static final String HTTP = "HTTP";

    /** Empty if it is valid at that time. The subject of the condition is the listener. */
    public Optional<Condition> conditionAt(Instant now) {
        if (!now.isAfter(notAfter) && !now.isBefore(notBefore)) {
            return Optional.empty();
        }
        return Optional.of(Condition.trouble(
                Cause.CERTIFICATE_INVALID,
                listener,
                "the certificate " + Phrases.quoted(subject) + " of listener " + listener
                        + (now.isAfter(notAfter) ? " expired on " + notAfter : " is not valid before " + notBefore),
                "Clients that check it cannot connect. Replace it, or correct this machine's clock."));
    }

    public static CertificateValidity of(String listener, X509Certificate certificate) {
        return new CertificateValidity(
                listener,
                certificate.getSubjectX500Principal().getName(),
                certificate.getNotBefore().toInstant(),
                certificate.getNotAfter().toInstant());
    }
}
