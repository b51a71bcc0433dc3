package io.highwater.benchmark.network;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * A row of the section on outages.
 *
 * @param seconds how long the fault lasts; 0 for a planned change
 * @param hasAcksOne whether the producers with {@code acks=1} write too, which makes Highwater wait longer for a broker
 */
public record Outage(Kind kind, int seconds, boolean hasAcksOne) {
    static final int ELECTIONS = 5;

    /** The stop is the last of those that share a cluster, which saves a restart. */
    public static final List<Outage> ALL = all();

    enum Kind {
        CUT("leader cut off"),
        FREEZE("leader frozen"),
        FREEZE_OTHERS("others frozen"),
        ELECTION(ELECTIONS + " elections"),
        REASSIGNMENT("reassignment"),
        STOP("clean stop");

        private final String title;

        Kind(String title) {
            this.title = title;
        }
    }

    private static List<Outage> all() {
        List<Kind> faults = List.of(Kind.CUT, Kind.FREEZE, Kind.FREEZE_OTHERS);
        List<Outage> all = new ArrayList<>();
        for (Kind fault : faults) {
            List.of(3, 6, 15).forEach(seconds -> all.add(new Outage(fault, seconds, true)));
        }
        List.of(Kind.ELECTION, Kind.REASSIGNMENT, Kind.STOP).forEach(change -> all.add(new Outage(change, 0, true)));
        faults.forEach(fault -> all.add(new Outage(fault, 6, false)));
        return List.copyOf(all);
    }

    static Outage named(String name) {
        return ALL.stream()
                .filter(outage -> outage.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no outage '" + name + "'"));
    }

    /** On the command line, and in the file of results. */
    public String name() {
        return kind.name().toLowerCase(Locale.ROOT).replace('_', '-')
                + (seconds > 0 ? "-" + seconds : "")
                + (hasAcksOne ? "" : "-acks-all");
    }

    String title() {
        return kind.title + (seconds > 0 ? ", " + seconds + " s" : "") + (hasAcksOne ? "" : ", only `acks=all`");
    }

    List<NumberedWriter.Client> clients() {
        return List.of(NumberedWriter.Client.values()).stream()
                .filter(client -> hasAcksOne || !client.hasAcksOne())
                .toList();
    }
}
