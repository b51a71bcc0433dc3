package io.highwater.coordination.runtime;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The key of a coordinator's record as two hashes, so that counting keeps no copy of a client's text. All of Kafka's keys
 * begin with their type and the id of a group or transaction, which is the owner.
 *
 * @param rest of the type and all that follows the owner
 */
record StateKey(long owner, long rest) {
    private static final int OWNER_AT = 2 * Short.BYTES;
    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    /** Random, so that no client can choose keys that are counted as one. */
    private static final long SEED = ThreadLocalRandom.current().nextLong();

    /** Does not consume the buffer. A key of another form has the empty owner. */
    static StateKey of(ByteBuffer key) {
        int start = key.position();
        int ownerBytes = key.remaining() < OWNER_AT ? -1 : key.getShort(start + Short.BYTES);
        if (ownerBytes < 0 || ownerBytes > key.remaining() - OWNER_AT) {
            return new StateKey(SEED, hash(SEED, key, start, key.limit()));
        }
        int ownerEnd = start + OWNER_AT + ownerBytes;
        long type = hash(SEED, key, start, start + Short.BYTES);
        return new StateKey(hash(SEED, key, start + OWNER_AT, ownerEnd), hash(type, key, ownerEnd, key.limit()));
    }

    /** For an owner's id, the same as {@link #owner}. */
    static long hash(String text) {
        ByteBuffer bytes = ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
        return hash(SEED, bytes, 0, bytes.limit());
    }

    private static long hash(long seed, ByteBuffer bytes, int from, int to) {
        long hash = mix(seed, to - from);
        int at = from;
        for (; at <= to - Long.BYTES; at += Long.BYTES) {
            hash = mix(hash, bytes.getLong(at));
        }
        long rest = 0;
        for (; at < to; at++) {
            rest = (rest << Byte.SIZE) | (bytes.get(at) & 0xff);
        }
        return mix(hash, rest);
    }

    /** After a single round, the next value could cancel a change of this one, whatever the seed. */
    private static long mix(long hash, long value) {
        return stir(stir(hash ^ value));
    }

    private static long stir(long hash) {
        long product = hash * MULTIPLIER;
        return product ^ (product >>> Integer.SIZE);
    }
}
