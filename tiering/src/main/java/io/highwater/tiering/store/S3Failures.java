package io.highwater.tiering.store;

import java.io.IOException;
import java.security.cert.CertificateException;
import java.util.Set;
import javax.xml.stream.XMLStreamException;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/** Tells the failures of a bucket that pass by themselves from those that need an operator. */
final class S3Failures {
    private static final Set<Integer> TRANSIENT_STATUSES = Set.of(408, 429, 500, 502, 503, 504);

    /** These come with the status 400 or 409. */
    private static final Set<String> TRANSIENT_CODES =
            Set.of("RequestTimeout", "IncompleteBody", "BadDigest", "OperationAborted", "KMS.ThrottlingException");

    private S3Failures() {}

    static boolean isTransient(IOException failure) {
        boolean isOfNetwork = false;
        for (Throwable cause = failure.getCause(); cause != null; cause = cause.getCause()) {
            if (cause instanceof AwsServiceException refusal) {
                AwsErrorDetails details = refusal.awsErrorDetails();
                return TRANSIENT_STATUSES.contains(refusal.statusCode())
                        || refusal.isThrottlingException()
                        || (details != null && TRANSIENT_CODES.contains(String.valueOf(details.errorCode())));
            }
            if (cause instanceof CertificateException) {
                return false;
            }
            isOfNetwork |= cause instanceof IOException || cause instanceof XMLStreamException;
        }
        return isOfNetwork;
    }
}
