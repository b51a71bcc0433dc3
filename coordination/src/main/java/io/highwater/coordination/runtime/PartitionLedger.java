package io.highwater.coordination.runtime;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;

/** The accounts of one partition of a state topic, in one term. Changes are guarded by this; queries take no lock. */
final class PartitionLedger {
    private final RecordWeight.Scale scale;
    private final Map<Long, StateAccount> accounts = new ConcurrentHashMap<>();

    /** The records of open transactions, by producer id. */
    private final Map<Long, Map<StateKey, RecordWeight>> pending = new HashMap<>();

    private volatile long bytes;
    private volatile boolean isLoaded;

    PartitionLedger(RecordWeight.Scale scale) {
        this.scale = scale;
    }

    /** A record was loaded or written. */
    synchronized void onRecord(RecordBatch batch, Record record) {
        ByteBuffer keyBytes = record.key();
        if (batch.isControlBatch()) {
            bytes += end(batch.producerId(), ControlRecordType.parse(keyBytes) == ControlRecordType.COMMIT);
            return;
        }
        StateKey key = StateKey.of(scale.countedAs(keyBytes));
        RecordWeight weight = record.hasValue() ? scale.weigh(keyBytes, record.value()) : RecordWeight.NONE;
        if (batch.isTransactional()) {
            RecordWeight former = pending.computeIfAbsent(batch.producerId(), none -> new HashMap<>())
                    .put(key, weight);
            bytes += weight.bytes() - (former == null ? 0 : former.bytes());
        } else {
            bytes += put(key, weight) - (record.hasValue() ? 0 : dropPending(key));
        }
    }

    void onLoaded() {
        isLoaded = true;
    }

    boolean isLoaded() {
        return isLoaded;
    }

    long bytes() {
        return bytes;
    }

    /** An empty one if the id has no records. */
    StateAccount account(String id) {
        StateAccount known = accounts.get(StateKey.hash(id));
        return known == null ? new StateAccount() : known;
    }

    private long put(StateKey key, RecordWeight weight) {
        StateAccount account = accounts.get(key.owner());
        if (account == null) {
            if (weight.bytes() == 0) {
                return 0;
            }
            account = new StateAccount();
            accounts.put(key.owner(), account);
        }
        long change = account.put(key.rest(), weight);
        if (account.bytes() == 0) {
            accounts.remove(key.owner());
        }
        return change;
    }

    private long end(long producerId, boolean isCommitted) {
        Map<StateKey, RecordWeight> records = pending.remove(producerId);
        long change = 0;
        if (records != null) {
            for (Map.Entry<StateKey, RecordWeight> each : records.entrySet()) {
                change += (isCommitted ? put(each.getKey(), each.getValue()) : 0)
                        - each.getValue().bytes();
            }
        }
        return change;
    }

    /** A tombstone also deletes what open transactions have written for its key. */
    private long dropPending(StateKey key) {
        long dropped = 0;
        for (Map<StateKey, RecordWeight> records : pending.values()) {
            RecordWeight weight = records.remove(key);
            dropped += weight == null ? 0 : weight.bytes();
        }
        return dropped;
    }
}
