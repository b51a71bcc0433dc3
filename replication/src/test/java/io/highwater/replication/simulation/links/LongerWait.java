package io.highwater.replication.simulation.links;

import io.highwater.replication.simulation.links.Scenario.Loss;
import io.highwater.replication.simulation.links.Scenario.Second;
import java.util.Arrays;
import java.util.Optional;

/** The known ways in which early steps make the writer of a partition wait longer than Kafka's timeouts would. */
enum LongerWait {
    /**
     * A broker that can make no connection is fenced, while its followers still reach it. A write that is on its way there
     * waits until the link returns or the request times out. The writers of the other partitions gain more than that.
     */
    LEADER_DEPOSED_UNAWARES,

    /**
     * A leader has removed the follower that could not reach it, and dies. Its only successor is one that this follower
     * cannot reach either. Had the follower stayed, it would have been elected, and the other one reaches it. When the
     * leader chooses, nothing shows that it will die.
     */
    REMOVED_FOLLOWER_WAS_THE_BETTER_SUCCESSOR,

    /** The active controller resigns for its hung disk. Then a link breaks, which is now a broker's link to the controller. */
    CONTROLLER_HAS_MOVED_BEHIND_THE_LINK,

    /**
     * The write waits for a hung disk or a link in both runs, and ends about a second later. A hung broker that has handed
     * over anything refuses connections, so that its clients leave. Where it had to stay leader, its followers then try
     * only once a second, while without that their fetches wait there already. And after the links return, it hands over
     * only when the others have been well for a second.
     */
    HUNG_DISK_ADDS_A_SECOND,

    /** The same wait before a hand-over, for a broker with a full disk that rejoins first when long broken links return. */
    FULL_DISK_ADDS_A_SECOND;

    /** The longest pause between two attempts to connect: a link that returns is used up to so much later. */
    static final long TOLERANCE_MS = 1_000;

    static Optional<LongerWait> of(Scenario scenario, Trial early, Trial late) {
        return Arrays.stream(values())
                .filter(kind -> kind.explains(scenario, early, late))
                .findFirst();
    }

    private boolean explains(Scenario scenario, Trial early, Trial late) {
        long longerMs = early.longerThanMs(late);
        boolean isOneWay = scenario.loss() == Loss.CONNECTIONS;
        boolean isNoWorseInAll = early.waitMs() <= late.waitMs() + TOLERANCE_MS;
        return switch (this) {
            case LEADER_DEPOSED_UNAWARES ->
                isOneWay
                        && scenario.second() == Second.NONE
                        && early.leaderChanges() > late.leaderChanges()
                        && longerMs <= Writer.REQUEST_TIMEOUT_MS + TOLERANCE_MS
                        && isNoWorseInAll;
            case REMOVED_FOLLOWER_WAS_THE_BETTER_SUCCESSOR ->
                isOneWay && scenario.second() == Second.KILL && !scenario.isBefore() && isNoWorseInAll;
            case CONTROLLER_HAS_MOVED_BEHIND_THE_LINK ->
                scenario.second() == Second.HUNG_DISK
                        && scenario.isCombined()
                        && scenario.victim() == 1
                        && scenario.isBefore()
                        && isNoWorseInAll;
            case HUNG_DISK_ADDS_A_SECOND -> scenario.second() == Second.HUNG_DISK && longerMs <= 3 * TOLERANCE_MS / 2;
            case FULL_DISK_ADDS_A_SECOND ->
                scenario.second() == Second.FULL_DISK
                        && scenario.lastsMs() >= 50_000
                        && longerMs <= 3 * TOLERANCE_MS / 2;
        };
    }
}
