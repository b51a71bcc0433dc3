package io.highwater.cli.records;

import io.highwater.console.schema.Decoded;
import io.highwater.console.schema.RecordDecoder;
import io.highwater.console.schema.SchemaRegistry;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** Decodes the records that {@code consume} prints, and says which it cannot decode. */
public final class LineDecoder implements AutoCloseable {
    /** It names the first record for each of so many reasons. */
    private static final int MAX_NOTES = 5;

    /** A part is null if it has no schema. */
    record Parts(@Nullable Decoded key, @Nullable Decoded value) {
        static final Parts NONE = new Parts(null, null);

        /** With JSON in place of the parts that are decoded. */
        ConsumerRecord<byte[], byte[]> replaceIn(ConsumerRecord<byte[], byte[]> record) {
            return key == null && value == null
                    ? record
                    : new ConsumerRecord<>(
                            record.topic(),
                            record.partition(),
                            record.offset(),
                            record.timestamp(),
                            record.timestampType(),
                            record.serializedKeySize(),
                            record.serializedValueSize(),
                            key == null || key.json() == null ? record.key() : key.json(),
                            value == null || value.json() == null ? record.value() : value.json(),
                            record.headers(),
                            record.leaderEpoch());
        }

        boolean hasFailure() {
            return (key != null && key.json() == null) || (value != null && value.json() == null);
        }
    }

    private final SchemaRegistry registry;
    private final RecordDecoder decoder;
    private final Shell shell;
    private final Set<String> noted = new HashSet<>();
    private long undecoded;

    private LineDecoder(SchemaRegistry registry, String topic, Shell shell) {
        this.registry = registry;
        this.decoder = new RecordDecoder(registry, topic);
        this.shell = shell;
    }

    /** Null unless the option or the client's settings name a registry. */
    public static @Nullable LineDecoder of(ChosenTopic topic, @Nullable String url, Shell shell) {
        SchemaRegistry registry = topic.registry(url, SchemaRegistry.Use.DECODING);
        return registry == null ? null : new LineDecoder(registry, topic.name(), shell);
    }

    static boolean seemsToHaveSchema(ConsumerRecord<byte[], byte[]> record) {
        return RecordDecoder.seemsToHaveSchema(Utils.wrapNullable(record.value()), headersOf(record.headers()));
    }

    Parts decode(ConsumerRecord<byte[], byte[]> record, boolean withKey) {
        ByteBuffer key = Utils.wrapNullable(record.key());
        ByteBuffer value = Utils.wrapNullable(record.value());
        RecordDecoder.Headers headers = headersOf(record.headers());
        Parts parts = new Parts(
                withKey ? decoder.decode(true, key, value, headers) : null, decoder.decode(false, value, key, headers));
        if (parts.hasFailure()) {
            undecoded++;
            note("key", parts.key, record);
            note("value", parts.value, record);
        }
        return parts;
    }

    /** Empty if all records with a schema were decoded. */
    Optional<String> shortfall() {
        return undecoded == 0
                ? Optional.empty()
                : Optional.of(undecoded + (undecoded == 1 ? " record was" : " records were")
                        + " printed without being decoded");
    }

    private void note(String name, @Nullable Decoded part, ConsumerRecord<?, ?> record) {
        if (part != null && part.failure() != null && noted.size() < MAX_NOTES && noted.add(part.failure())) {
            shell.note("the " + name + " at offset " + record.offset() + " of " + record.topic() + "-"
                    + record.partition() + " cannot be decoded: " + part.failure());
        }
    }

    static RecordDecoder.Headers headersOf(Iterable<Header> headers) {
        if (!headers.iterator().hasNext()) {
            return name -> null;
        }
        Map<String, byte @Nullable []> last = new HashMap<>();
        headers.forEach(header -> last.put(header.key(), header.value()));
        return name -> Utils.wrapNullable(last.get(name));
    }

    @Override
    public void close() {
        registry.close();
        shortfall().ifPresent(shell::note);
    }
}
