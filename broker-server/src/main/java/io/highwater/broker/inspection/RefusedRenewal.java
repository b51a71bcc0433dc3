package io.highwater.broker.inspection;

/**
 * New certificates, or a new token, that a node cannot use, so that it keeps the old ones.
 *
 * @param subject such as "the certificates of listener SSL", or the names of files
 * @param reason may name files and certificates
 */
public record RefusedRenewal(String subject, String reason) {
    /** A reason can list all names of two certificates. The log has all of it. */
    private static final int MAX_REASON_CHARS = 600;

    public Condition condition() {
        String shown = reason.length() > MAX_REASON_CHARS
                ? reason.substring(0, MAX_REASON_CHARS) + "..."
                : reason.replaceFirst("[.]$", "") + ".";
        return Condition.trouble(
                Cause.RENEWAL_REFUSED,
                subject,
                "it has refused the renewal of " + subject,
                "It goes on with the old certificate or token. Correct the new one before the old one expires, and"
                        + " before a restart. The reason: " + shown);
    }
}
