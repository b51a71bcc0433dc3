package io.highwater.controlplane.format;

import io.highwater.controlplane.ControlPlaneException;
import io.highwater.controlplane.ControlPlaneException.Reason;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.FileRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.metadata.MetadataRecordSerde;
import org.apache.kafka.raft.ControlRecord;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A snapshot or a segment of a metadata log that no process uses. Blocks on the disk. */
record MetadataFile(Path path) {
    private static final Logger LOG = LoggerFactory.getLogger(MetadataFile.class);

    /** In the order of offsets. */
    static List<MetadataFile> snapshotsIn(Path directory) {
        return in(directory, ".checkpoint");
    }

    /** In the order of offsets. */
    static List<MetadataFile> segmentsIn(Path directory) {
        return in(directory, ".log");
    }

    /** Where a snapshot ends, or a segment begins. */
    long offset() {
        return Long.parseLong(path.getFileName().toString().split("[-.]", 2)[0]);
    }

    /** Passes on the records of the batches from an offset on, control records too. Those of a snapshot count from 0. */
    void read(long fromOffset, Consumer<ApiMessage> onRecord) {
        try (FileRecords records = FileRecords.open(path.toFile(), false)) {
            for (RecordBatch batch : records.batches()) {
                if (batch.sizeInBytes() < DefaultRecordBatch.RECORD_BATCH_OVERHEAD) {
                    throw new CorruptRecordException("a batch is shorter than its header");
                }
                if (batch.lastOffset() >= fromOffset) {
                    batch.ensureValid();
                    recordsOf(batch).forEach(onRecord);
                }
            }
        } catch (CorruptRecordException torn) {
            LOG.debug("{} is read up to what a crash has damaged, as the next start will do", path, torn);
        } catch (IOException failed) {
            throw new ControlPlaneException(Reason.DISK, "cannot read " + path + ": " + failed.getMessage(), failed);
        }
    }

    private List<ApiMessage> recordsOf(RecordBatch batch) {
        try {
            // The library never compresses metadata. Kafka's reader would allocate whatever the batch declares.
            if (batch.isCompressed()) {
                throw new InvalidRecordException("it is compressed");
            }
            List<ApiMessage> records = new ArrayList<>();
            batch.forEach(one -> records.add(parse(one, batch.isControlBatch())));
            return records;
        } catch (RuntimeException unreadable) {
            throw new ControlPlaneException(
                    Reason.DISK,
                    "cannot read the batch that ends at offset " + batch.lastOffset() + " in " + path + ": "
                            + unreadable,
                    unreadable);
        }
    }

    private static ApiMessage parse(Record one, boolean isControl) {
        return isControl
                ? ControlRecord.of(one.key(), one.value()).message()
                : MetadataRecordSerde.INSTANCE
                        .read(new ByteBufferAccessor(one.value()), one.valueSize())
                        .message();
    }

    private static List<MetadataFile> in(Path directory, String suffix) {
        return DirectoryContent.list(directory).stream()
                .filter(file -> file.getFileName().toString().endsWith(suffix))
                .map(MetadataFile::new)
                .toList();
    }
}
