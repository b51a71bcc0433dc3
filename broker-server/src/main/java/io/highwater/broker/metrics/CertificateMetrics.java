package io.highwater.broker.metrics;

import io.highwater.broker.inspection.CertificateValidity;
import io.highwater.broker.inspection.RefusedRenewal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** When the certificates in use expire, and whether new ones are refused. */
public final class CertificateMetrics implements SeriesSource {
    private final Supplier<List<CertificateValidity>> inUse;
    private final Supplier<List<RefusedRenewal>> refused;

    private record Labels(String listener, String subject) {}

    public CertificateMetrics(Supplier<List<CertificateValidity>> inUse, Supplier<List<RefusedRenewal>> refused) {
        this.inUse = inUse;
        this.refused = refused;
    }

    @Override
    public void writeTo(SeriesWriter out) {
        // A keystore can have one subject twice, as with an RSA and an EC key, and a series must be unique.
        Map<Labels, Long> earliest = new LinkedHashMap<>();
        for (CertificateValidity each : inUse.get()) {
            earliest.merge(
                    new Labels(each.listener(), each.subject()), each.notAfter().getEpochSecond(), Math::min);
        }
        out.gauge(
                "highwater_certificate_expiry_timestamp_seconds",
                "End of each certificate in the chains in use, by listener and subject");
        earliest.forEach((labels, end) -> out.sample(end, "listener", labels.listener(), "subject", labels.subject()));
        out.gauge(
                "highwater_certificate_refused_renewals", "Listeners and files whose new contents the node cannot use");
        out.sample(refused.get().size());
    }
}
