package io.highwater.coordination.runtime;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorResult;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRuntime;
import org.apache.kafka.coordinator.common.runtime.CoordinatorShard;

/**
 * Asks about many groups or transactional ids, with one event for each shard. An answer comes when all that it shows is
 * committed. Any thread.
 *
 * @param <S> the shard
 * @param <Q> a question
 * @param <T> its answer
 * @param idOf the group or transactional id that a question is about
 * @param ifFailed the answer if {@code answer} throws, or the shard cannot be read
 */
public record ShardReads<S extends CoordinatorShard<CoordinatorRecord>, Q, T>(
        String operation, Function<Q, String> idOf, BiFunction<S, Q, T> answer, BiFunction<Q, Throwable, T> ifFailed) {
    /** The answers, in the order of the questions, in a list that may be changed. */
    public CompletableFuture<List<T>> ask(
            CoordinatorRuntime<S, CoordinatorRecord> runtime, String topic, int partitions, List<Q> questions) {
        Map<Integer, List<Integer>> placesByShard = new HashMap<>();
        for (int place = 0; place < questions.size(); place++) {
            int partition = StateTopic.partitionFor(idOf.apply(questions.get(place)), partitions);
            placesByShard.computeIfAbsent(partition, first -> new ArrayList<>()).add(place);
        }
        // Each shard sets other places.
        List<T> answers = new ArrayList<>(Collections.nCopies(questions.size(), null));
        List<CompletableFuture<?>> shards = new ArrayList<>();
        placesByShard.forEach((partition, places) -> {
            CompletableFuture<Void> read =
                    runtime.scheduleWriteOperation(operation, new TopicPartition(topic, partition), shard -> {
                        places.forEach(place -> answers.set(place, answerOf(shard, questions.get(place))));
                        return new CoordinatorResult<>(List.of());
                    });
            shards.add(read.exceptionally(failure -> {
                places.forEach(place -> answers.set(place, ifFailed.apply(questions.get(place), failure)));
                return null;
            }));
        });
        return CompletableFuture.allOf(shards.toArray(new CompletableFuture<?>[0]))
                .thenApply(all -> answers);
    }

    /** The answers if the coordinator cannot be asked at all. */
    public List<T> failed(List<Q> questions, Throwable failure) {
        return questions.stream().map(each -> ifFailed.apply(each, failure)).toList();
    }

    private T answerOf(S shard, Q question) {
        try {
            return answer.apply(shard, question);
        } catch (RuntimeException e) {
            return ifFailed.apply(question, e);
        }
    }
}
