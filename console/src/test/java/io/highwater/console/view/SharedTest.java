package io.highwater.console.view;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class SharedTest {
    private long nowNanos;
    private final Shared<String> shared = new Shared<>(() -> nowNanos, String::length);
    private int asked;

    @Test
    void allWhoAskBeforeThereIsAnAnswerShareOneQuestion() {
        CompletableFuture<String> answer = new CompletableFuture<>();

        CompletableFuture<String> first = ask(answer);
        CompletableFuture<String> second = ask(answer);
        answer.complete("yes");

        assertThat(asked).isEqualTo(1);
        assertThat(first).isCompletedWithValue("yes");
        assertThat(second).isCompletedWithValue("yes");
        assertThat(ask(answer)).as("a moment later").isCompletedWithValue("yes");
        assertThat(asked).isEqualTo(1);
    }

    @Test
    void aQuestionThatCannotBeAskedDoesNotLeaveTheAnswerBeforeItForEver() {
        var unused = ask(CompletableFuture.completedFuture("old"));

        nowNanos += 500_000_000;
        assertThatThrownBy(() -> shared.get(() -> {
                    throw new IllegalStateException("on purpose");
                }))
                .isInstanceOf(IllegalStateException.class);

        assertThat(ask(CompletableFuture.completedFuture("new"))).isCompletedWithValue("new");
    }

    @Test
    void aLargeAnswerIsKeptLongerButNotForMoreThanFiveSeconds() {
        var unused = ask(CompletableFuture.completedFuture("x".repeat(1_000_000)));

        nowNanos += 4_999_000_000L;
        assertThat(ask(CompletableFuture.completedFuture("new")))
                .isCompletedWithValueMatching(each -> each.length() > 3);
        nowNanos += 1_000_000;
        assertThat(ask(CompletableFuture.completedFuture("new"))).isCompletedWithValue("new");
    }

    private CompletableFuture<String> ask(CompletableFuture<String> answer) {
        return shared.get(() -> {
                    asked++;
                    return answer;
                })
                .toCompletableFuture();
    }
}
