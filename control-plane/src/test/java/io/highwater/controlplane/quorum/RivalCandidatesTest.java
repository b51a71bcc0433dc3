package io.highwater.controlplane.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.VoteRequestData;
import org.apache.kafka.common.message.VoteResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RivalCandidatesTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "a rival with a higher id, 3, true, true, true, true",
        "a rival with a lower id, 1, true, true, true, false",
        "a real vote, 3, false, true, true, false",
        "a refusal, 3, true, false, true, false",
        "this node cannot win with that voter, 3, true, true, false, false"
    })
    void onlyTheLowerOfTwoRivalsGrantsItsPreVoteLate(
            String name, int candidateId, boolean preVote, boolean granted, boolean awaited, boolean isLate) {
        List<Runnable> later = new ArrayList<>();
        RivalCandidates ofNode2 = new RivalCandidates(2, voterId -> awaited && voterId == candidateId, later::add);
        var asked =
                new VoteRequestData.PartitionData().setReplicaId(candidateId).setPreVote(preVote);
        var request =
                new VoteRequestData().setTopics(List.of(new VoteRequestData.TopicData().setPartitions(List.of(asked))));
        var vote = new VoteResponseData.PartitionData().setVoteGranted(granted);
        var response = new VoteResponseData()
                .setTopics(List.of(new VoteResponseData.TopicData().setPartitions(List.of(vote))));

        CompletableFuture<ApiMessage> sent = ofNode2.whenDue(request, response).toCompletableFuture();

        assertThat(sent.isDone()).isEqualTo(!isLate);
        later.forEach(Runnable::run);
        assertThat(sent).isCompletedWithValue(response);
    }
}
