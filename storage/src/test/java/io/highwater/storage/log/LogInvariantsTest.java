package io.highwater.storage.log;

import static io.highwater.storage.log.LogFixture.NOW;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.storage.producer.ProducerBatch;
import io.highwater.storage.segment.Segment;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Each assertion fires after the mistake that it guards against. The log has segments at 0, 2 and 4, and ends at 6. */
class LogInvariantsTest {
    @TempDir
    Path directory;

    private record Mistake(String message, ThrowingConsumer<PartitionLog> make) {
        @Override
        public String toString() {
            return message;
        }
    }

    static Stream<Mistake> mistakes() {
        return Stream.of(
                new Mistake("the active segment does not end the log", log -> log.writer.publish(7)),
                new Mistake("beyond the local start: 1 > 0", log -> log.state.start = new LogState.Start(1, 0)),
                new Mistake("beyond the log end: 7 > 6", log -> log.state.start = new LogState.Start(0, 7)),
                new Mistake("the recovery point", log -> log.state.flushed(7, log.state.truncationVersion(), NOW)),
                new Mistake("the start of a leader epoch", log -> log.state.epochs.assign(1, 7)),
                new Mistake("the producers lack", log -> log.state.producers.advanceEndOffset(5)),
                new Mistake("the start of a transaction", log -> log.state.producers.appended(transactionAt(6))),
                new Mistake("no segment has", log -> log.state.segments.removeAll(List.of(log.state.segments.first()))),
                new Mistake("out of order", log -> {
                    List<Segment> all = log.state.segments.all();
                    log.state.segments.replace(List.of(all.get(1)), List.of(all.get(2)));
                }),
                new Mistake(
                        "too large for the indexes",
                        log -> log.state
                                .segments
                                .active()
                                .append(LogFixture.placed(1L << 32, 0, "far").buffer())),
                new Mistake("do not end where the batches do", log -> {
                    var batch = LogFixture.placed(6, 0, "cut").buffer();
                    log.state.segments.active().append(batch.limit(batch.limit() - 1));
                }));
    }

    @ParameterizedTest
    @MethodSource("mistakes")
    void anAssertionFires(Mistake mistake) throws IOException {
        LogFixture fixture = new LogFixture(directory);
        PartitionLog log = fixture.openClean();
        for (int segment = 0; segment < 3; segment++) {
            Rolls.roll(log, NOW);
            fixture.append(log, 0, "a", "b");
        }
        log.retain(NOW, 0);

        assertThatThrownBy(() -> {
                    mistake.make.accept(log);
                    log.retain(NOW, 0);
                })
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining(mistake.message);
        log.abandon();
    }

    private static ProducerBatch transactionAt(long offset) {
        return ProducerBatch.of(MemoryRecords.withTransactionalRecords(
                        offset, Compression.NONE, 7, (short) 0, 0, 0, LogFixture.simple(NOW, "open"))
                .firstBatch());
    }
}
