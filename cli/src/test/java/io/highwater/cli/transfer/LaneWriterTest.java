package io.highwater.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.cli.transfer.SimulatedLeader.Fate;
import io.highwater.storage.log.MoveState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class LaneWriterTest {
    private static final long PRODUCER = 1L << 62;
    private static final long OTHER = 7;
    private static final int RECORDS = 6;

    @ParameterizedTest
    @EnumSource(names = {"PLACED", "ALONE", "SHARED"})
    void eachBatchIsCommittedOnceWhateverBecomesOfFourWritesAndTheirRuns(Lane.Kind kind) throws Exception {
        int kinds = Fate.values().length;
        for (int choice = 0; choice < kinds * kinds * kinds * kinds; choice++) {
            for (int attempts : List.of(1, 2, 3, 30)) {
                SimulatedLeader leader = new SimulatedLeader();
                leader.attempts = attempts;
                for (int rest = choice; leader.fates.size() < 4; rest /= kinds) {
                    leader.fates.add(List.of(Fate.values()).get(rest % kinds));
                }
                String what = leader.fates + " with " + attempts + " attempts";

                for (int runs = 1; !completes(leader, kind); runs++) {
                    assertThat(runs).as(what).isLessThan(30);
                }

                assertThat(leader.isCommitted()).as(what).isTrue();
                assertThat(sequencesIn(leader)).as(what).isEqualTo(List.of(0, 2, 4));
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"PLACED", "ALONE", "SHARED"})
    void aRunThatWasOvertakenWritesNothing(Lane.Kind kind) throws Exception {
        SimulatedLeader leader = new SimulatedLeader();
        Run slow = new Run(leader, kind);
        slow.write(0);
        assertThat(completes(leader, kind)).isTrue();

        slow.write(2);

        assertThat(sequencesIn(leader)).isEqualTo(List.of(0, 2, 4));
    }

    @ParameterizedTest
    @EnumSource(names = {"ANSWERED", "NEVER_ARRIVES", "COMMITTED", "COMMITTED_LATER", "WAITS_FOR_THE_DISK"})
    void anotherClientIsBlamedOnlyForItsOwnRecords(Fate fate) throws Exception {
        for (Lane.Kind kind : List.of(Lane.Kind.PLACED, Lane.Kind.ALONE, Lane.Kind.SHARED)) {
            for (long intruder : List.of(PRODUCER, OTHER)) {
                SimulatedLeader leader = new SimulatedLeader();
                Run run = new Run(leader, kind);
                run.write(0);
                leader.intruder = batch(intruder, 0);
                leader.fates.add(fate);

                if (kind == Lane.Kind.SHARED && intruder == OTHER) {
                    run.write(2);
                    run.confirm();
                    assertThat(sequencesIn(leader)).isEqualTo(List.of(0, 2));
                } else {
                    assertThatThrownBy(() -> {
                                run.write(2);
                                run.confirm();
                            })
                            .as(kind.name())
                            .hasMessageContaining(intruder == PRODUCER ? "has a batch twice" : "another client writes");
                }
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"PLACED", "ALONE", "SHARED"})
    void aDelayedWriteBehindTheLastBatchIsNoticedButAClientMayWriteThere(Lane.Kind kind) throws Exception {
        for (long producer : List.of(PRODUCER, OTHER)) {
            SimulatedLeader leader = new SimulatedLeader();
            Run run = new Run(leader, kind).writeRest();
            leader.append(batch(producer, 2));

            if (producer == OTHER) {
                run.confirm();
            } else {
                assertThatThrownBy(run::confirm).hasMessageContaining("has a batch twice");
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"PLACED", "ALONE", "SHARED"})
    void aRunNoticesThatTheLogHasLostWhatItHasAcknowledged(Lane.Kind kind) throws Exception {
        for (boolean goesOn : List.of(true, false)) {
            SimulatedLeader leader = new SimulatedLeader();
            Run run = new Run(leader, kind);
            run.write(0);
            run.write(2);
            leader.loseLastBatch();

            assertThatThrownBy(goesOn ? () -> run.write(4) : run::confirm)
                    .hasMessageContaining("has lost the offsets 2 to 3");
            assertThat(sequencesIn(leader)).isEqualTo(List.of(0));
        }
    }

    @Test
    void aPlacedLaneCoversEachOffsetWithBatchesThatASegmentCanNumber() throws Exception {
        Lane lane =
                new Lane(SimulatedLeader.PARTITION, PRODUCER, Lane.Kind.PLACED, MoveState.NONE, Lane.Place.behind(0));
        Packer packer = new Packer(lane, 0, TargetRules.taking(1 << 20), 1 << 20);
        long far = 1L << 32;
        for (long offset : List.of(5L, 6L, 9L, far, far + Integer.MAX_VALUE, 2 * far)) {
            packer.add(RawRecord.of(offset, 1, CompressionType.NONE, null, null));
        }
        packer.skipTo(2 * far + 3);

        List<Long> offsets = new ArrayList<>();
        long next = 0;
        for (NewBatch each : packer.take()) {
            RecordBatch batch =
                    MemoryRecords.readableRecords(each.signedBy(lane)).firstBatch();
            assertThat(batch.baseOffset()).isEqualTo(next);
            next = batch.nextOffset();
            batch.forEach(record -> offsets.add(record.offset()));
        }
        assertThat(offsets).containsExactly(5L, 6L, 9L, far, far + Integer.MAX_VALUE, 2 * far);
        assertThat(next).isEqualTo(2 * far + 3);
    }

    private static final class Run {
        private final Lane lane;
        private final LaneWriter writer;

        Run(SimulatedLeader leader, Lane.Kind kind) throws IOException, InterruptedException {
            lane = new Lane(SimulatedLeader.PARTITION, PRODUCER, kind, MoveState.NONE, Lane.Place.behind(0));
            writer = new LaneWriter(leader);
            writer.open(List.of(lane));
        }

        void write(long sequence) throws IOException, InterruptedException {
            var batch = new NewBatch(
                    batch(OTHER, 0).buffer(),
                    CompressionType.NONE,
                    TimestampType.CREATE_TIME,
                    1,
                    1,
                    2,
                    sequence,
                    2,
                    sequence + 2);
            writer.write(new Step(Map.of(lane, List.of(batch))));
        }

        Run writeRest() throws IOException, InterruptedException {
            while (lane.stored() < RECORDS) {
                write(lane.stored());
            }
            return this;
        }

        void confirm() throws IOException, InterruptedException {
            writer.confirm(List.of(lane));
        }
    }

    private static boolean completes(SimulatedLeader leader, Lane.Kind kind) throws InterruptedException {
        try {
            new Run(leader, kind).writeRest().confirm();
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private static List<Integer> sequencesIn(SimulatedLeader leader) {
        return leader.log.stream()
                .filter(batch -> batch.producerId() == PRODUCER)
                .map(RecordBatch::baseSequence)
                .toList();
    }

    private static MemoryRecords batch(long producerId, int sequence) {
        SimpleRecord record = new SimpleRecord(1, new byte[1]);
        return MemoryRecords.withIdempotentRecords(Compression.NONE, producerId, (short) 0, sequence, record, record);
    }
}
