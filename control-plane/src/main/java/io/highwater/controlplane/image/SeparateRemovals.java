package io.highwater.controlplane.image;

import java.util.ArrayDeque;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.function.Consumer;
import org.apache.kafka.common.metadata.RemoveUserScramCredentialRecord;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.loader.LoaderManifest;
import org.apache.kafka.image.publisher.MetadataPublisher;
import org.apache.kafka.raft.Batch;
import org.apache.kafka.raft.BatchReader;
import org.apache.kafka.raft.LeaderAndEpoch;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/**
 * Gives the metadata loader the removals of SCRAM users in commits of their own. The library applies the changes of one
 * commit in the order of the names' hashes, and loses the users that it adds after it has removed the last one. At a
 * start, one commit has the whole log, so separate requests would not help.
 */
final class SeparateRemovals {
    private final Consumer<BatchReader<ApiMessageAndVersion>> loader;

    /** The last offset at which a batch was cut. For the loader's thread. */
    private long cutAt = -1;

    SeparateRemovals(Consumer<BatchReader<ApiMessageAndVersion>> loader) {
        this.loader = loader;
    }

    /** Reads nothing on this thread. The quorum sends the next commit only after this reader is closed. */
    void handleCommit(BatchReader<ApiMessageAndVersion> commit) {
        loader.accept(new Part(commit, new ArrayDeque<>()));
    }

    /** The publisher without the images that end inside a batch, where no snapshot may end. */
    MetadataPublisher atEndsOfBatches(MetadataPublisher snapshots) {
        return new MetadataPublisher() {
            @Override
            public String name() {
                return snapshots.name();
            }

            @Override
            public void onControllerChange(LeaderAndEpoch leader) {
                snapshots.onControllerChange(leader);
            }

            @Override
            public void onMetadataUpdate(MetadataDelta delta, MetadataImage image, LoaderManifest manifest) {
                if (image.offset() != cutAt) {
                    snapshots.onMetadataUpdate(delta, image, manifest);
                }
            }

            @Override
            public void close() {} // the caller closes the other one
        };
    }

    private static boolean isRemoval(ApiMessageAndVersion record) {
        return record.message() instanceof RemoveUserScramCredentialRecord;
    }

    /** @param isCut whether the batch goes on in the next piece */
    private record Piece(Batch<ApiMessageAndVersion> batch, boolean removes, boolean isCut) {}

    /** The next records of a commit: only removals, or none. */
    private final class Part implements BatchReader<ApiMessageAndVersion> {
        private final BatchReader<ApiMessageAndVersion> commit;
        private final Queue<Piece> pieces;
        private boolean hasBegun;
        private boolean removes;

        Part(BatchReader<ApiMessageAndVersion> commit, Queue<Piece> pieces) {
            this.commit = commit;
            this.pieces = pieces;
        }

        @Override
        public boolean hasNext() {
            if (pieces.isEmpty() && commit.hasNext()) {
                cut(commit.next());
            }
            return !pieces.isEmpty() && (!hasBegun || pieces.element().removes == removes);
        }

        @Override
        public Batch<ApiMessageAndVersion> next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            Piece piece = pieces.remove();
            hasBegun = true;
            removes = piece.removes;
            cutAt = piece.isCut ? piece.batch.lastOffset() : cutAt;
            return piece.batch;
        }

        private void cut(Batch<ApiMessageAndVersion> batch) {
            List<ApiMessageAndVersion> records = batch.records();
            if (records.stream().noneMatch(SeparateRemovals::isRemoval)) {
                pieces.add(new Piece(batch, false, false));
                return;
            }
            int from = 0;
            for (int to = 1; to <= records.size(); to++) {
                boolean isLast = to == records.size();
                if (isLast || isRemoval(records.get(to)) != isRemoval(records.get(from))) {
                    Batch<ApiMessageAndVersion> part = Batch.data(
                            batch.baseOffset() + from,
                            batch.epoch(),
                            batch.appendTimestamp(),
                            isLast ? batch.sizeInBytes() : 0,
                            records.subList(from, to));
                    pieces.add(new Piece(part, isRemoval(records.get(from)), !isLast));
                    from = to;
                }
            }
        }

        @Override
        public long baseOffset() {
            return commit.baseOffset();
        }

        @Override
        public OptionalLong lastOffset() {
            return OptionalLong.empty();
        }

        /** The loader has made an image of this part. */
        @Override
        public void close() {
            if (pieces.isEmpty()) {
                commit.close();
            } else {
                loader.accept(new Part(commit, pieces));
            }
        }
    }
}
