package io.highwater.storage.damage;

import org.apache.kafka.common.errors.KafkaStorageException;

/** A read is refused, because it has met damage. The log goes on working, and clients try again. */
public final class DamagedReadException extends KafkaStorageException {
    private static final long serialVersionUID = 1L;

    /** With what is wrong, and where. */
    public DamagedReadException(String message) {
        super(message);
    }
}
