package io.highwater.cli.copy;

import io.highwater.cli.backup.BackupConsole;
import io.highwater.cli.client.Shortfalls;
import io.highwater.cli.transfer.ClusterAccess;
import io.highwater.cli.transfer.LogBounds;
import io.highwater.storage.log.MoveState;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** What all sessions of one command share. The clusters may be the same. */
final class CopyRun {
    /** Tests and quotas know the connections of these commands by it. */
    static final String CLIENT_ID = "highwater-copy";

    final ClusterAccess from;
    final ClusterAccess to;
    final BackupConsole console;
    final Shortfalls shortfalls = new Shortfalls();
    private final Map<String, Tally> tallies = new ConcurrentHashMap<>();

    CopyRun(ClusterAccess from, ClusterAccess to) {
        this.from = from;
        this.to = to;
        this.console = to.retries().console();
    }

    /** Ends a refusal. */
    static String alternatives(MoveState move) {
        return move == MoveState.NONE
                ? "Copy into a new topic; --again copies the whole range once more into this one"
                : "To copy the topic anew, delete its target, if you need none of the records that only it has";
    }

    Tally tallyOf(CopyRequest request) {
        return tallies.computeIfAbsent(request.source(), unused -> new Tally());
    }

    /** Once for each topic. */
    void note(CopyRequest request, String sentence) {
        if (tallyOf(request).isNews(sentence)) {
            console.note(sentence);
        }
    }

    void print(String line) {
        console.result(line, List.of(line));
    }

    /** @param log as it was when the run began: later transactions hold back nothing that was asked for */
    void onEnd(CopyRequest request, LogBounds log, long reached) {
        shortfalls.onEnd(log.partition().topicPartition(), reached, Math.min(log.highWatermark(), request.endOffset()));
    }

    /** Prints what the target lacks, and returns the exit code. */
    int end() {
        shortfalls.sentences().forEach(this::print);
        return shortfalls.exitCode();
    }
}
