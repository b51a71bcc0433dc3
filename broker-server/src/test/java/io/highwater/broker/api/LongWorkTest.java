package io.highwater.broker.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.broker.limits.memory.MemoryBudget;
import io.highwater.broker.limits.memory.MemoryPool;
import io.highwater.broker.limits.memory.Pool;
import io.highwater.controlplane.access.Authorizer;
import io.highwater.controlplane.access.Caller;
import io.highwater.scheduling.Clock;
import io.highwater.wire.frame.PreEncodedMessage;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LongWorkTest {
    private final MemoryBudget memory = MemoryBudget.ofProcess(Clock.SYSTEM);
    private final Queue<Runnable> timeouts = new ConcurrentLinkedQueue<>();
    private final Queue<Runnable> shortTimeouts = new ConcurrentLinkedQueue<>();
    private final LongWork answers = new LongWork(memory, (ms, task) -> {
        Queue<Runnable> timers = ms < 1_000 ? shortTimeouts : timeouts;
        timers.add(task);
        return () -> timers.remove(task);
    });
    private final CountDownLatch gate = new CountDownLatch(1);
    private final CountDownLatch begun = new CountDownLatch(LongWork.WORKERS);
    private final Promise<Void> closed = Promise.promise();

    @AfterEach
    void close() {
        gate.countDown();
        answers.close();
    }

    @Test
    void anAnswerIsMadeAndWrittenElsewhere() {
        List<Thread> makers = new CopyOnWriteArrayList<>();

        Future<@Nullable ApiMessage> answer = answers.make(request("a"), () -> {
            makers.add(Thread.currentThread());
            return new HeartbeatResponseData().setErrorCode(Errors.ILLEGAL_GENERATION.code());
        });

        await().until(answer::isComplete);
        assertThat(answer.result())
                .isInstanceOfSatisfying(
                        PreEncodedMessage.class,
                        written -> assertThat(written.message()).isInstanceOf(HeartbeatResponseData.class));
        assertThat(makers).doesNotContain(Thread.currentThread());
    }

    @Test
    void anErrorOfAPluginFailsTheResponse() {
        Error notImplemented = new Error("as Scala and Kotlin throw it");

        Future<@Nullable ApiMessage> answer = answers.make(request("a"), () -> {
            throw notImplemented;
        });

        await().until(answer::isComplete);
        assertThat(answer.cause()).isSameAs(notImplemented);
    }

    @Test
    void oneSlowResponseHoldsUpNoOther() {
        answers.make(request("greedy"), this::waitForGate);

        Future<@Nullable ApiMessage> other = answers.make(request("modest"), HeartbeatResponseData::new);

        await().until(other::isComplete);
        assertThat(gate.getCount()).isEqualTo(1);
    }

    @Test
    void oneClientGetsAllWorkersAndThousandsOfItsRequestsCanWait() throws InterruptedException {
        List<Future<@Nullable ApiMessage>> all = IntStream.range(0, 3_000)
                .mapToObj(i -> answers.make(request("fleet-" + i), this::waitForGate))
                .toList();
        begun.await();
        assertThat(answers.waiting()).isEqualTo(3_000 - LongWork.WORKERS);

        gate.countDown();

        await().until(() -> all.stream().allMatch(Future::succeeded));
    }

    @Test
    void aSearchThatHangsGivesUpItsPlace() {
        for (int i = 0; i < LongWork.SEARCHES; i++) {
            answers.search(request("hangs"), null, () -> Promise.promise().future());
        }
        Future<String> other = answers.search(request("other"), null, () -> Future.succeededFuture("found"));
        await().until(() -> timeouts.size() == LongWork.SEARCHES);
        await().until(answers.make(request("no search"), HeartbeatResponseData::new)::succeeded);
        assertThat(other.isComplete()).isFalse();

        timeouts.remove().run();

        await().until(other::succeeded);
    }

    @Test
    void whileItsResponsesAreNotReadOnlyThatClientWaits() {
        MemoryPool pool = memory.pool(Pool.RESPONSES);
        MemoryPool.Holding unread = pool.open(request("a").client().owner());
        unread.add(2 * pool.maxBytes());

        Future<@Nullable ApiMessage> own = answers.make(request("a"), HeartbeatResponseData::new);
        await().until(answers.make(requestOf("other"), HeartbeatResponseData::new)::succeeded);
        assertThat(own.isComplete()).isFalse();

        unread.releaseAll();
        await().until(own::succeeded);
    }

    @Test
    void aResponseThatIsReadyKeepsItsPlaceUntilItIsWritten() {
        Queue<Runnable> writes = new ConcurrentLinkedQueue<>();
        for (int i = 0; i <= LongWork.WORKERS; i++) {
            answers.make(writtenBy(writes, request("a")), HeartbeatResponseData::new);
        }
        await().until(() -> writes.size() == LongWork.WORKERS);

        shortTimeouts.forEach(Runnable::run);
        assertThat(answers.waiting()).isEqualTo(1);

        writes.remove().run();
        assertThat(answers.waiting()).isZero();
    }

    /** The test kit's delays go on with a request on an event loop. */
    @Test
    void aDescriptionThatIsMadeOffTheWorkersTakesNoSecondPlace() {
        Queue<Runnable> writes = new ConcurrentLinkedQueue<>();
        ApiRequest request =
                writtenBy(writes, Requests.request(ApiKeys.DESCRIBE_ACLS, 3, new DescribeAclsRequestData()));
        Promise<Void> delay = Promise.promise();
        Future<@Nullable ApiMessage> answer = answers.respond(
                request, () -> delay.future().compose(over -> answers.make(request, DescribeAclsResponseData::new)));
        await().until(() -> writes.size() == 1);

        delay.complete();
        await().until(answer::succeeded);
        writes.remove().run();

        assertThat(timeouts).as("of the places that are held").isEmpty();
    }

    @Test
    void handlersThatWaitLetOthersBeginAndTheirResponsesThenWaitForRoom() {
        Queue<Runnable> writes = new ConcurrentLinkedQueue<>();
        Promise<@Nullable ApiMessage> coordinator = Promise.promise();
        List<Future<@Nullable ApiMessage>> late = IntStream.range(0, LongWork.WORKERS)
                .mapToObj(i -> answers.respond(writtenBy(writes, request("a")), coordinator::future))
                .toList();
        await().until(() -> writes.size() == LongWork.WORKERS);
        Future<@Nullable ApiMessage> other = answers.make(requestOf("other"), HeartbeatResponseData::new);
        shortTimeouts.forEach(Runnable::run);
        await().until(other::succeeded);

        MemoryPool pool = memory.pool(Pool.RESPONSES);
        MemoryPool.Holding unread = pool.open(request("a").client().owner());
        unread.add(2 * pool.maxBytes());
        coordinator.complete(new HeartbeatResponseData());
        assertThat(late).noneMatch(Future::isComplete);

        unread.releaseAll();
        await().until(() -> late.stream().allMatch(Future::succeeded));
    }

    @Test
    void aClientWithManyConnectionsNeitherDelaysAnotherNorTakesItsPlace() throws InterruptedException {
        for (int i = 0; i < LongWork.WORKERS; i++) {
            answers.make(request("first-" + i), this::waitForGate);
        }
        begun.await();
        CountDownLatch otherIsMade = new CountDownLatch(1);
        for (int i = 0; i < 100; i++) {
            answers.make(request("waiting-" + i), () -> waitFor(otherIsMade));
        }

        Future<@Nullable ApiMessage> other = answers.make(requestOf("other"), HeartbeatResponseData::new);
        gate.countDown();

        await().until(other::isComplete);
        otherIsMade.countDown();
        assertThat(other.succeeded()).isTrue();
    }

    @Test
    void nothingIsMadeForAConnectionThatHasEnded() {
        List<String> made = new CopyOnWriteArrayList<>();
        closed.complete();

        Future<@Nullable ApiMessage> answer = answers.make(request("a"), () -> {
            made.add("answer");
            return new HeartbeatResponseData();
        });

        await().until(answer::isComplete);
        assertThat(answer.result()).isNull();
        assertThat(made).isEmpty();
    }

    private ApiMessage waitForGate() {
        begun.countDown();
        return waitFor(gate);
    }

    private static ApiMessage waitFor(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
        return new HeartbeatResponseData();
    }

    private ApiRequest request(String connection) {
        return request(Requests.client(connection, "PLAINTEXT", Authorizer.ALLOWS_EVERYTHING, closed.future()));
    }

    private ApiRequest requestOf(String user) {
        Client anonymous = request(user).client();
        var principal = new KafkaPrincipal(KafkaPrincipal.USER_TYPE, user);
        return request(anonymous.as(
                new Caller(principal, anonymous.address().getAddress(), "PLAINTEXT", SecurityProtocol.PLAINTEXT)));
    }

    private static ApiRequest request(Client client) {
        RequestHeaderData header = new RequestHeaderData().setRequestApiVersion((short) 4);
        return new ApiRequest(
                ApiKeys.HEARTBEAT, header, ApiKeys.HEARTBEAT.messageType.newRequest(), 0, client, 0, () -> {});
    }

    /** Its response is written when the test runs what it adds to the queue. */
    private static ApiRequest writtenBy(Queue<Runnable> writes, ApiRequest usual) {
        RequestMemory memory = new RequestMemory() {
            @Override
            public void waits(int partitions, Runnable answerEarly) {}

            @Override
            public void whenReleased(Runnable action) {
                writes.add(action);
            }
        };
        return new ApiRequest(
                usual.api(), usual.header(), usual.body(), 0, usual.client(), 0, () -> {}, no -> {}, no -> {}, memory);
    }
}
