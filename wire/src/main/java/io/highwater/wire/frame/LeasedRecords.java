package io.highwater.wire.frame;

import io.netty.buffer.ByteBuf;
import io.netty.util.ReferenceCounted;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.RecordsSend;
import org.jspecify.annotations.Nullable;

/**
 * Records of a fetch response that are still where they are stored: in mapped memory, or in a region of a file. The
 * owner must call {@link #release()} once. {@link ResponseEncoder} becomes the owner of what it encodes, and releases
 * it when the bytes have been written or dropped. Any thread may release; a second release does nothing.
 */
public final class LeasedRecords implements BaseRecords {
    private final @Nullable ByteBuffer view;
    private final @Nullable FileChannel file;
    private final long filePosition;
    private final int sizeBytes;
    private final Runnable release;
    private final AtomicBoolean released = new AtomicBoolean();
    private BooleanSupplier isTruncated = () -> false;

    private BooleanSupplier isOverdue = () -> false;
    private BooleanSupplier holdsUpOthers = () -> false;
    private @Nullable Pages pages;

    /** The memory behind a view of a mapped file, which the system may take away while a response waits. */
    public interface Pages {
        /** Whether so many bytes from an index of the records on can be read without waiting for a disk. */
        boolean areInMemory(int index, int length);

        /** Brings them back, on another thread. */
        CompletionStage<?> load(int index, int length);
    }

    private LeasedRecords(
            @Nullable ByteBuffer view, @Nullable FileChannel file, long filePosition, int sizeBytes, Runnable release) {
        this.view = view;
        this.file = file;
        this.filePosition = filePosition;
        this.sizeBytes = sizeBytes;
        this.release = release;
    }

    /**
     * Records in memory, from position to limit of the view. The view must stay readable until {@code release} runs.
     *
     * @param release runs exactly once, on any thread
     */
    public static LeasedRecords mapped(ByteBuffer view, Runnable release) {
        return new LeasedRecords(view, null, 0, view.remaining(), release);
    }

    /**
     * Records in a file, to be sent by the kernel. The file must stay open, and at least this long, until
     * {@code release} runs.
     *
     * @param position of the first byte, inclusive
     * @param release runs exactly once, on any thread
     */
    public static LeasedRecords file(FileChannel file, long position, int sizeBytes, Runnable release) {
        return new LeasedRecords(null, file, position, sizeBytes, release);
    }

    /**
     * Once the condition holds, sending them fails, which ends the connection as in Kafka. A client that checks no
     * checksums, as librdkafka by default, would take what is left for a record. Call it before they are shared.
     */
    public LeasedRecords unlessTruncated(BooleanSupplier condition) {
        isTruncated = condition;
        return this;
    }

    /** Once the condition holds, no client may keep them waiting; see {@link UnsentRecords}. Call it before they are shared. */
    public LeasedRecords overdueWhen(BooleanSupplier condition) {
        isOverdue = condition;
        return this;
    }

    boolean isOverdue() {
        return isTruncated.getAsBoolean() || isOverdue.getAsBoolean();
    }

    /** While the condition holds, only a client that reads may keep them. Call it before they are shared. */
    public LeasedRecords wantedBackWhen(BooleanSupplier condition) {
        holdsUpOthers = condition;
        return this;
    }

    boolean isWantedBack() {
        return holdsUpOthers.getAsBoolean();
    }

    boolean isReleased() {
        return released.get();
    }

    /** They are in a mapped file; see {@link #reload}. Call it before they are shared. */
    public LeasedRecords evictable(Pages ofView) {
        pages = ofView;
        return this;
    }

    /**
     * For code that is about to read the next bytes of a part of a response. If these have left the memory, it begins to
     * load all that is unread of the part, which keeps its lease meanwhile.
     *
     * @return null if the bytes can be read now
     */
    public static @Nullable CompletionStage<?> reload(ByteBuf part, int nextBytes) {
        Pages mapped = part instanceof LeasedByteBuf leased ? leased.lease().pages : null;
        if (mapped == null || mapped.areInMemory(part.readerIndex(), nextBytes)) {
            return null;
        }
        int index = part.readerIndex();
        part.retain();
        return mapped.load(index, part.writerIndex() - index).whenComplete((loaded, failure) -> part.release());
    }

    /** @throws UncheckedIOException see {@link #unlessTruncated} */
    void requireWhole() {
        if (isTruncated.getAsBoolean()) {
            throw new UncheckedIOException(
                    new IOException("the records of a response were truncated while it was sent"));
        }
    }

    /** Returns the lease. */
    public void release() {
        if (released.compareAndSet(false, true)) {
            release.run();
        }
    }

    /** Returns every lease in a response that will not be encoded. */
    public static void releaseAll(@Nullable ApiMessage response) {
        if (response instanceof FetchResponseData fetch) {
            for (FetchResponseData.FetchableTopicResponse topic : fetch.responses()) {
                for (FetchResponseData.PartitionData partition : topic.partitions()) {
                    if (partition.records() instanceof LeasedRecords leased) {
                        leased.release();
                    }
                }
            }
        } else if (response instanceof ShareFetchResponseData fetch) {
            for (ShareFetchResponseData.ShareFetchableTopicResponse topic : fetch.responses()) {
                for (ShareFetchResponseData.PartitionData partition : topic.partitions()) {
                    if (partition.records() instanceof LeasedRecords leased) {
                        leased.release();
                    }
                }
            }
        }
    }

    /** Whether the records are a region of a file rather than memory. */
    public boolean isFile() {
        return file != null;
    }

    /**
     * A private view of records in memory, valid until the release.
     *
     * @throws IllegalStateException if the records are a region of a file
     */
    public ByteBuffer view() {
        if (view == null) {
            throw new IllegalStateException("records in a file have no view");
        }
        return view.duplicate();
    }

    @Override
    public int sizeInBytes() {
        return sizeBytes;
    }

    /** Unsupported: {@link ResponseEncoder} writes these records. */
    @Override
    public RecordsSend<? extends BaseRecords> toSend() {
        throw new UnsupportedOperationException("leased records are written by the response encoder");
    }

    /**
     * What to write to the channel: a {@link ByteBuf} or a file region, which releases the lease when it is released.
     */
    ReferenceCounted toPart() {
        if (file != null) {
            return new LeasedFileRegion(file, filePosition, sizeBytes, this);
        }
        return LeasedByteBuf.of(view(), this);
    }
}
