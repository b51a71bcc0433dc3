package io.highwater.tiering.store;

import java.net.URI;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.services.s3.S3ClientBuilder;

/**
 * Sends requests to a server whose name has an underscore, as those of Docker's services do. The SDK finds no host in
 * such a {@link URI}. So it gets another name, and each request gets the right one before it is signed.
 */
final class S3Endpoint implements ExecutionInterceptor {
    /** No name server knows it. */
    private static final String STAND_IN = "endpoint.invalid";

    private final String host;

    private S3Endpoint(String host) {
        this.host = host;
    }

    /** Returns the builder. */
    static S3ClientBuilder use(URI endpoint, S3ClientBuilder builder) {
        if (endpoint.getHost() != null) {
            return builder.endpointOverride(endpoint);
        }
        String host = endpoint.getRawAuthority().split(":", 2)[0];
        String portAndPath = endpoint.getRawAuthority().substring(host.length()) + endpoint.getRawPath();
        // The overload with a consumer would drop the interceptors that the builder has.
        return builder.endpointOverride(URI.create(endpoint.getScheme() + "://" + STAND_IN + portAndPath))
                .overrideConfiguration(builder.overrideConfiguration().toBuilder()
                        .addExecutionInterceptor(new S3Endpoint(host))
                        .build());
    }

    @Override
    public SdkHttpRequest modifyHttpRequest(Context.ModifyHttpRequest context, ExecutionAttributes attributes) {
        return context.httpRequest().toBuilder().host(host).build();
    }
}
