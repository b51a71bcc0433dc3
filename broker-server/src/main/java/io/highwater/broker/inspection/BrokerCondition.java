package io.highwater.broker.inspection;

import org.jspecify.annotations.Nullable;

/** Whether a broker can do its job, by its own judgement. A disk that is only busy is well. Nodes exchange the names. */
public enum BrokerCondition {
    WELL("it is well"),
    DISK_HANGS("a disk hangs"),
    DISK_CRAWLS("a disk crawls"),
    DISK_FULL("a disk is full"),
    CUT_OFF("it has lost the controller and its followers"),
    HANDED_OVER("it has handed over partitions"),
    /** For a reason that this release does not know. */
    UNWELL("it says that it is not well");

    private final String clause;

    BrokerCondition(String clause) {
        this.clause = clause;
    }

    /** By its name. */
    public static BrokerCondition named(@Nullable String name) {
        for (BrokerCondition each : values()) {
            if (each.name().equals(name)) {
                return each;
            }
        }
        return UNWELL;
    }

    /** In words, about "it". */
    public String clause() {
        return clause;
    }
}
