package io.highwater.broker.replicas.fetcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.partition.Partition;
import io.highwater.broker.partition.PartitionRoom;
import io.highwater.replication.LeaderAnswer;
import io.highwater.scheduling.Backoff;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A fetcher looks only at partitions that have changed, and the leader's session still has the truth. */
class FetcherPartitionsTest {
    private static final int LEADER = 2;
    private static final int BACKOFF_MS = 20;

    private enum Event {
        REQUEST,
        RECORD,
        NEW_EPOCH,
        OTHER_LEADER,
        PAUSE,
        BEGIN_WORK,
        END_WORK,
        ERROR,
        THROTTLE,
        LAG,
        LEAVE_AND_RETURN,
        LOST_CONNECTION
    }

    private record Asked(long offset, int epoch) {}

    private final Map<Integer, Asked> atLeader = new HashMap<>();
    private PartitionRoom room;
    private Partition partition;
    private FetchSessionHandler session;
    private FetcherPartitions partitions;
    private FollowedPartition followed;
    private int epoch;
    private int leader;
    private int work;
    private boolean hasFailed;
    private boolean isThrottled;
    private boolean lags;

    @BeforeEach
    void open(@TempDir Path directory) {
        room = new PartitionRoom(directory);
        partition = room.alone();
        settle();
    }

    @AfterEach
    void close() {
        room.close();
    }

    @Test
    void afterAnyFourEventsTheLeaderKnowsThePositionOfAPartitionThatCanBeFetchedAndOfNoOther() {
        Event[] all = Event.values();
        for (int number = 0; number < Math.pow(all.length, 4); number++) {
            List<Event> events = new ArrayList<>();
            for (int rest = number; events.size() < 4; rest /= all.length) {
                events.add(all[rest % all.length]);
            }
            events.forEach(this::happen);
            long nextMs = request();

            boolean waits = leader != LEADER
                    || work > 0
                    || hasFailed
                    || (isThrottled && lags)
                    || partition.followerSide().isPaused();
            assertThat(nextMs != Long.MAX_VALUE).as("a timer after %s", events).isEqualTo(waits);
            assertThat(atLeader)
                    .as("%s", events)
                    .isEqualTo(waits ? Map.of() : Map.of(0, new Asked(partition.logEndOffset(), epoch)));
            partitions.remove(partition);
            settle();
        }
    }

    private void settle() {
        session = new FetchSessionHandler(1);
        partitions = new FetcherPartitions(LEADER, "a fetcher", name -> isThrottled, session);
        leader = LEADER;
        partition.follow(leader, ++epoch, epoch);
        partition.followerSide().setPaused(false);
        isThrottled = false;
        followed = add();
        request();
        setLag(false);
        request();
    }

    private FollowedPartition add() {
        work = 0;
        hasFailed = false;
        lags = true;
        return partitions.add(partition);
    }

    private void setLag(boolean now) {
        lags = now;
        followed.updateLag(partition.logEndOffset() + (lags ? 1 : 0));
    }

    private void happen(Event event) {
        switch (event) {
            case REQUEST -> request();
            case RECORD -> {
                var record = MemoryRecords.withRecords(
                        partition.logEndOffset(), Compression.NONE, epoch, new SimpleRecord(new byte[1]));
                var asked = Objects.requireNonNull(partition.followerSide().next());
                partition
                        .followerSide()
                        .onAnswer(asked, new LeaderAnswer(null, 0, 0, null), record)
                        .await();
            }
            case NEW_EPOCH -> partition.follow(leader, ++epoch, epoch);
            case OTHER_LEADER -> {
                leader = leader == LEADER ? LEADER + 1 : LEADER;
                partition.follow(leader, ++epoch, epoch);
            }
            case PAUSE ->
                partition.followerSide().setPaused(!partition.followerSide().isPaused());
            case BEGIN_WORK -> {
                work++;
                followed.beginWork();
            }
            case END_WORK -> {
                if (work > 0) {
                    work--;
                    followed.endWork();
                }
            }
            case ERROR -> {
                hasFailed = true;
                followed.failed(Errors.CORRUPT_MESSAGE, 0, new Backoff(BACKOFF_MS, BACKOFF_MS));
            }
            case THROTTLE -> isThrottled = !isThrottled;
            case LAG -> setLag(!lags);
            case LEAVE_AND_RETURN -> {
                partitions.remove(partition);
                followed = add();
            }
            case LOST_CONNECTION -> session.onFailed();
        }
    }

    /** Applies the request as a leader does: what is forgotten comes last. */
    private long request() {
        long nextMs = partitions.choose(0);
        FetchRequestData request = new FetchRequestData();
        session.write(request);
        if (request.sessionEpoch() == 0) {
            atLeader.clear();
        }
        request.topics()
                .forEach(topic -> topic.partitions()
                        .forEach(one ->
                                atLeader.put(one.partition(), new Asked(one.fetchOffset(), one.currentLeaderEpoch()))));
        request.forgottenTopicsData().forEach(topic -> topic.partitions().forEach(atLeader::remove));
        session.onAnswer(new FetchResponseData().setSessionId(1));
        return nextMs;
    }
}
