package io.highwater.storage.codec;

/**
 * This JVM cannot run a codec. That says nothing about the records, their sender or the disk. So this is no
 * {@code KafkaException}, which readers of batches take for bad bytes.
 */
public final class CodecUnavailableException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    CodecUnavailableException(String message) {
        super(message);
    }
}
