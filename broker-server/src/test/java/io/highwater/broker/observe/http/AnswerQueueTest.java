package io.highwater.broker.observe.http;

import static io.highwater.broker.observe.http.AnswerQueue.MOST_RUNNING;
import static io.highwater.broker.observe.http.AnswerQueue.MOST_WAITING;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AnswerQueueTest {
    private final List<Integer> started = new ArrayList<>();
    private final Semaphore places = new Semaphore(MOST_WAITING + 1);
    private final AnswerQueue queue = new AnswerQueue(Runnable::run, places);

    @Test
    void workBeginsInItsOrderUnlessItIsWithdrawn() {
        List<Runnable> work = fill(queue, MOST_RUNNING + 3);
        started.clear();

        assertThat(queue.withdraw(work.get(0))).isFalse();
        assertThat(queue.withdraw(work.get(MOST_RUNNING))).isTrue();
        queue.end(work.get(MOST_RUNNING));
        queue.end(work.get(0));

        assertThat(started).containsExactly(MOST_RUNNING + 1);
    }

    @Test
    void eachQueueHasALimitAndAllTogetherHaveOne() {
        AnswerQueue other = new AnswerQueue(Runnable::run, places);
        List<Runnable> work = fill(queue, MOST_RUNNING + MOST_WAITING);
        assertThat(queue.add(() -> {}, "a")).isFalse();

        fill(other, MOST_RUNNING + 1);
        assertThat(other.add(() -> {}, "a")).isFalse();

        work.forEach(queue::end);
        assertThat(places.availablePermits()).isEqualTo(MOST_WAITING);
    }

    @Test
    void anotherAddressGetsIntoAFullQueueAndGoesNext() {
        List<Runnable> work = fill(queue, MOST_RUNNING + AnswerQueue.MOST_WAITING);

        assertThat(queue.add(() -> started.add(-1), "b")).isTrue();
        assertThat(queue.add(() -> {}, "b")).isFalse();
        queue.end(work.get(0));

        assertThat(started).endsWith(-1);
    }

    private List<Runnable> fill(AnswerQueue filled, int count) {
        List<Runnable> work = IntStream.range(0, count)
                .<Runnable>mapToObj(number -> () -> started.add(number))
                .toList();
        work.forEach(each -> assertThat(filled.add(each, "a")).isTrue());
        return work;
    }
}
