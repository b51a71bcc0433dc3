package io.highwater.broker.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.time.ManualClock;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class WriteBackTest {
    private static final int KIB = 1 << 10;
    private static final int MIB = 1 << 20;

    private final ManualClock clock = new ManualClock();
    private final List<WriteBack.Log> logs = new ArrayList<>();
    private final WriteBack writeBack = new WriteBack(logs::size, clock);
    private int syncs;

    @Test
    void manyLogsAtALowRateAreSyncedOnlyWhenOneHasEnough() {
        IntStream.range(0, 10_000).forEach(i -> logs.add(writeBack.add(this::sync)));
        writeBack.turn(true);
        for (int round = 0; round < 127; round++) {
            logs.forEach(log -> log.onAppend(KIB));
            writeBack.round();
        }
        assertThat(syncs).isZero();

        logs.get(7).onAppend(KIB);
        writeBack.round();
        writeBack.round();
        assertThat(syncs).isOne();
    }

    @Test
    void aRoundIsAskedForOnlyWhenALogIsDue() {
        WriteBack.Log log = writeBack.add(this::sync);
        AtomicInteger calls = new AtomicInteger();
        writeBack.turn(true);
        writeBack.whenDue(withinMs -> calls.incrementAndGet());

        log.onAppend(KIB);
        assertThat(calls).hasValue(0);
        log.onAppend(MIB);
        log.onAppend(MIB);

        assertThat(calls).hasValue(1);
        assertThat(List.of(writeBack.round(), writeBack.round())).containsExactly(true, false);
    }

    @Test
    void whileItIsOffNothingIsSyncedAndNobodyWaits() {
        WriteBack.Log log = writeBack.add(this::sync);
        log.onAppend(1_000 * MIB);
        writeBack.round();

        assertThat(syncs).isZero();
        assertThat(writeBack.waitMs(MIB)).isZero();
    }

    @Test
    void aLogIsNotSyncedAgainBeforeItsSyncHasEndedAndAFailureFreesItsBacklog() {
        Promise<Boolean> running = Promise.promise();
        WriteBack.Log log = writeBack.add(() -> syncs++ == 0 ? running.future() : Future.succeededFuture(true));
        writeBack.turn(true);
        log.onAppend(10 * MIB);
        writeBack.round();
        log.onAppend(3 * MIB);
        writeBack.round();
        assertThat(syncs).isOne();

        running.fail("the workers are closed");
        assertThat(writeBack.backlogBytes()).isEqualTo(2 * MIB);
        writeBack.round();

        assertThat(syncs).isEqualTo(2);
        assertThat(writeBack.backlogBytes()).isZero();
    }

    @Test
    void aRoundOfManyLogsWhoseSyncsEndAtOnceSyncsThemAll() {
        IntStream.range(0, 50_000).forEach(i -> logs.add(writeBack.add(this::sync)));
        writeBack.turn(true);
        logs.forEach(log -> log.onAppend(MIB));

        writeBack.round();

        assertThat(syncs).isEqualTo(50_000);
    }

    private Future<Boolean> sync() {
        syncs++;
        return Future.succeededFuture(true);
    }
}
