package io.highwater.controlplane.access;

import java.util.Collections;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.CreateAclsResponseData.AclCreationResult;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.message.DeleteAclsResponseData.DeleteAclsFilterResult;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.jspecify.annotations.Nullable;

/**
 * Creates error responses for requests that have failed as a whole. Slow.
 */
public final class ErrorAnswers {
    private ErrorAnswers() {}

    /** Like the method below, for APIs that always have a response: all but Produce. */
    public static ApiMessage of(RequestHeader header, ApiMessage body, Throwable failure) {
        ApiMessage answer = of(header.apiKey(), header.apiVersion(), body, failure);
        return Objects.requireNonNull(answer, () -> "no error answer for " + header);
    }

    /**
     * Creates the response with Kafka's client library. Does not read records.
     *
     * @return null if the protocol knows none, as for records sent with acks=0
     * @throws RuntimeException if the request is so invalid that the library cannot create one
     */
    public static @Nullable ApiMessage of(ApiKeys api, short version, ApiMessage body, Throwable failure) {
        Throwable cause = unwrap(failure);
        if (body instanceof DescribeUserScramCredentialsRequestData users && users.users() == null) {
            // The library fails on null, which means all users.
            return new DescribeUserScramCredentialsResponseData()
                    .setErrorCode(Errors.forException(cause).code())
                    .setErrorMessage(cause.getMessage());
        }
        ApiMessage ofAcls = ofAcls(body, ApiError.fromThrowable(cause));
        if (ofAcls != null) {
            return ofAcls;
        }
        AbstractResponse answer = parsed(api, version, body).getErrorResponse(0, cause);
        return answer == null ? null : answer.data();
    }

    /** Null for other APIs. The library fails on these requests if they have unknown elements. */
    private static @Nullable ApiMessage ofAcls(ApiMessage body, ApiError error) {
        short code = error.error().code();
        if (body instanceof DescribeAclsRequestData) {
            return new DescribeAclsResponseData().setErrorCode(code).setErrorMessage(error.message());
        }
        if (body instanceof CreateAclsRequestData create) {
            AclCreationResult result =
                    new AclCreationResult().setErrorCode(code).setErrorMessage(error.message());
            return new CreateAclsResponseData()
                    .setResults(Collections.nCopies(create.creations().size(), result));
        }
        if (body instanceof DeleteAclsRequestData delete) {
            DeleteAclsFilterResult result =
                    new DeleteAclsFilterResult().setErrorCode(code).setErrorMessage(error.message());
            return new DeleteAclsResponseData()
                    .setFilterResults(Collections.nCopies(delete.filters().size(), result));
        }
        return null;
    }

    private static AbstractRequest parsed(ApiKeys api, short version, ApiMessage body) {
        return body instanceof ProduceRequestData produce
                // Its records may have been released.
                ? new ProduceRequest(produce, version)
                : AbstractRequest.parseRequest(api, version, MessageUtil.toByteBufferAccessor(body, version)).request;
    }

    /** The cause, without the exceptions in which futures wrap it. */
    public static Throwable unwrap(Throwable failure) {
        Throwable inner = failure;
        while ((inner instanceof CompletionException || inner instanceof ExecutionException)
                && inner.getCause() != null) {
            inner = inner.getCause();
        }
        return inner;
    }
}
