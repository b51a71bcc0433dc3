package io.highwater.tiering.store;

import io.highwater.tiering.access.BufferFiller;
import io.highwater.tiering.store.StoreAddress.Bucket;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.AbortableInputStream;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.ServerSideEncryption;
import software.amazon.awssdk.utils.Md5Utils;

/**
 * Objects in an S3 bucket. Each is written by one PUT, which takes any segment and leaves nothing if it fails. The SDK
 * repeats requests that may succeed later. Only classes whose names begin with S3 know the SDK.
 *
 * <p>The SDK runs on the JDK's {@code HttpURLConnection}. That class ignores interrupts and has no time limit for
 * writing, so each call runs on another thread while the caller waits. Ranges are downloaded whole, in pieces of at
 * most 4 MiB: a broken response can be repeated, and no reader holds a connection.
 */
final class S3Store implements ObjectStore {
    private static final int RANGE_NOT_SATISFIABLE = 416;
    private static final String MAX_IDLE_CONNECTIONS = "http.maxConnections";

    /** The storage classes whose objects cannot be read until somebody retrieves them. */
    private static final Set<String> ARCHIVES = Set.of("GLACIER", "DEEP_ARCHIVE");

    /** The kinds of call, with the rights that they need in Amazon's policies. */
    private enum Action {
        LIST("s3:ListBucket"),
        READ("s3:GetObject, and for a missing object s3:ListBucket on the whole bucket"),
        WRITE("s3:PutObject"),
        DELETE("s3:DeleteObject");

        private final String right;

        Action(String right) {
            this.right = right;
        }
    }

    private final Bucket bucket;
    private final S3Options options;
    private final S3Calls calls;
    private final SdkHttpClient http;
    private final S3ClientBuilder builder;

    /** Built by the first call, because finding a region can ask the network. */
    private volatile @Nullable S3Client client;

    S3Store(Bucket bucket, S3Options options) {
        this.options = options;
        Duration limit = options.limit();
        // The JDK keeps 5 for each server, fewer than there are readers. It reads this setting once, so
        // the launcher sets it too.
        System.getProperties().putIfAbsent(MAX_IDLE_CONNECTIONS, Integer.toString(S3Calls.MAX_CALLS));
        this.bucket = bucket;
        calls = new S3Calls(limit);
        // Shorter than the limit of a call, so that one dead connection does not fail it.
        http = S3Calls.abortable(
                UrlConnectionHttpClient.builder()
                        .connectionTimeout(limit.dividedBy(6))
                        .socketTimeout(limit.multipliedBy(2).dividedBy(3))
                        .build(),
                UrlConnectionHttpClient.builder()
                        .connectionTimeout(limit.dividedBy(6))
                        .socketTimeout(Duration.ZERO)
                        .build());
        builder = S3Client.builder()
                .httpClient(http)
                .overrideConfiguration(all -> all.addExecutionInterceptor(new S3Answers()))
                // With "Expect: 100-continue", the JDK drops the body of a refusal, and so its cause.
                .serviceConfiguration(s3 -> s3.expectContinueEnabled(false))
                // A range has no checksum in S3. Batches have their own.
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED);
        String keyId = options.keyId();
        String secretKey = options.secretKey();
        if (keyId != null && secretKey != null) {
            builder.credentialsProvider(StaticCredentialsProvider.create(
                    options.sessionToken() == null
                            ? AwsBasicCredentials.create(keyId, secretKey)
                            : AwsSessionCredentials.create(keyId, secretKey, options.sessionToken())));
        }
        builder.forcePathStyle(Objects.requireNonNullElse(options.isPathStyle(), bucket.endpoint() != null));
        if (bucket.endpoint() != null) {
            // Other makers' servers often have no regions, and refuse checksums behind the body.
            S3Endpoint.use(bucket.endpoint(), builder)
                    .region(SdkSystemSetting.AWS_REGION
                            .getStringValue()
                            .filter(name -> !name.isBlank())
                            .map(Region::of)
                            .orElse(Region.US_EAST_1))
                    .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED);
        }
        if (bucket.region() != null) {
            builder.region(Region.of(bucket.region()));
        }
    }

    @Override
    public void put(String key, Path file) throws IOException {
        // This provider closes the stream of an earlier attempt.
        upload(key, RequestBody.fromFile(file).contentStreamProvider(), Files.size(file));
    }

    @Override
    public void put(String key, Supplier<InputStream> content, int length) throws IOException {
        upload(key, content::get, length);
    }

    @Override
    public InputStream get(String key, long position, long length) throws IOException {
        return new PieceStream((from, count) -> download(key, from, count), position, length, locationOf(key));
    }

    @Override
    public void read(String key, long position, ByteBuffer into) throws IOException {
        try (BufferFiller filler = new BufferFiller(into)) {
            int missing = into.limit() - download(key, position, into.limit(), filler::fillFrom, 0);
            if (missing > 0) {
                throw new EOFException(locationOf(key) + " ends " + missing + " bytes too early");
            }
        }
    }

    @Override
    public byte[] getAll(String key, int maxBytes) throws IOException {
        return download(key, 0, maxBytes);
    }

    @Override
    public void delete(String key) throws IOException {
        try {
            var unused = call(
                    Action.DELETE,
                    key,
                    () -> client().deleteObject(
                                    request -> request.bucket(bucket.name()).key(bucket.prefix() + key)));
        } catch (MissingObjectException e) {
            // Amazon answers with success, some other servers do not.
        }
    }

    @Override
    public void list(String folder, Consumer<String> onKey) throws IOException {
        String page = null;
        do {
            page = listPage(folder, page, (key, bytes) -> onKey.accept(key));
        } while (page != null);
    }

    @Override
    public @Nullable String listPage(String folder, @Nullable String page, ObjLongConsumer<String> onObject)
            throws IOException {
        ListObjectsV2Request request = ListObjectsV2Request.builder()
                .bucket(bucket.name())
                .prefix(bucket.prefix() + folder + "/")
                .continuationToken(page)
                .build();
        ListObjectsV2Response listed = call(Action.LIST, folder, () -> client().listObjectsV2(request));
        String next;
        try {
            next = S3Answers.nextPage(request, listed);
        } catch (IOException e) {
            throw failure(Action.LIST, folder, String.valueOf(e.getMessage()), e);
        }
        for (var object : listed.contents()) {
            boolean isArchived = ARCHIVES.contains(String.valueOf(object.storageClassAsString()));
            onObject.accept(
                    object.key().substring(bucket.prefix().length()),
                    isArchived ? 0 : Objects.requireNonNullElse(object.size(), Long.MAX_VALUE));
        }
        return next;
    }

    @Override
    public boolean isTransient(IOException failure) {
        return S3Failures.isTransient(failure);
    }

    @Override
    public boolean endsHungCalls() {
        return true;
    }

    @Override
    public String locationOf(String key) {
        return "s3://" + bucket.name() + "/" + bucket.prefix() + key;
    }

    @Override
    public void close() {
        calls.close();
        S3Client built = client;
        if (built != null) {
            built.close();
        }
        http.close();
    }

    private S3Client client() {
        S3Client built = client;
        return built == null ? buildClient() : built;
    }

    private synchronized S3Client buildClient() {
        S3Client built = client;
        if (built == null) {
            built = builder.build();
            client = built;
        }
        return built;
    }

    private void upload(String key, ContentStreamProvider content, long size) throws IOException {
        PutObjectRequest request = PutObjectRequest.builder()
                .bucket(bucket.name())
                .key(bucket.prefix() + key)
                // So the server checks the bytes. Amazon's gets the SDK's own checksum.
                .contentMD5(bucket.endpoint() == null ? null : Md5Utils.md5AsBase64(content.newStream()))
                .storageClass(key.endsWith(BuiltInStorage.LOG) ? options.storageClass() : null)
                .serverSideEncryption(options.kmsKeyId() == null ? null : ServerSideEncryption.AWS_KMS)
                .ssekmsKeyId(options.kmsKeyId())
                .build();
        RequestBody body = RequestBody.fromContentProvider(
                () -> S3Calls.asProgress(content.newStream()), size, "application/octet-stream");
        var response = call(Action.WRITE, key, () -> client().putObject(request, body));
        if (response.eTag() == null && size > 0) {
            confirmEnd(key, size);
        }
    }

    /** S3 confirms an upload with an entity tag. An empty answer without one may be from a proxy. */
    private void confirmEnd(String key, long size) throws IOException {
        try {
            read(key, size - 1, ByteBuffer.allocate(1));
        } catch (IOException e) {
            throw new IOException(
                    "cannot write " + locationOf(key)
                            + ": the answer has no ETag, and the object cannot be read back; a"
                            + " proxy may have sent it: " + e.getMessage(),
                    e);
        }
    }

    private byte[] download(String key, long position, int maxLength) throws IOException {
        return download(key, position, maxLength, body -> body.readNBytes(maxLength), new byte[0]);
    }

    /** @param ifEmpty the result if the object ends before the position */
    private <T> T download(String key, long position, int maxLength, BodyReader<T> reader, T ifEmpty)
            throws IOException {
        GetObjectRequest request = GetObjectRequest.builder()
                .bucket(bucket.name())
                .key(bucket.prefix() + key)
                .range("bytes=" + position + "-" + (position + maxLength - 1))
                .build();
        return call(Action.READ, key, () -> {
            try {
                return client().getObject(
                                request, (response, body) -> read(response, body, position, maxLength, reader));
            } catch (AwsServiceException e) {
                if (e.statusCode() == RANGE_NOT_SATISFIABLE) {
                    return ifEmpty;
                }
                throw e;
            }
        });
    }

    private static <T> T read(
            GetObjectResponse response, AbortableInputStream body, long position, int maxLength, BodyReader<T> reader)
            throws IOException {
        long length;
        try {
            length = S3Answers.lengthOf(response, position, maxLength);
        } catch (IOException e) {
            body.abort();
            throw e;
        }
        try {
            InputStream watched = S3Calls.asProgress(body);
            return reader.read(length < 0 ? watched : new RangeStream(watched, length, "the response"));
        } catch (IOException e) {
            throw RetryableException.create("the response broke off", e);
        }
    }

    private <T> T call(Action action, String key, Callable<T> work) throws IOException {
        try {
            return action == Action.WRITE ? calls.upload(work) : calls.run(work);
        } catch (IOException e) {
            throw failure(action, key, String.valueOf(e.getMessage()), e);
        } catch (ExecutionException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            if (cause instanceof AwsServiceException refusal && refusal.awsErrorDetails() != null) {
                AwsErrorDetails details = refusal.awsErrorDetails();
                if ("NoSuchKey".equals(details.errorCode())) {
                    throw new MissingObjectException(locationOf(key));
                }
                if ("InvalidObjectState".equals(details.errorCode())) {
                    throw new UnreadableObjectException(
                            locationOf(key)
                                    + " is archived, as in Glacier, and cannot be read until it is retrieved (InvalidObjectState)");
                }
                String said =
                        details.errorCode() == null ? "" : " " + details.errorCode() + ": " + details.errorMessage();
                String needed = "AccessDenied".equals(details.errorCode()) ? " (needs " + action.right + ")" : "";
                throw failure(action, key, "HTTP " + refusal.statusCode() + said + needed, cause);
            }
            throw failure(action, key, innermost(cause).toString(), cause);
        }
    }

    private IOException failure(Action action, String key, String reason, Throwable cause) {
        String server = bucket.endpoint() == null ? "" : " at " + bucket.endpoint();
        return new IOException(
                "cannot " + action.name().toLowerCase(Locale.ROOT) + " " + locationOf(key) + server + ": " + reason,
                cause);
    }

    private static Throwable innermost(Throwable failure) {
        return failure.getCause() == null ? failure : innermost(failure.getCause());
    }

    private interface BodyReader<T> {
        T read(InputStream body) throws IOException;
    }
}
