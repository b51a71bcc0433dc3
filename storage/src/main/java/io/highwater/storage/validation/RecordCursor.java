package io.highwater.storage.validation;

import java.io.IOException;
import java.io.OutputStream;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;

/**
 * Goes through the records of one batch without creating objects: the fields below are those of the current record.
 * Hot.
 *
 * <p>For each record call {@link #begin} and then either {@link #finish} or {@link #copyRest}.
 */
final class RecordCursor {
    private final RecordInput bytes;
    private long recordEnd;

    /** Bytes after the record's own length field. */
    int bodyBytes;

    int attributes;
    long timestampDelta;
    int offsetDelta;

    /** Known after {@link #finish}. */
    boolean hasKey;

    int headers;

    RecordCursor(RecordInput bytes) {
        this.bytes = bytes;
    }

    /** Reads the next record up to its offset. Its declared length is checked before anything else is read. */
    void begin(int maxBodyBytes) throws IOException {
        bodyBytes = bytes.varint();
        if (bodyBytes < 0) {
            throw new InvalidRecordException("a record has the negative length " + bodyBytes);
        }
        if (bodyBytes > maxBodyBytes) {
            throw new InvalidRecordException(
                    "a record of " + bodyBytes + " bytes is larger than the " + maxBodyBytes + " allowed");
        }
        recordEnd = bytes.consumed() + bodyBytes;
        attributes = bytes.next();
        timestampDelta = bytes.varlong();
        offsetDelta = bytes.varint();
    }

    /** Reads the rest of the record and checks that its parts fill exactly its declared length. */
    void finish() throws IOException {
        int keyBytes = bytes.varint();
        hasKey = keyBytes >= 0;
        skipField(keyBytes);
        skipField(bytes.varint());
        headers = bytes.varint();
        if (headers < 0 || (headers > 0 && headers > recordEnd - bytes.consumed())) {
            throw new InvalidRecordException("a record declares " + headers + " headers");
        }
        for (int i = 0; i < headers; i++) {
            int headerKeyBytes = bytes.varint();
            if (headerKeyBytes < 0) {
                throw new InvalidRecordException("a record has a header without a key");
            }
            skipField(headerKeyBytes);
            skipField(bytes.varint());
        }
        if (bytes.consumed() != recordEnd) {
            throw new InvalidRecordException("the parts of a record do not add up to its length of " + bodyBytes);
        }
    }

    /** Copies the rest of the record, from behind its offset. */
    void copyRest(OutputStream target) throws IOException {
        bytes.copyTo(target, (int) (recordEnd - bytes.consumed()));
    }

    /** Bytes of the batch's header and of all records so far, after decompression. */
    long inflatedBytes() {
        return DefaultRecordBatch.RECORD_BATCH_OVERHEAD + bytes.consumed();
    }

    void expectEnd() throws IOException {
        if (!bytes.atEnd()) {
            throw new InvalidRecordException("bytes remain after the last record of the batch");
        }
    }

    private void skipField(int size) throws IOException {
        if (size > recordEnd - bytes.consumed()) {
            throw new InvalidRecordException("a part of a record is longer than the record");
        }
        if (size > 0) {
            bytes.skip(size);
        }
    }
}
