package io.highwater.console.schema;

import io.highwater.text.Phrases;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Decodes the keys and values of one topic, and tells those with a schema from plain ones. One thread. */
public final class RecordDecoder {
    /** A reader that does not wait asks for at most so many schemas that are not at hand. */
    static final int MAX_LOOKUPS = 64;

    /** Registries count from 1 or 100,001. A key with a higher id is more likely a hash or a UUID. */
    private static final int MAX_LIKELY_ID = 1 << 24;

    private static final SchemaRegistry.Found TOO_MANY =
            absent("the records name over " + MAX_LOOKUPS + " unknown schemas");
    private static final SchemaRegistry.Found PENDING = absent("the schema registry has not answered yet");

    /** Those of a record. */
    @FunctionalInterface
    public interface Headers {
        /** The value of the last one with this name; null if there is none. */
        @Nullable
        ByteBuffer last(String name);
    }

    private final SchemaRegistry registry;
    private final Lookup keySubject;
    private final Lookup valueSubject;
    private final boolean waits;
    private final long timeMs;
    private final Set<Lookup> asked = new HashSet<>();
    private final Map<Lookup, CompletableFuture<?>> pending = new HashMap<>();
    private long misses;
    private long workBytes;
    private long maxWorkBytes = Long.MAX_VALUE;

    /** Waits for the registry. */
    public RecordDecoder(SchemaRegistry registry, String topic) {
        this(registry, topic, true, 0);
    }

    /** For one step of a search that began so long ago. It never waits, but counts a {@linkplain #misses miss}. */
    public RecordDecoder(SchemaRegistry registry, String topic, long ageMs) {
        this(registry, topic, false, ageMs);
    }

    private RecordDecoder(SchemaRegistry registry, String topic, boolean waits, long ageMs) {
        this.timeMs = registry.timeOfSearch(ageMs);
        this.registry = registry;
        this.keySubject = new Lookup(Lookup.subjectOf(topic, true), null);
        this.valueSubject = new Lookup(Lookup.subjectOf(topic, false), null);
        this.waits = waits;
    }

    /**
     * Null if the part has no schema, and needs none. It moves no buffer's position.
     *
     * @param other the value of a key, or the key of a value
     */
    public @Nullable Decoded decode(
            boolean isKey, @Nullable ByteBuffer part, @Nullable ByteBuffer other, Headers headers) {
        SchemaFrame frame;
        try {
            frame = part == null ? null : SchemaFrame.of(isKey, part, headers);
        } catch (UndecodableException e) {
            return Decoded.failed(e.getMessage());
        }
        if (part == null || frame == null) {
            // A search shows and finds plain text as it is, and need not wait for the registry.
            return part != null && waits && hasSubject(isKey)
                    ? Decoded.failed(
                            "it has no schema id, although the registry has " + (isKey ? keySubject : valueSubject))
                    : null;
        }
        // A long from 16,777,216 on begins like an id, and its last three bytes may even fit the schema.
        boolean isUnlikely = frame.id().number() >= MAX_LIKELY_ID;
        boolean isLong = frame.form() == SchemaFrame.Form.LONG_PREFIX;
        boolean mayBePlain = (isLong
                        || (frame.form() == SchemaFrame.Form.PREFIX
                                && (part.remaining() == Long.BYTES || (isKey && isUnlikely))))
                && !hasSubject(isKey);
        if (mayBePlain
                && !isLong
                && (isUnlikely || (other != null && frame.id().equals(SchemaFrame.number(other.slice()))))) {
            return null;
        } else if (mayBePlain && (isLong || hasSubject(!isKey))) {
            UndecodableException ofOwn = find(isKey ? keySubject : valueSubject).failure();
            return ofOwn instanceof UndecodableException.NoAnswer ? Decoded.failed(ofOwn.getMessage()) : null;
        }
        try {
            return decoded(isKey, frame);
        } catch (UndecodableException e) {
            return mayBePlain && !(e instanceof UndecodableException.NoAnswer) ? null : Decoded.failed(e.getMessage());
        }
    }

    /** Whether a registry is likely to decode this value, which is not a long. */
    public static boolean seemsToHaveSchema(@Nullable ByteBuffer value, Headers headers) {
        try {
            SchemaFrame frame = value == null ? null : SchemaFrame.of(false, value, headers);
            return value != null
                    && frame != null
                    && frame.id().number() < MAX_LIKELY_ID
                    && frame.form() != SchemaFrame.Form.LONG_PREFIX
                    && (frame.form() != SchemaFrame.Form.PREFIX || value.remaining() != Long.BYTES);
        } catch (UndecodableException e) {
            return false;
        }
    }

    /** Of a key or value that can be decoded. */
    public int maxPartBytes() {
        return registry.maxBytes;
    }

    /** Parts fail once {@link #workBytes} has grown by so much. */
    public void beginBatch(long maxBytes) {
        maxWorkBytes = workBytes + maxBytes;
    }

    /** How often a result was not valid, because a lookup was still running. */
    public long misses() {
        return misses;
    }

    /** Completes when those lookups have ended. */
    public CompletableFuture<Void> lookups() {
        return CompletableFuture.allOf(pending.values().toArray(CompletableFuture<?>[]::new));
    }

    /** A measure of the work so far: about the bytes of JSON, also of parts that have failed. */
    public long workBytes() {
        return workBytes;
    }

    private Decoded decoded(boolean isKey, SchemaFrame frame) throws UndecodableException {
        SchemaRegistry.Found found = find(new Lookup((isKey ? keySubject : valueSubject).subject(), frame.id()));
        ByteBuffer payload = frame.payload();
        if (found.failure() != null) {
            throw found.failure();
        } else if (payload.limit() > registry.maxBytes) {
            throw new UndecodableException("it has over " + Phrases.size(registry.maxBytes));
        } else if (workBytes > maxWorkBytes) {
            throw new UndecodableException("its batch is too large as JSON");
        }
        JsonOutput out = new JsonOutput(payload.remaining(), registry.maxBytes);
        try {
            SchemaLoader.Loaded schema = Objects.requireNonNull(found.schema());
            return new Decoded(out.write(schema.format(), frame), schema.id().text(), null);
        } catch (UndecodableException e) {
            throw new UndecodableException("by " + frame.id() + ", " + e.getMessage());
        } finally {
            workBytes += out.workBytes();
        }
    }

    private boolean hasSubject(boolean ofKeys) {
        return find(ofKeys ? keySubject : valueSubject).failure() == null;
    }

    private SchemaRegistry.Found find(Lookup key) {
        if (waits) {
            return registry.lookUp(key).join();
        }
        CompletableFuture<SchemaRegistry.Found> known = registry.known(key, timeMs);
        if (known != null && known.isDone() && known.join().failure() == null) {
            return known.join();
        } else if (key.id() != null && asked.size() >= MAX_LOOKUPS && !asked.contains(key)) {
            return TOO_MANY;
        }
        asked.add(key);
        CompletableFuture<SchemaRegistry.Found> lookup = known == null ? registry.lookUp(key) : known;
        if (lookup.isDone()) {
            return lookup.join();
        }
        misses++;
        pending.computeIfAbsent(key, same -> lookup.thenRun(() -> {})); // which does not keep the schema in memory
        return PENDING;
    }

    private static SchemaRegistry.Found absent(String reason) {
        return new SchemaRegistry.Found(null, new UndecodableException.NoAnswer(reason), 0);
    }
}
