package io.highwater.broker.observe.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.config.TopicSettings;
import io.highwater.broker.metrics.Dialects;
import io.highwater.broker.metrics.Metrics;
import io.highwater.broker.observe.history.BrokerHistory.Election;
import io.highwater.broker.observe.history.BrokerHistory.Lag;
import io.highwater.broker.observe.history.BrokerHistory.Mark;
import io.highwater.broker.observe.history.BrokerHistory.Rates;
import io.highwater.broker.observe.history.BrokerHistory.Sample;
import io.highwater.controlplane.BrokerView;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.ImageBuilder;
import io.highwater.controlplane.ImageChange;
import io.highwater.controlplane.PartitionChange;
import io.highwater.controlplane.PartitionView;
import io.highwater.controlplane.TopicView;
import io.highwater.scheduling.Clock;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HistoryTest {
    private long wallMs = 1_800_000_000_000L;
    private long monotonicMs = -5_000;
    private final History history = new History(new Clock() {
        @Override
        public long wallMs() {
            return wallMs;
        }

        @Override
        public long monotonicMs() {
            return monotonicMs;
        }
    });
    private final Metrics metrics = new Metrics(1, Dialects.of(List.of()));
    private final HistorySampler sampler = new HistorySampler(1, history, metrics, new TopicSettings(name -> 2));
    private ClusterImage image = ClusterImage.empty();

    @Test
    void aTopicThatIsCreatedAgainHasNoPastButTheClusterKeepsIt() {
        change(false, topic("t", 1, 1, 1, 2));
        metrics.traffic().topic("t").appended(1_000, 10);
        step();
        metrics.traffic().topic("t").appended(500, 50);
        metrics.traffic().forget("t");
        change(false, topic("t", 2, 1, 1, 2));
        metrics.traffic().topic("t").fetched(70);
        step();

        assertThat(ofTopic(2).samples()).extracting(Sample::rates).containsExactly(Rates.ZERO, new Rates(0, 0, 7));
        assertThat(all().samples())
                .extracting(Sample::rates)
                .containsExactly(new Rates(1, 100, 0), new Rates(5, 50, 7));
    }

    @Test
    void partitionsAreCountedOnlyWithAControllerAndChangesAreMarked() {
        change(false, topic("t", 1, 2, 1, 2));
        step();
        change(true, topic("t", 1, 1, 1));
        step();
        change(false, topic("t", 1, -1));
        step();
        sampler.sample(() -> image, -1);

        assertThat(all().samples())
                .extracting(each -> each.metadata().partitions())
                .containsExactly(
                        new PartitionCounts(0, 1, 0, 0),
                        new PartitionCounts(1, 0, 1, 0),
                        new PartitionCounts(1, 0, 0, 1),
                        null);
        assertThat(all().marks())
                .extracting(each -> each.kind() + " " + each.number())
                .containsExactly("FENCED 2", "ELECTIONS 1", "UNFENCED 2");
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({"a sleep, 600000, 0, 610000", "a pause, 600000, 600000, 610000", "a clock set back, -600000, 0, 10000"})
    void timeThatHasPassedIsAGap(String name, long wallLeapMs, long monotonicLeapMs, long ageMs) {
        step();
        wallMs += wallLeapMs;
        monotonicMs += monotonicLeapMs;
        step();

        assertThat(all().nowMs() - all().samples().get(0).atMs()).isEqualTo(ageMs);
        assertThat(all().samples().get(1).rates()).isEqualTo(wallLeapMs < 0 ? Rates.ZERO : null);
        assertThat(all().marks()).hasSize(wallLeapMs < 0 ? 0 : 1);
    }

    @Test
    void eachElectionIsNotedAtOnceButNotTheOneBeforeTheStart() {
        change(false);
        sampler.onController(2, 4);
        sampler.onController(2, 4);
        change(false);
        sampler.onController(2, 5);
        sampler.onController(3, 7);
        long electedMs = history.nowMs();
        step();

        assertThat(all().elections())
                .containsExactly(
                        new Election(electedMs, 2, 5, image.offset()), new Election(electedMs, 3, 7, image.offset()));
    }

    @Test
    void aSleepIsMarkedWhenItIsNoticedAndNotWithTheNextSample() {
        change(false);
        step();
        wallMs += 600_000;
        change(true);
        long wokeMs = history.nowMs();
        step();

        assertThat(all().marks())
                .extracting(each -> each.kind() + " " + (each.atMs() - wokeMs))
                .containsExactlyInAnyOrder("PAUSED 0", "FENCED 0");
    }

    @Test
    void afterALongSleepNothingIsLeft() {
        step();
        history.addLags(Map.of("g", 3L), false);
        assertThat(ofGroup("g").lags()).extracting(Lag::records).containsExactly(3L);
        assertThat(ofGroup("h").lags()).isEmpty();

        wallMs += 2 * History.KEPT_MS;

        assertThat(ofGroup("g").samples()).isEmpty();
        assertThat(ofGroup("g").lags()).isEmpty();
    }

    @Test
    void tenThousandBusyTopicsAndThreeThousandGroupsFitAndTheRestIsSaidToBeLeftOut() throws Exception {
        TopicView[] topics = IntStream.rangeClosed(1, 10_000)
                .mapToObj(i -> topic("t" + i, i, 1, 1, 2))
                .toArray(TopicView[]::new);
        change(false, topics);
        Map<String, Long> lags = new TreeMap<>();
        IntStream.range(1_000, 4_000).forEach(i -> lags.put("g" + i, 7L));
        for (int step = 0; step < 370; step++) {
            for (int i = 0; i < topics.length; i++) {
                metrics.traffic().topic(topics[i].name()).appended(i < History.MAX_TOPICS ? 100 : 10, 10);
            }
            step();
            history.addLags(lags, false);
            history.add(new Mark(history.nowMs(), Mark.FENCED, 2, 0, 1));
            history.add(new Mark(history.nowMs(), Mark.UNFENCED, 2, 1, 2));
            sampler.onController(1, 2 * step);
            sampler.onController(2, 2 * step + 1);
        }

        assertThat(bytesOf(history)).isBetween(6L << 20, 8L << 20);
        assertThat(all().samples()).hasSize(361).allMatch(each -> each.rates().recordsIn() == 10_000);
        assertThat(all().moreMarks()).isTrue();
        assertThat(all().elections()).hasSize(History.MAX_MARKS);
        assertThat(ofTopic(501).samples()).extracting(Sample::rates).containsOnlyNulls();
        assertThat(List.of(ofTopic(500), ofTopic(501), ofGroup("g1499"), ofGroup("g1500")))
                .extracting(BrokerHistory::leftOut)
                .containsExactly(false, true, false, true);
    }

    /** At most: each field counts 8 bytes, and a shared object each time. */
    private static long bytesOf(Object object) throws IllegalAccessException {
        long bytes = 24;
        if (object instanceof long[] longs) {
            bytes += 8L * longs.length;
        } else if (object instanceof float[] floats) {
            bytes += 4L * floats.length;
        } else if (object instanceof String text) {
            bytes += 24 + 2L * text.length();
        } else if (object instanceof Collection<?> all) {
            for (Object each : all) {
                bytes += 16 + bytesOf(each);
            }
        } else if (object != null && !(object instanceof Number || object instanceof Clock)) {
            for (Field field : object.getClass().getDeclaredFields()) {
                if (!Modifier.isStatic(field.getModifiers())) {
                    field.setAccessible(true);
                    bytes += 8 + (field.getType().isPrimitive() ? 0 : bytesOf(field.get(object)));
                }
            }
        }
        return bytes;
    }

    private void step() {
        wallMs += History.STEP_MS;
        monotonicMs += History.STEP_MS;
        sampler.sample(() -> image, 1);
    }

    private BrokerHistory all() {
        return history.answer(HistoryQuery.CLUSTER);
    }

    private BrokerHistory ofTopic(int id) {
        return history.answer(new HistoryQuery(new Uuid(7, id).toString(), null));
    }

    private BrokerHistory ofGroup(String id) {
        return history.answer(new HistoryQuery(null, id));
    }

    private void change(boolean isSecondFenced, TopicView... topics) {
        ClusterImage before = image;
        ImageBuilder next = new ImageBuilder().offset(before.offset() + 1);
        for (int id = 1; id <= 2; id++) {
            next.broker(
                    new BrokerView(id, 1, Uuid.ZERO_UUID, id == 2 && isSecondFenced, false, null, Map.of(), List.of()));
        }
        List<PartitionChange> changes = new ArrayList<>();
        for (TopicView topic : topics) {
            next.topic(topic);
            changes.add(new PartitionChange(before.partition(topic.id(), 0), topic.partition(0)));
        }
        image = next.build();
        sampler.onChange(
                new ImageChange(before, image, List.of(), changes, Set.of(), Set.of(1, 2), false, false, null));
    }

    private static TopicView topic(String name, int number, int leader, Integer... inSync) {
        Uuid id = new Uuid(7, number);
        List<Integer> none = List.of();
        return new TopicView(
                name,
                id,
                List.of(new PartitionView(
                        name,
                        id,
                        0,
                        leader,
                        0,
                        0,
                        List.of(1, 2),
                        List.of(inSync),
                        none,
                        none,
                        none,
                        none,
                        List.of(id, id),
                        false)));
    }
}
