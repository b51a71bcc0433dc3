package io.highwater.cli.copy;

import io.highwater.cli.backup.BackupConsole;
import io.highwater.cli.transfer.BatchReader;
import io.highwater.cli.transfer.EpochMark;
import io.highwater.cli.transfer.Leaders;
import io.highwater.cli.transfer.RawRecord;
import io.highwater.cli.transfer.SourceBatch;
import io.highwater.cli.transfer.Step;
import io.highwater.cli.transfer.TargetRules;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicIdPartition;
import org.jspecify.annotations.Nullable;

/** Compares the committed records of partitions with those at the same offsets of their targets. For one thread. */
final class Comparison {
    private final BatchReader sources;
    private final BatchReader targets;
    private final BackupConsole console;

    /** One partition, and the offsets that are left to compare. */
    static final class Pair {
        private final TopicJob job;
        private final TopicIdPartition source;
        private final TopicIdPartition target;
        private final long end;
        private long next;
        private Iterator<SourceBatch> batches = Collections.emptyIterator();
        private final Deque<RawRecord> expected = new ArrayDeque<>();

        /** Of the last batch of the source that was compared. */
        EpochMark epoch = EpochMark.NONE;

        private boolean differs;

        Pair(TopicJob job, TopicIdPartition source, long from, long end) {
            this.job = job;
            this.source = source;
            this.target = new TopicIdPartition(job.target.topicId(), source.partition(), job.target.name());
            this.next = from;
            this.end = end;
        }
    }

    Comparison(Leaders readers, Leaders writers) {
        this.sources = new BatchReader(readers);
        this.targets = new BatchReader(writers);
        this.console = writers.console();
    }

    /**
     * Tells the job of the first difference in each partition. What retention has deleted on one side is none, and nor is what
     * compaction may have removed. Returns how many records are equal.
     */
    long run(List<Pair> pairs) throws IOException, InterruptedException {
        long equal = 0;
        for (List<Pair> open = unfinished(pairs); !open.isEmpty(); open = unfinished(pairs)) {
            Map<TopicIdPartition, BatchReader.Range> ranges = new LinkedHashMap<>();
            open.forEach(pair -> ranges.put(pair.source, new BatchReader.Range(pair.next, pair.end)));
            var chunks = sources.fetch(ranges, Step.MAX_BYTES, IsolationLevel.READ_COMMITTED);
            Map<Pair, Long> limits = new LinkedHashMap<>();
            for (Pair pair : open) {
                BatchReader.Chunk chunk = chunks.get(pair.source);
                if (chunk != null && chunk.isDeleted()) {
                    pair.next = chunk.next();
                } else if (chunk != null && !chunk.isEmpty()) {
                    pair.batches = chunk.batches().iterator();
                    pair.expected.clear();
                    pair.epoch = chunk.last();
                    limits.put(pair, chunk.next());
                }
            }
            equal += matchTargets(limits);
            console.progress(equal + " records compared");
        }
        return equal;
    }

    private static List<Pair> unfinished(List<Pair> pairs) {
        return pairs.stream()
                .filter(pair -> pair.next < pair.end && !pair.differs)
                .toList();
    }

    private long matchTargets(Map<Pair, Long> limits) throws IOException, InterruptedException {
        long equal = 0;
        while (!limits.isEmpty()) {
            Map<TopicIdPartition, BatchReader.Range> ranges = new LinkedHashMap<>();
            limits.forEach((pair, limit) -> ranges.put(pair.target, new BatchReader.Range(pair.next, limit)));
            var chunks = targets.fetch(ranges, Step.MAX_BYTES, IsolationLevel.READ_UNCOMMITTED);
            for (Pair pair : List.copyOf(limits.keySet())) {
                BatchReader.Chunk chunk = chunks.get(pair.target);
                equal += chunk == null ? 0 : match(pair, chunk);
                if (pair.differs || pair.next >= limits.getOrDefault(pair, 0L)) {
                    limits.remove(pair);
                    pair.batches = Collections.emptyIterator();
                    pair.expected.clear();
                }
            }
        }
        return equal;
    }

    private long match(Pair pair, BatchReader.Chunk chunk) throws IOException {
        Config settings = pair.job.sides.targetSettings();
        boolean mayLack = chunk.isDeleted()
                || settings == null
                || TargetRules.of(settings).isCompacted();
        long equal = 0;
        for (SourceBatch batch : chunk.batches()) {
            for (RawRecord found : targets.recordsOf(batch)) {
                if (found.offset() >= chunk.from() && found.offset() < chunk.next()) {
                    RawRecord wanted = skipTo(pair, found.offset(), mayLack);
                    if (wanted == null || wanted.offset() > found.offset()) {
                        check(pair.job.sides.maySourceBeCompacted(), pair, found.offset());
                    } else {
                        check(pair.expected.remove().isLike(found), pair, found.offset());
                        equal++;
                    }
                }
            }
        }
        var unused = skipTo(pair, chunk.next(), mayLack);
        pair.next = chunk.next();
        return equal;
    }

    /** Returns the source's first record from the offset on. The target has none of those before it. */
    private @Nullable RawRecord skipTo(Pair pair, long offset, boolean mayLack) throws IOException {
        while (true) {
            RawRecord first = pair.expected.peek();
            if (first == null && pair.batches.hasNext()) {
                pair.expected.addAll(sources.recordsOf(pair.batches.next()));
            } else if (first == null || first.offset() >= offset) {
                return first;
            } else {
                check(pair.expected.remove().offset() < pair.next || mayLack, pair, first.offset());
            }
        }
    }

    private static void check(boolean isRight, Pair pair, long offset) {
        if (!isRight && !pair.differs) {
            pair.differs = true;
            pair.job.onDifference(pair.source.topicPartition() + " and its copy differ at offset " + offset);
        }
    }
}
