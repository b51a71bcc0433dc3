package io.highwater.cli.copy;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.acl.AclOperation;

/** Checks the position of an earlier run against both logs, before a copy goes on from it. */
record EarlierRun(CopyPosition position, Leaders readers, Leaders writers) {
    private static final String START_OVER =
            ". Copy into a new topic; --again copies the whole range once more into this one";

    /** Fails if either side has lost records, as after a power loss or an unclean election. */
    void checkLogs(List<TopicIdPartition> sources, List<TopicIdPartition> targets)
            throws IOException, InterruptedException {
        Optional<String> loss = position.source().lossIn(sources, readers);
        if (loss.isPresent()) {
            throw new IOException("the source's " + loss.get() + ", which were copied" + START_OVER);
        }
        loss = position.target().lossIn(targets, writers);
        if (loss.isPresent()) {
            throw new IOException("the target's " + loss.get() + ", which were copied" + START_OVER);
        }
    }

    /** How many records of its interrupted step each partition has. Without the right to read them, none is known. */
    Map<TopicIdPartition, Long> storedOfLastStep(List<TopicIdPartition> targets)
            throws IOException, InterruptedException {
        Intent intent = position.intent();
        if (intent == null) {
            return Map.of();
        }
        List<Long> before = position.target().offsets();
        String topic = targets.getFirst().topic();
        if (before.isEmpty()
                || !writers.cluster
                        .topic(topic)
                        .missingRights(List.of(AclOperation.READ), writers.brokers)
                        .isEmpty()) {
            writers.cluster
                    .retries()
                    .console()
                    .note("If the leaders of " + topic + " have forgotten the interrupted run, its"
                            + " last step is written twice, because this run cannot look for it there.");
            return Map.of();
        }
        BatchReader reader = new BatchReader(writers);
        List<Long> ends = writers.cluster.ends(targets).offsets();
        Map<TopicIdPartition, Long> stored = new HashMap<>();
        for (int index = 0; index < before.size(); index++) {
            TopicIdPartition partition = targets.get(index);
            for (long next = before.get(index); next < ends.get(index); ) {
                BatchReader.Chunk chunk =
                        reader.fetch(partition, next, Step.MAX_BYTES, IsolationLevel.READ_UNCOMMITTED);
                chunk.batches().stream()
                        .map(SourceBatch::header)
                        .filter(batch -> batch.producerId() == intent.producerId())
                        .forEach(batch -> stored.merge(partition, batch.nextOffset() - batch.baseOffset(), Long::sum));
                next = chunk.next();
            }
        }
        return stored;
    }
}
