package io.highwater.itests.soak;

import io.highwater.itests.rig.NodeProcess;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.metadata.MetadataRecordSerde;

/** Reads the history of a young cluster from the files of a node, which may run. */
final class MetadataLog {
    private MetadataLog() {}

    /** Its records of one type, in order. */
    static <T> List<T> records(NodeProcess node, Class<T> type) throws IOException {
        List<T> found = new ArrayList<>();
        byte[] log = Files.readAllBytes(node.data().resolve("__cluster_metadata-0/00000000000000000000.log"));
        for (RecordBatch batch :
                MemoryRecords.readableRecords(ByteBuffer.wrap(log)).batches()) {
            if (!batch.isControlBatch()) {
                batch.forEach(record -> {
                    ApiMessage message = MetadataRecordSerde.INSTANCE
                            .read(new ByteBufferAccessor(record.value()), record.valueSize())
                            .message();
                    if (type.isInstance(message)) {
                        found.add(type.cast(message));
                    }
                });
            }
        }
        return found;
    }
}
