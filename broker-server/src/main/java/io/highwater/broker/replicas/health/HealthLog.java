package io.highwater.broker.replicas.health;

import io.highwater.replication.health.Trouble;
import io.highwater.replication.health.Verdict;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Puts verdicts into words, and logs what has changed. For one thread. */
final class HealthLog {
    private static final String CUT_OFF =
            "it has lost the controller and all its followers, so other brokers may lead its partitions";

    private final Consumer<String> warn;
    private Verdict last = Verdict.WELL;
    private @Nullable String awayFor;

    /** @param warn must not wait for the log file */
    HealthLog(Consumer<String> warn) {
        this.warn = warn;
    }

    /** @param disk what the worst disk does, if it is stalled */
    void onVerdict(Verdict now, @Nullable String disk) {
        if (now.isAway() && !last.isAway()) {
            awayFor = cause(now, disk);
            String step = now.wantsFence()
                    ? "asks to be fenced"
                    : "gives up " + now.givenUp().size() + " of its replicas";
            warn.accept(awayFor + ": this broker " + step + ", so that others take over. It returns when that has been"
                    + " over for " + now.returnAfterMs() / 1_000 + " s");
        } else if (!now.isAway() && last.isAway()) {
            warn.accept("this broker takes back its work: its trouble is over, or a partition needs it");
        }
        if (now.neededBy() != null && last.neededBy() == null && now.trouble() != Trouble.DISK_FULL) {
            warn.accept(
                    cause(now, disk) + ", but this broker keeps " + now.neededBy() + " and all other partitions that"
                            + " have too few other in-sync replicas on brokers that say that they are well, or records that it"
                            + " has acknowledged with acks=1 and the followers lack");
        }
        if (now.service() != last.service()) {
            warn.accept(
                    switch (now.service()) {
                        case FULL -> "this broker serves clients as usual again";
                        case HOLDS_ACKNOWLEDGEMENTS ->
                            "this broker makes writes with acks=1 wait for the followers: after a pause or lost contact, other brokers may lead its partitions";
                        case READS_ONLY, REDIRECTS_READERS ->
                            "this broker refuses writes, except to partitions that only it has: " + CUT_OFF;
                        case NONE -> "this broker refuses writes and sends its clients away: " + CUT_OFF;
                    });
        }
        last = now;
    }

    /** By the last verdict; null if that lets the broker serve. */
    @Nullable
    String whyNotReady() {
        if (last.isCutOff()) {
            return CUT_OFF;
        }
        return last.wantsFence() ? "it has given up its work because " + awayFor : null;
    }

    private static String cause(Verdict now, @Nullable String disk) {
        if (now.trouble() == Trouble.UNREACHED) {
            Set<Integer> sorted = new TreeSet<>(now.silentFollowers());
            return "brokers " + sorted + " cannot fetch from this one";
        }
        return now.trouble() == Trouble.DISK_FULL ? "a log directory is full" : String.valueOf(disk);
    }
}
