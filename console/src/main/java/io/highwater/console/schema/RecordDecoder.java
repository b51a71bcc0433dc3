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
    public static final String KEY_HEADER = "__key_schema_id";
    public static final String VALUE_HEADER = "__value_schema_id";

    /** A reader that does not wait asks for at most so many schemas that are not at hand. */
    static final int MAX_LOOKUPS = 64;

    /** Registries count from 1 or 100,001. A key with a higher id is more likely a hash or a UUID. */
    private static final int MAX_LIKELY_ID = 1 << 24;

    private static final SchemaRegistry.Found TOO_MANY =
            absent("the records name over " + MAX_LOOKUPS + " unknown schemas");
    private static final SchemaRegistry.Found PENDING = absent("the schema registry has not answered yet");

    private final SchemaRegistry registry;
    private final String keySubject;
    private final String valueSubject;
    private final boolean waits;
    private final long timeMs;
    private final Set<Object> asked = new HashSet<>();
    private final Map<Object, CompletableFuture<?>> pending = new HashMap<>();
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
        this.keySubject = topic + "-key";
        this.valueSubject = topic + "-value";
        this.waits = waits;
    }

    /**
     * Null if the part has no schema. It moves no buffer's position.
     *
     * @param other the value of a key, or the key of a value
     * @param header the value of the last {@link #KEY_HEADER} or {@link #VALUE_HEADER}
     */
    public @Nullable Decoded decode(
            boolean isKey, @Nullable ByteBuffer part, @Nullable ByteBuffer other, @Nullable ByteBuffer header) {
        if (part == null) {
            return null;
        }
        ByteBuffer payload = part.slice();
        ByteBuffer frame = header == null ? payload : header.slice();
        SchemaId id = SchemaId.read(frame, header != null);
        if (id == null) {
            return header == null ? null : new Decoded(null, (isKey ? KEY_HEADER : VALUE_HEADER) + " has no schema id");
        }
        // A long from 16,777,216 on begins like an id, and its last three bytes may even fit the schema.
        boolean isUnlikely = id.number() >= MAX_LIKELY_ID;
        boolean mayBePlain =
                header == null && (part.remaining() == Long.BYTES || (isKey && isUnlikely)) && !hasSubject(isKey);
        if (mayBePlain && (isUnlikely || (other != null && id.equals(SchemaId.read(other.slice(), false))))) {
            return null;
        } else if (mayBePlain && hasSubject(!isKey)) {
            UndecodableException ofOwn = find(isKey ? keySubject : valueSubject).failure();
            return ofOwn instanceof UndecodableException.NoAnswer ? new Decoded(null, ofOwn.getMessage()) : null;
        }
        try {
            return new Decoded(json(id, frame, payload), null);
        } catch (UndecodableException e) {
            return mayBePlain && !(e instanceof UndecodableException.NoAnswer)
                    ? null
                    : new Decoded(null, e.getMessage());
        }
    }

    /** Whether a registry is likely to decode this value, which is not a long. */
    public static boolean seemsToHaveSchema(@Nullable ByteBuffer value, @Nullable ByteBuffer header) {
        SchemaId id = value == null ? null : SchemaId.read((header == null ? value : header).slice(), header != null);
        return value != null
                && id != null
                && id.number() < MAX_LIKELY_ID
                && (header != null || value.remaining() != Long.BYTES);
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

    private byte[] json(SchemaId id, ByteBuffer frame, ByteBuffer payload) throws UndecodableException {
        SchemaRegistry.Found found = find(id);
        if (found.failure() != null) {
            throw found.failure();
        } else if (payload.limit() > registry.maxBytes) {
            throw new UndecodableException("it has over " + Phrases.size(registry.maxBytes));
        } else if (workBytes > maxWorkBytes) {
            throw new UndecodableException("its batch is too large as JSON");
        }
        JsonOutput out = new JsonOutput(payload.remaining(), registry.maxBytes);
        try {
            return out.write(Objects.requireNonNull(found.format()), frame, payload);
        } catch (UndecodableException e) {
            throw new UndecodableException("by " + id + ", " + e.getMessage());
        } finally {
            workBytes += out.workBytes();
        }
    }

    private boolean hasSubject(boolean ofKeys) {
        return find(ofKeys ? keySubject : valueSubject).failure() == null;
    }

    private SchemaRegistry.Found find(Object key) {
        if (waits) {
            return registry.lookUp(key).join();
        }
        CompletableFuture<SchemaRegistry.Found> known = registry.known(key, timeMs);
        if (known != null && known.isDone() && known.join().failure() == null) {
            return known.join();
        } else if (key instanceof SchemaId && asked.size() >= MAX_LOOKUPS && !asked.contains(key)) {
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
        return new SchemaRegistry.Found(null, new UndecodableException.NoAnswer(reason), 0, 0);
    }
}
