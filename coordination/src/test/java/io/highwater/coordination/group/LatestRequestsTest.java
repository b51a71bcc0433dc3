package io.highwater.coordination.group;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class LatestRequestsTest {
    private final LatestRequests<String> requests = new LatestRequests<>(() -> "superseded");

    @Test
    void onlyTheEarlierRequestOfTheSameMemberEnds() {
        CompletableFuture<String> first = requests.send("g", "m", CompletableFuture::new);
        CompletableFuture<String> ofAnother = requests.send("g", "other", CompletableFuture::new);
        CompletableFuture<String> ofANewOne = requests.send("g", "", CompletableFuture::new);
        CompletableFuture<String> answer = new CompletableFuture<>();

        CompletableFuture<String> second = requests.send("g", "m", () -> answer);
        assertThat(requests.send("g", "", CompletableFuture::new)).isNotDone();
        answer.complete("joined");

        assertThat(first).isCompletedWithValue("superseded");
        assertThat(second).isCompletedWithValue("joined");
        assertThat(ofAnother).isNotDone();
        assertThat(ofANewOne).isNotDone();
    }
}
