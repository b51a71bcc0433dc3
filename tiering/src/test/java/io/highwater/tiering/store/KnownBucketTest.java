package io.highwater.tiering.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.tiering.plan.Segments;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Directories that take any write stand for the prefixes of a bucket. */
class KnownBucketTest {
    private static final RemoteLogSegmentMetadata SEGMENT = Segments.finished(0, 10, Map.of(0, 0L));
    private static final byte[] BYTES = {1};

    @TempDir
    Path directory;

    private record History(String clusterId, List<RemoteLogSegmentMetadata> someStored) implements ClusterHistory {
        @Override
        public boolean hasCopied() {
            return !someStored.isEmpty();
        }
    }

    @ParameterizedTest(name = "the broker has used a store: {0}; the index has segments: {1}; the prefix has {2}")
    @CsvSource({
        "false, false, nothing, true",
        "false, false, another cluster, true",
        "true, false, nothing, false",
        "false, true, nothing, false",
        "true, true, another cluster, false",
        "false, true, the segments, true",
        "true, true, the segments, true",
        "true, false, the mark, true",
        "false, true, the mark, true"
    })
    void aPrefixIsUsedIfItIsTheFirstOrHasTheClustersObjects(
            boolean wasUsed, boolean hasSegments, String content, boolean isUsed) throws IOException {
        if (wasUsed) {
            known("before", "ours", List.of()).put("a", BYTES);
        }
        switch (content) {
            case "the segments" -> prefix("now").put(BuiltInStorage.nameOf(SEGMENT) + BuiltInStorage.MANIFEST, BYTES);
            case "the mark" -> prefix("now").put("highwater-cluster-ours", BYTES);
            case "another cluster" -> prefix("now").put("highwater-cluster-theirs", BYTES);
            default -> assertThat(content).isEqualTo("nothing");
        }
        ObjectStore now = known("now", "ours", hasSegments ? List.of(SEGMENT) : List.of());

        if (isUsed) {
            now.put("b", BYTES);
            assertThat(directory.resolve("now/highwater-cluster-ours")).exists();
        } else {
            assertThatThrownBy(() -> now.put("b", BYTES)).hasMessageContaining("highwater-cluster-ours is missing");
            assertThatThrownBy(() -> now.delete("b")).hasMessageContaining("Correct the address");
        }
        assertThat(Files.exists(directory.resolve("now/b"))).isEqualTo(isUsed);
    }

    @Test
    void aStoppedBrokerKnowsItsPrefix() throws IOException {
        KnownBucket.checkMarkOf(usageFile(), prefix("mistyped"));
        known("right", "ours", List.of()).put("a", BYTES);

        KnownBucket.checkMarkOf(usageFile(), prefix("right"));
        assertThatThrownBy(() -> KnownBucket.checkMarkOf(usageFile(), prefix("mistyped")))
                .hasMessageContaining("not the store that the cluster has used");
    }

    private ObjectStore known(String prefix, String clusterId, List<RemoteLogSegmentMetadata> stored)
            throws IOException {
        return new KnownBucket(prefix(prefix), new History(clusterId, stored), usageFile());
    }

    private ObjectStore prefix(String name) throws IOException {
        Files.createDirectories(directory.resolve(name).resolve(DirectoryRoot.UPLOADS));
        return new DirectoryStore(new DirectoryRoot(directory.resolve(name), null, false));
    }

    private Path usageFile() {
        return directory.resolve("in-use");
    }
}
