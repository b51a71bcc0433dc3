package io.highwater.tiering.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkRequest;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.http.SdkHttpResponse;
import software.amazon.awssdk.services.s3.model.DeleteObjectRequest;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;

/**
 * Refuses answers that report success, but are not what was asked for, such as the page of a proxy. The SDK takes any
 * XML for an empty folder, and any body for the confirmation of an upload.
 */
final class S3Answers implements ExecutionInterceptor {
    /** The root element of a listing begins within these. */
    private static final int HEAD_BYTES = 512;

    private static final Pattern LISTING =
            Pattern.compile("<(\\w+:)?List(Bucket|Objects)(V2)?(Result|Output|Response)");
    private static final Pattern RANGE = Pattern.compile("bytes (\\d{1,18})-(-?\\d{1,18})/(\\d{1,18}|\\*)");

    @Override
    public Optional<InputStream> modifyHttpResponseContent(
            Context.ModifyHttpResponse call, ExecutionAttributes attributes) {
        if (!call.httpResponse().isSuccessful()) {
            return call.responseBody();
        }
        InputStream body = call.responseBody().orElseGet(InputStream::nullInputStream);
        try {
            InputStream checked = check(call.request(), call.httpResponse(), body);
            return call.responseBody().map(unchecked -> checked);
        } catch (IOException e) {
            throw RetryableException.create("the response broke off", e);
        }
    }

    /** The token of the next page; null if this is the last. */
    static @Nullable String nextPage(ListObjectsV2Request request, ListObjectsV2Response listed) throws IOException {
        for (var object : listed.contents()) {
            if (object.key() == null || !object.key().startsWith(request.prefix())) {
                throw new IOException("the listing has an object that is not in this folder");
            }
        }
        String token = listed.nextContinuationToken();
        boolean hasToken = token != null && !token.isEmpty();
        if (!(listed.isTruncated() == null ? hasToken : listed.isTruncated())) {
            return null;
        }
        if (token == null || token.isEmpty() || token.equals(request.continuationToken())) {
            throw new IOException("the listing is truncated, and has no token for its next page");
        }
        return token;
    }

    /** The bytes of a range that the body must have; -1 if the server does not say. */
    static long lengthOf(GetObjectResponse response, long position, int maxLength) throws IOException {
        if (response.contentRange() == null && position == 0) { // the whole object
            return response.contentLength() == null ? -1 : Math.min(response.contentLength(), maxLength);
        }
        Matcher range = RANGE.matcher(String.valueOf(response.contentRange()));
        if (range.matches() && Long.parseLong(range.group(1)) == position) {
            long end = Long.parseLong(range.group(2)) + 1;
            boolean endsWithObject = range.group(3).equals("*") || end == Long.parseLong(range.group(3));
            if (end >= position + maxLength || (end >= position && endsWithObject)) {
                return Math.min(end - position, maxLength);
            }
        }
        throw new IOException("the server does not answer with the range that was asked for");
    }

    private static InputStream check(SdkRequest request, SdkHttpResponse response, InputStream body)
            throws IOException {
        String type = response.firstMatchingHeader("Content-Type").orElse("no type");
        if (request instanceof GetObjectRequest) {
            if (type.toLowerCase(Locale.ROOT).startsWith("text/html")) {
                throw refusal(body, "an object", response, type);
            }
            return body;
        }
        if (!(request instanceof ListObjectsV2Request)) {
            // The confirmation of a change has no body. The SDK has requests of its own too, such as for a session.
            if ((request instanceof PutObjectRequest || request instanceof DeleteObjectRequest) && body.read() >= 0) {
                throw refusal(body, "a confirmation", response, type);
            }
            return body;
        }
        // The JDK ends a body that breaks off without an error.
        InputStream whole = response.firstMatchingHeader("Content-Length")
                .<InputStream>map(length -> new RangeStream(body, Long.parseLong(length), "the response"))
                .orElse(body);
        byte[] head = whole.readNBytes(HEAD_BYTES);
        if (!LISTING.matcher(new String(head, ISO_8859_1)).find()) {
            throw refusal(body, "a listing", response, type);
        }
        return new SequenceInputStream(new ByteArrayInputStream(head), whole);
    }

    private static SdkClientException refusal(InputStream body, String wanted, SdkHttpResponse response, String type)
            throws IOException {
        body.close();
        return SdkClientException.create("the answer (HTTP " + response.statusCode() + ", " + type + ") is not "
                + wanted + " of S3; a proxy or another server may have sent it");
    }
}
