package io.highwater.coordination.group;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class UnrecordedStateTest {
    private static final int SESSION_MS = 1_000;

    private final AtomicLong nowMs = new AtomicLong();
    private final UnrecordedState state = new UnrecordedState(nowMs::get);

    @Test
    void aMemberCountsWhileItWaitsOrIsHeardOf() {
        CompletableFuture<JoinGroupResponseData> joined = join("");
        long bytes = after(10 * SESSION_MS);
        assertThat(bytes).isPositive();
        joined.complete(response(Errors.NONE));

        CompletableFuture<Boolean> synced = new CompletableFuture<>();
        var unused = state.waitFor("g", "m", () -> synced);
        assertThat(after(10 * SESSION_MS)).isEqualTo(bytes);
        synced.complete(true);
        assertThat(after(SESSION_MS)).isEqualTo(bytes);
        state.onContact("g", "m");
        assertThat(after(SESSION_MS)).isEqualTo(bytes);

        assertThat(after(1)).isZero();
    }

    @Test
    void aMemberCountsOnceHoweverItJoinsAgain() {
        join("").complete(response(Errors.MEMBER_ID_REQUIRED));
        long bytes = state.bytes();

        var unused = join("m"); // the coordinator answers only the last one
        join("m").complete(response(Errors.INCONSISTENT_GROUP_PROTOCOL));

        assertThat(List.of(state.bytes(), state.bytes("g"))).containsOnly(bytes);
        assertThat(after(SESSION_MS + 1)).isZero();
    }

    @Test
    void nothingStaysOfAMemberThatIsRefusedOrLeaves() {
        join("stranger").complete(response(Errors.UNKNOWN_MEMBER_ID));
        join("").completeExceptionally(new IllegalStateException("closed"));
        join("").complete(response(Errors.NONE));

        state.onLeft("g", "m");

        assertThat(state.bytes()).isZero();
    }

    /** Returns the coordinator's future. */
    private CompletableFuture<JoinGroupResponseData> join(String memberId) {
        CompletableFuture<JoinGroupResponseData> response = new CompletableFuture<>();
        var request =
                new JoinGroupRequestData().setGroupId("g").setMemberId(memberId).setSessionTimeoutMs(SESSION_MS);
        var unused = state.join(request, "client", () -> response);
        return response;
    }

    private static JoinGroupResponseData response(Errors error) {
        return new JoinGroupResponseData().setMemberId("m").setErrorCode(error.code());
    }

    private long after(int elapsedMs) {
        nowMs.addAndGet(elapsedMs);
        state.expire();
        return state.bytes();
    }
}
