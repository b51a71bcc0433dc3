package io.highwater.tiering.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.storage.system.SystemError;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.server.log.remote.storage.RemoteStorageException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class S3StoreTest extends StoreContract {
    private static SeaweedFs server;

    private final String prefix = "tests/" + UUID.randomUUID();

    @BeforeAll
    static void startServer(@TempDir Path directory) throws IOException {
        server = SeaweedFs.startIn(directory);
    }

    @AfterAll
    static void stopServer() {
        if (server != null) {
            server.close();
        }
    }

    @Override
    Map<String, String> settings() {
        return Map.of(
                "address", server.address(prefix),
                "storage.aws.access.key.id", SeaweedFs.KEY_ID,
                "storage.aws.secret.access.key", SeaweedFs.SECRET_KEY);
    }

    @Override
    List<String> keys() {
        return server.keys(prefix);
    }

    @Test
    void aRangeMayBeLongerThanAPiece() throws Exception {
        int size = 2 * PieceStream.MAX_PIECE_BYTES + 100;
        Segment segment = copied(size);

        assertThat(all(storage.fetchLogSegment(segment.metadata, 7))).isEqualTo(segment.range(7, size));
    }

    @Test
    void aWrongSecretIsNamedButNotShown() throws Exception {
        Segment segment = new Segment("orders", 8 << 20, true);

        try (BuiltInStorage refused = storageWith("storage.aws.secret.access.key", "not-the-secret")) {
            assertThatThrownBy(() -> refused.copyLogSegmentData(segment.metadata, segment.files))
                    .hasMessageContainingAll(
                            "s3://tiered/" + prefix + "/" + segment.key(""), "403 SignatureDoesNotMatch")
                    .satisfies(e -> assertThat(Utils.stackTrace(e)).doesNotContain("not-the-secret"));
        }
    }

    @Test
    void aMissingBucketIsNoMissingObject() throws Exception {
        Segment segment = new Segment("orders", 10, true);

        try (BuiltInStorage lost = storageWith("address", server.address("x").replace("tiered", "absent"))) {
            assertThatThrownBy(() -> lost.fetchLogSegment(segment.metadata, 0))
                    .isExactlyInstanceOf(RemoteStorageException.class)
                    .hasMessageContainingAll("s3://absent/x/", "NoSuchBucket");
        }
    }

    /** First, so that the server warms up only once. */
    @Test
    @Order(1)
    void anOutageIsAnErrorUntilItEnds() throws Exception {
        Segment segment = new Segment("orders", 1000, true);

        server.stop();
        try {
            assertThatThrownBy(() -> storage.deleteLogSegmentData(segment.metadata))
                    .isExactlyInstanceOf(RemoteStorageException.class)
                    .hasMessageContaining(server.endpoint().toString())
                    .matches(SystemError.CONNECTION_REFUSED::causes);
        } finally {
            server.start();
        }

        storage.copyLogSegmentData(segment.metadata, segment.files);

        assertThat(all(storage.fetchLogSegment(segment.metadata, 0))).isEqualTo(segment.log);
    }

    @Test
    void theProbeLeavesNothing() {
        assertThat(StoreProbe.run(server.brokerSettings(prefix), 1, Duration.ofMinutes(2)))
                .isEmpty();

        assertThat(keys()).isEmpty();
    }

    private BuiltInStorage storageWith(String name, String value) {
        Map<String, String> settings = new HashMap<>(settings());
        settings.put(name, value);
        BuiltInStorage other = new BuiltInStorage();
        other.configure(settings);
        return other;
    }
}
