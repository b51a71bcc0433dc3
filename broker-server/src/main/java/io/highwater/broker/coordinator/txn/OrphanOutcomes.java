package io.highwater.broker.coordinator.txn;

import io.highwater.broker.disk.DiskWorkers;
import io.highwater.broker.partition.Partition;
import io.highwater.coordination.txn.Orphan;
import io.highwater.storage.producer.ActiveProducer;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.common.requests.TransactionResult;

/**
 * Finds out how the coordinators have ended transactions that lack their markers. The coordinators read their logs for
 * that, so one survey runs at a time, and the next one has all that was asked meanwhile. Any thread.
 */
public final class OrphanOutcomes implements MarkerWriter.Outcomes {
    private final Function<List<Orphan>, Future<Map<Orphan, TransactionResult>>> survey;
    private final DiskWorkers disk;

    /** No more than transactions are open on this broker. */
    private final Map<Question, Promise<Optional<TransactionResult>>> waiting = new HashMap<>();

    private boolean isAsking;

    private record Question(Partition partition, ActiveProducer open) {
        Orphan orphan() {
            return new Orphan(
                    partition.topicPartition(),
                    open.producerId(),
                    open.producerEpoch(),
                    PreviousMarker.timeMs(partition, open));
        }
    }

    /** @param survey see {@link CoordinatorSurvey#outcomesOf} */
    public OrphanOutcomes(Function<List<Orphan>, Future<Map<Orphan, TransactionResult>>> survey, DiskWorkers disk) {
        this.survey = survey;
        this.disk = disk;
    }

    @Override
    public Future<Optional<TransactionResult>> of(Partition partition, ActiveProducer open) {
        Promise<Optional<TransactionResult>> answer;
        synchronized (this) {
            answer = waiting.computeIfAbsent(new Question(partition, open), first -> Promise.promise());
            if (isAsking) {
                return answer.future();
            }
            isAsking = true;
        }
        askNext();
        return answer.future();
    }

    private void askNext() {
        Map<Question, Promise<Optional<TransactionResult>>> asked;
        synchronized (this) {
            asked = Map.copyOf(waiting);
            waiting.clear();
            isAsking = !asked.isEmpty();
        }
        if (asked.isEmpty()) {
            return;
        }
        Map<Question, Orphan> orphans = new HashMap<>();
        disk.run(() -> asked.keySet().forEach(question -> orphans.put(question, question.orphan())))
                .compose(read -> survey.apply(List.copyOf(orphans.values())))
                .onComplete(outcomes -> {
                    asked.forEach((question, answer) -> answer.handle(
                            outcomes.map(known -> Optional.ofNullable(known.get(orphans.get(question))))));
                    askNext();
                });
    }
}
