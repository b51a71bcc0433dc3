package io.highwater.controlplane.image;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.metadata.FeatureLevelRecord;
import org.apache.kafka.common.metadata.RemoveUserScramCredentialRecord;
import org.apache.kafka.common.metadata.UserScramCredentialRecord;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.loader.LoaderManifest;
import org.apache.kafka.image.loader.MetadataLoader;
import org.apache.kafka.image.publisher.MetadataPublisher;
import org.apache.kafka.raft.Batch;
import org.apache.kafka.raft.internals.MemoryBatchReader;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.server.common.MetadataVersion;
import org.apache.kafka.server.fault.FaultHandler;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs Kafka's own loader on seeded histories of a few users, in commits and batches of any size. */
@SuppressWarnings("try") // the loader of Kafka declares that its close can be interrupted
class SeparateRemovalsTest {
    private static final ScramMechanism MECHANISM = ScramMechanism.SCRAM_SHA_512;

    private final Set<String> users = new HashSet<>();
    private final List<Long> endsOfBatches = new ArrayList<>();
    private final List<MetadataImage> images = new CopyOnWriteArrayList<>();
    private final List<String> faults = new CopyOnWriteArrayList<>();
    private long nextOffset;

    static int[] seeds() {
        return IntStream.range(0, 40).toArray();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void theImageHasExactlyTheUsersOfTheLog(int seed) throws Exception {
        Random random = new Random(seed);
        FaultHandler handler = (message, cause) -> {
            faults.add(message + ": " + cause);
            return new IllegalStateException(message, cause);
        };
        try (MetadataLoader loader = new MetadataLoader.Builder()
                .setFaultHandler(handler)
                .setHighWaterMarkAccessor(() -> OptionalLong.of(0))
                .build()) {
            SeparateRemovals commits = new SeparateRemovals(loader::handleCommit);
            loader.installPublishers(List.of(commits.atEndsOfBatches(new Images())))
                    .get();
            var version = new FeatureLevelRecord()
                    .setName(MetadataVersion.FEATURE_NAME)
                    .setFeatureLevel(MetadataVersion.latestProduction().featureLevel());
            commit(commits, List.of(batch(List.of(version))));
            for (int round = 0; round < 10; round++) {
                List<Batch<ApiMessageAndVersion>> batches = new ArrayList<>();
                for (int left = random.nextInt(3); left >= 0; left--) {
                    batches.add(batch(random.ints(1 + random.nextInt(4), 0, 3)
                            .mapToObj(user -> addOrRemove("app" + user))
                            .toList()));
                }
                commit(commits, batches);

                assertThat(images.getLast().scram().mechanisms().getOrDefault(MECHANISM, Map.of()))
                        .containsOnlyKeys(users);
            }
        }
        assertThat(faults).isEmpty();
        assertThat(images).extracting(MetadataImage::offset).isSubsetOf(endsOfBatches);
    }

    private ApiMessage addOrRemove(String user) {
        return users.add(user) || !users.remove(user)
                ? new UserScramCredentialRecord().setName(user).setMechanism(MECHANISM.type())
                : new RemoveUserScramCredentialRecord().setName(user).setMechanism(MECHANISM.type());
    }

    private Batch<ApiMessageAndVersion> batch(List<ApiMessage> records) {
        long baseOffset = nextOffset;
        nextOffset += records.size();
        endsOfBatches.add(nextOffset - 1);
        var versioned = records.stream()
                .map(record -> new ApiMessageAndVersion(record, (short) 0))
                .toList();
        return Batch.data(baseOffset, 1, 0, 100, versioned);
    }

    private static void commit(SeparateRemovals commits, List<Batch<ApiMessageAndVersion>> batches) throws Exception {
        CompletableFuture<Boolean> closed = new CompletableFuture<>();
        commits.handleCommit(MemoryBatchReader.of(batches, reader -> closed.complete(true)));
        closed.get(1, TimeUnit.MINUTES);
    }

    private final class Images implements MetadataPublisher {
        @Override
        public String name() {
            return "images";
        }

        @Override
        public void onMetadataUpdate(MetadataDelta delta, MetadataImage image, LoaderManifest manifest) {
            images.add(image);
        }
    }
}
