package io.highwater.tiering.store;

import java.io.IOException;
import java.io.InputStream;
import java.security.cert.CertificateException;
import java.util.Optional;
import java.util.Set;
import javax.xml.stream.XMLStreamException;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;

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

    /** The JDK ends a body that breaks off without an error, and the SDK takes an empty body for an empty folder. */
    static final class WholeListings implements ExecutionInterceptor {
        @Override
        public Optional<InputStream> modifyHttpResponseContent(
                Context.ModifyHttpResponse call, ExecutionAttributes attributes) {
            Optional<String> length = call.httpResponse().firstMatchingHeader("Content-Length");
            return call.request() instanceof ListObjectsV2Request && length.isPresent()
                    ? call.responseBody()
                            .map(body -> new RangeStream(body, Long.parseLong(length.get()), "the response"))
                    : call.responseBody();
        }
    }
}
