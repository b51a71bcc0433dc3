package io.highwater.tiering.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

/** No request leaves the process. */
class S3EndpointTest {
    private final List<SdkHttpRequest> sent = new ArrayList<>();

    private final class Recorder implements SdkHttpClient {
        @Override
        public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
            sent.add(request.httpRequest());
            throw new UnsupportedOperationException("recorded");
        }

        @Override
        public void close() {}
    }

    @ParameterizedTest
    @ValueSource(strings = {"store:9000", "stack_store:9000", "stack_store", "[::1]:9000"})
    void aRequestIsSignedForTheServerThatItGoesTo(String server) throws Exception {
        var bucket = (StoreAddress.Bucket) StoreAddress.parse("s3://bucket?endpoint=http://" + server + "/s3");
        try (S3Client client = S3Endpoint.use(Objects.requireNonNull(bucket.endpoint()), S3Client.builder())
                .httpClient(new Recorder())
                .credentialsProvider(() -> AwsBasicCredentials.create("id", "secret"))
                .forcePathStyle(true)
                .region(Region.US_EAST_1)
                .build()) {
            assertThatThrownBy(() -> client.deleteObject(
                            request -> request.bucket("bucket").key("key")))
                    .hasMessageContaining("recorded");
        }

        assertThat(sent.get(0).getUri().toURL()).hasToString("http://" + server + "/s3/bucket/key");
        assertThat(sent.get(0).firstMatchingHeader("Host")).hasValue(server);
    }
}
