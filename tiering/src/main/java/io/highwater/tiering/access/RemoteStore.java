package io.highwater.tiering.access;

import io.highwater.scheduling.Clock;
import io.highwater.scheduling.GuardedCall;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.server.log.remote.storage.LogSegmentData;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata.CustomMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteResourceNotFoundException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager.IndexType;

/**
 * A {@link RemoteStorageManager}, whose calls are counted. Whatever it throws becomes an {@link IOException}. Each call
 * waits for the store. Any thread.
 */
public final class RemoteStore implements Closeable {
    /** Kafka's own limit for an index is 10 MiB; a snapshot of a million producers has 46 MB. */
    private static final int MAX_INDEX_BYTES = 128 << 20;

    private final RemoteStorageManager manager;
    private final Clock clock;
    private final Counters total = new Counters();
    private final Map<String, Counters> byTopic = new ConcurrentHashMap<>();

    private final Set<Call> calling = ConcurrentHashMap.newKeySet();

    private boolean closed;

    /** A call that has not returned yet. */
    public record Call(Activity activity, RemoteLogSegmentMetadata segment, long recordBytes, GuardedCall<?> guard) {}

    /** Becomes the owner of the manager. */
    public RemoteStore(RemoteStorageManager manager, Clock clock) {
        this.manager = manager;
        this.clock = clock;
    }

    /** Returns what the store wants to have in the segment's metadata. */
    public Optional<CustomMetadata> copy(RemoteLogSegmentMetadata segment, LogSegmentData files) throws IOException {
        return call(
                Activity.COPY,
                segment,
                segment.segmentSizeInBytes(),
                () -> Objects.requireNonNull(manager.copyLogSegmentData(segment, files)));
    }

    /** See {@link ReadsIntoBuffers#read}. */
    public void read(RemoteLogSegmentMetadata segment, int position, ByteBuffer into) throws IOException {
        call(Activity.FETCH, segment, into.limit(), () -> {
            if (manager instanceof ReadsIntoBuffers builtIn) {
                builtIn.read(segment, position, into);
            } else {
                readStream(segment, position, into);
            }
            return true;
        });
    }

    /** A whole index. */
    public ByteBuffer index(Activity activity, RemoteLogSegmentMetadata segment, IndexType type) throws IOException {
        return call(activity, segment, 0, () -> {
            try (InputStream in = manager.fetchIndex(segment, type)) {
                byte[] bytes = in.readNBytes(MAX_INDEX_BYTES + 1);
                if (bytes.length > MAX_INDEX_BYTES) {
                    throw new IOException("its index " + type + " has more than " + MAX_INDEX_BYTES + " bytes");
                }
                return ByteBuffer.wrap(bytes);
            }
        });
    }

    /** Succeeds also if there is nothing to delete. */
    public void delete(RemoteLogSegmentMetadata segment) throws IOException {
        call(Activity.DELETE, segment, 0, () -> {
            try {
                manager.deleteLogSegmentData(segment);
                return true;
            } catch (RemoteResourceNotFoundException e) {
                return false;
            }
        });
    }

    /** See {@link OwnStore#has}. A plug-in is not asked. */
    public boolean lacks(RemoteLogSegmentMetadata segment) throws IOException {
        return manager instanceof OwnStore own && !watched(Activity.COPY, segment, 0, () -> own.has(segment));
    }

    /** See {@link OwnStore#purge}. A plug-in cannot do that. */
    public int purge(TopicIdPartition partition) throws IOException {
        return manager instanceof OwnStore own ? own.purge(partition) : 0;
    }

    /** See {@link OwnStore#endsHungCalls}. */
    public boolean endsHungCalls() {
        return manager instanceof OwnStore own && own.endsHungCalls();
    }

    /** Counts a failed read, although the call for its bytes has succeeded. */
    public void countDamagedRead(String topic) {
        count(topic, Activity.FETCH, true, 0);
    }

    /** The counts of all topics together, deleted ones too. */
    public Counters total() {
        return total;
    }

    /** The counts of the topics of the last {@link #countTopics}. */
    public Map<String, Counters> byTopic() {
        return Collections.unmodifiableMap(byTopic);
    }

    /** Sets the topics that have counts of their own. */
    public void countTopics(Set<String> topics) {
        byTopic.keySet().retainAll(topics);
        topics.forEach(topic -> byTopic.computeIfAbsent(topic, name -> new Counters()));
    }

    /** The calls that are under way; each is the same object for as long as it lasts. */
    public List<Call> running() {
        return List.copyOf(calling);
    }

    /** Gives up the calls that are under way, and refuses later ones. Does not wait. */
    public synchronized void endCalls() {
        closed = true;
        calling.forEach(call -> call.guard.giveUp());
    }

    @Override
    public void close() throws IOException {
        endCalls();
        manager.close();
    }

    /** The name of a segment in messages. */
    public static String nameOf(RemoteLogSegmentMetadata segment) {
        return "segment " + segment.startOffset() + "-"
                + segment.remoteLogSegmentId().id();
    }

    private void readStream(RemoteLogSegmentMetadata segment, int position, ByteBuffer into)
            throws IOException, RemoteStorageException {
        try (InputStream in = manager.fetchLogSegment(segment, position, position + into.limit() - 1);
                BufferFiller filler = new BufferFiller(into)) {
            int filled = filler.fillFrom(in);
            if (filled < into.limit()) {
                throw new EOFException(
                        "it ends at byte " + (position + filled) + " of " + segment.segmentSizeInBytes());
            }
        }
    }

    private <T> T call(Activity activity, RemoteLogSegmentMetadata segment, long recordBytes, Callable<T> work)
            throws IOException {
        boolean failed = true;
        try {
            T result = watched(activity, segment, recordBytes, work);
            failed = false;
            return result;
        } finally {
            count(segment.topicIdPartition().topic(), activity, failed, recordBytes);
        }
    }

    private <T> T watched(Activity activity, RemoteLogSegmentMetadata segment, long recordBytes, Callable<T> work)
            throws IOException {
        GuardedCall<T> guard = new GuardedCall<>(clock, work);
        Call call = new Call(activity, segment, recordBytes, guard);
        enter(call);
        try {
            return guard.runHere();
        } catch (Throwable e) { // a plug-in may lack a class, or overflow the stack
            throw new IOException(nameOf(segment) + ": " + causes(e), e);
        } finally {
            calling.remove(call);
        }
    }

    private void count(String topic, Activity activity, boolean failed, long recordBytes) {
        total.add(activity, failed, recordBytes);
        Counters ofTopic = byTopic.get(topic);
        if (ofTopic != null) {
            ofTopic.add(activity, failed, recordBytes);
        }
    }

    private synchronized void enter(Call call) throws IOException {
        if (closed) {
            throw new IOException("this broker is shutting down");
        }
        calling.add(call);
    }

    /** Plug-ins often hide the reason in a cause. */
    private static String causes(Throwable thrown) {
        StringBuilder text = new StringBuilder(Objects.requireNonNullElse(thrown.getMessage(), thrown.toString()));
        Throwable cause = thrown.getCause();
        for (int depth = 0; cause != null && depth < 5; depth++, cause = cause.getCause()) {
            if (cause.getMessage() != null && text.indexOf(cause.getMessage()) < 0) {
                text.append(": ").append(cause);
            }
        }
        return text.toString();
    }
}
