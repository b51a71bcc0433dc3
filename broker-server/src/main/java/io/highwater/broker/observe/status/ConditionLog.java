package io.highwater.broker.observe.status;

import io.highwater.broker.inspection.Cause;
import io.highwater.broker.inspection.Condition;
import io.highwater.broker.inspection.Condition.Severity;
import io.highwater.broker.inspection.journal.Journal;
import io.highwater.broker.inspection.journal.JournalEntry.Kind;
import io.highwater.scheduling.ThreadPool;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadPoolExecutor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Makes an event and a log line of each {@link Condition} that begins or ends. It logs on a thread of its own, because the
 * node's log file may be on a disk that hangs.
 */
public final class ConditionLog {
    /** The time between two calls of {@link #look}. A shorter condition may leave no line. */
    public static final long PERIOD_MS = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(ConditionLog.class);
    private static final int MAX_WAITING_LINES = 100;

    private final Journal journal;
    private Map<Key, Condition> reported = Map.of();
    private final ThreadPool thread = ThreadPool.single("highwater-conditions", MAX_WAITING_LINES);

    private record Key(String cause, String subject) {}

    public ConditionLog(Journal journal) {
        this.journal = journal;
        thread.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardOldestPolicy());
    }

    /** Reports what has changed since the last call. For one thread. */
    public void look(List<Condition> current) {
        Map<Key, Condition> now = new LinkedHashMap<>();
        for (Condition each : current) {
            Key key = new Key(each.cause(), each.subject());
            Condition before = reported.get(key);
            // A disk that hangs now and then, and crawls in between, is reported once.
            boolean isNews = before == null || (each.has(Severity.FAILED) && !before.has(Severity.FAILED));
            if (isNews) {
                report(each, true);
            }
            now.put(key, before == null || isNews ? each : before);
        }
        reported.forEach((key, before) -> {
            if (!now.containsKey(key)) {
                report(before, false);
            }
        });
        reported = now;
    }

    /** Logs without waiting. Any thread. */
    public void warn(String text) {
        log(Level.WARN, text);
    }

    /** Later lines are dropped. */
    public void close() {
        thread.shutdown();
    }

    private void report(Condition condition, boolean isRaised) {
        boolean waits = condition.has(Severity.WAITING);
        String clause = waits
                ? "this node is not ready: " + condition.text()
                : condition.text().replaceFirst("^it ", "this node ");
        String text;
        Kind kind;
        if (Cause.DISK_STALLED.is(condition.cause())) {
            kind = isRaised ? Kind.DISK_STALLED : Kind.DISK_RECOVERED;
            text = isRaised ? clause : condition.subject() + " works again";
        } else {
            // Some end only because no client has tried for a while.
            kind = isRaised ? Kind.CONDITION_RAISED : Kind.CONDITION_CLEARED;
            String remedy = condition.remedy().isEmpty() ? "" : ". " + condition.remedy();
            text = isRaised ? clause + remedy : "no longer seen: " + clause;
        }
        journal.addOfNode(kind, text);
        log(waits ? Level.INFO : Level.WARN, text);
    }

    private void log(Level level, String text) {
        thread.execute(() -> LOG.atLevel(level).log("{}", text));
    }
}
