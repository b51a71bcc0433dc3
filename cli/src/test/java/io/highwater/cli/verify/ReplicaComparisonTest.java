package io.highwater.cli.verify;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A log is a word for each offset: {@code k=v}, a tombstone {@code k=}, an aborted {@code k=!}, or a gap {@code -}. */
class ReplicaComparisonTest {
    private static final int MAX_KEYS = 2;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        false | a=1 b=1 c=1 | a=1 b=1     |
        false | a=1 b=1 c=1 | a=1 b=2 c=1 | at offset 1, broker 2 has another record than broker 1
        false | a=1 - - c=1 | a=1 b=1 b=2 c=1 | at offset 1, broker 1 lacks the record of broker 2; 1 more up to offset 2
        true  | a=1 a=2 b=1 | - a=2 b=1   |
        true  | a=1 a= b=1  | - - b=1     |
        true  | a=1 a=! b=1 | a=1 - b=1   |
        true  | a=1 b=1     | - b=1 a=2   |
        true  | a=1 a= b=1  | a=1 - b=1   | at offset 0, the key ends with no value on broker 1, offset 0 on broker 2
        true  | a=1 a=2 b=1 | a=1 - b=1   | at offset 1, the key ends with offset 1 on broker 1, offset 0 on broker 2
        """)
    void onlyWhatReadersWouldNoticeIsFound(boolean compacted, String one, String other, @Nullable String expected) {
        assertThat(compare(compacted, new Replica(1, 0, one), new Replica(2, 0, other)))
                .isEqualTo(Stream.ofNullable(expected).toList());
    }

    @Test
    void eachKeyIsComparedOnceWhenTheyNeedSeveralPasses() {
        assertThat(compare(
                        true, new Replica(1, 0, "a=1 b=1 c=1 d=1 e=1 a=2 f=1"), new Replica(2, 0, "- - - - - - f=1")))
                .singleElement()
                .asString()
                .endsWith("4 more up to offset 5");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void replicasMayStartAtDifferentOffsets(boolean compacted) {
        assertThat(compare(compacted, new Replica(1, 0, "a=1 b=1 c=1"), new Replica(2, 2, "- - c=1")))
                .isEmpty();
    }

    @Test
    void aTombstoneMayExpireDuringTheComparison() {
        Replica compacting = new Replica(2, 0, "a=1 a= b=1");
        compacting.afterFirstFetch = "- - b=1";

        assertThat(compare(true, new Replica(1, 0, "a=1 a= b=1"), compacting)).isEmpty();
    }

    private static List<String> compare(boolean compacted, ReplicaSource... replicas) {
        return new ReplicaComparison(List.of(replicas), compacted, MAX_KEYS)
                .run(new TopicPartition("orders", 0)).stream()
                        .map(VerifyFinding::text)
                        .toList();
    }

    /** Sends one record for each fetch. */
    private static final class Replica implements ReplicaSource {
        private final int id;
        private final long start;
        private String log;
        private String afterFirstFetch;

        Replica(int id, long start, String log) {
            this.id = id;
            this.start = start;
            this.log = log;
            this.afterFirstFetch = log;
        }

        @Override
        public int brokerId() {
            return id;
        }

        @Override
        public long logStartOffset() {
            return start;
        }

        @Override
        public FetchResponseData.PartitionData fetch(long offset, IsolationLevel isolation) {
            String[] words = log.split(" ", -1);
            log = afterFirstFetch;
            var data = new FetchResponseData.PartitionData();
            if (offset < start) {
                return data.setErrorCode(Errors.OFFSET_OUT_OF_RANGE.code());
            }
            IntStream.range((int) offset, words.length)
                    .filter(at -> !words[at].equals("-"))
                    .findFirst()
                    .ifPresent(at -> add(data, at, words[at]));
            return data.setHighWatermark(words.length).setLastStableOffset(words.length);
        }

        private static void add(FetchResponseData.PartitionData data, long offset, String word) {
            SimpleRecord record =
                    new SimpleRecord(0, Utils.utf8(word.substring(0, 1)), word.endsWith("=") ? null : Utils.utf8(word));
            data.setRecords(
                    MemoryRecords.withTransactionalRecords(offset, Compression.NONE, 7, (short) 0, 0, 0, record));
            if (word.endsWith("!")) {
                data.setAbortedTransactions(List.of(new FetchResponseData.AbortedTransaction()
                        .setProducerId(7)
                        .setFirstOffset(offset)));
            }
        }
    }
}
