package io.highwater.controlplane;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.writer.ImageWriter;
import org.apache.kafka.image.writer.ImageWriterOptions;
import org.apache.kafka.metadata.MetadataRecordSerde;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/** An image as Kafka's metadata records, each behind four bytes with its length. A length of 0 ends them. */
public final class ImageRecords {
    private ImageRecords() {}

    /** Writes the records that a snapshot of the image would have. */
    public static void write(MetadataImage image, OutputStream target) throws IOException {
        DataOutputStream out = new DataOutputStream(target);
        ImageWriter writer = new ImageWriter() {
            @Override
            public void write(ApiMessageAndVersion record) {
                ObjectSerializationCache cache = new ObjectSerializationCache();
                int size = MetadataRecordSerde.INSTANCE.recordSize(record, cache);
                ByteBuffer bytes = ByteBuffer.allocate(Integer.BYTES + size).putInt(size);
                MetadataRecordSerde.INSTANCE.write(record, cache, new ByteBufferAccessor(bytes));
                try {
                    out.write(bytes.array());
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }

            @Override
            public void close(boolean isComplete) {}
        };
        try {
            image.write(writer, new ImageWriterOptions.Builder(image).build());
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        out.writeInt(0);
    }

    /** Passes on what {@link #write} has written. */
    public static void read(InputStream source, Consumer<ApiMessageAndVersion> onRecord) throws IOException {
        DataInputStream in = new DataInputStream(source);
        for (int size = in.readInt(); size != 0; size = in.readInt()) {
            ByteBuffer bytes = ByteBuffer.wrap(in.readNBytes(size));
            onRecord.accept(MetadataRecordSerde.INSTANCE.read(new ByteBufferAccessor(bytes), size));
        }
    }
}
