package io.highwater.replication.simulation.links;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * One case of the sweep. Broker 1 is the first active controller, if that is not separate.
 *
 * @param links the broken ones, such as "12 31" for those from 1 to 2 and from 3 to 1; 0 is a separate controller
 * @param victim the broker of the second fault
 * @param isBefore whether the second fault begins before the links break
 * @param hasSingles whether each broker also has a partition without other replicas, so that it cannot leave as a whole
 */
record Scenario(
        boolean isCombined,
        String links,
        Loss loss,
        long lastsMs,
        Second second,
        int victim,
        boolean isBefore,
        boolean hasSingles) {

    /** What a broken link from a to b loses. */
    enum Loss {
        /** All packets from a to b, so no connection between the two works. */
        PACKETS,
        /** All packets of connections that a makes to b. Those that b makes work. */
        CONNECTIONS
    }

    /** The second fault. It ends well after the links are back. */
    enum Second {
        NONE,
        /** The process dies, and its logs lose their last records. */
        KILL,
        HUNG_DISK,
        FULL_DISK
    }

    private static final List<String> LINKS = List.of("12", "21", "13", "31", "23", "32");

    static Scenario of(boolean isCombined, String links, Loss loss, long lastsMs) {
        return new Scenario(isCombined, links, loss, lastsMs, Second.NONE, 0, false, false);
    }

    Scenario with(Second fault, int broker, boolean before) {
        return new Scenario(isCombined, links, loss, lastsMs, fault, broker, before, hasSingles);
    }

    Scenario withSingles() {
        return new Scenario(isCombined, links, loss, lastsMs, second, victim, isBefore, true);
    }

    /** The whole product, always in the same order. */
    static List<Scenario> all() {
        List<Scenario> all = new ArrayList<>();
        for (long lastsMs : List.of(2_000, 5_000, 50_000)) {
            for (int set = 0; set < 1 << LINKS.size(); set++) {
                String links = links(set);
                for (Loss loss : Loss.values()) {
                    addSecondFaults(all, of(true, links, loss, lastsMs), 3);
                    addSecondFaults(all, of(false, links, loss, lastsMs), 1); // the brokers are alike
                }
                boolean isMutual = (set & 0b010101) << 1 == (set & 0b101010);
                if (isMutual) {
                    addSecondFaults(all, of(false, (links + " 10 01").trim(), Loss.PACKETS, lastsMs), 3);
                    addSecondFaults(all, of(false, (links + " 10 20 30").trim(), Loss.PACKETS, lastsMs), 1);
                }
            }
        }
        return all;
    }

    private static String links(int set) {
        return IntStream.range(0, LINKS.size())
                .filter(bit -> (set >> bit & 1) == 1)
                .mapToObj(LINKS::get)
                .collect(Collectors.joining(" "));
    }

    private static void addSecondFaults(List<Scenario> all, Scenario alone, int victims) {
        all.add(alone);
        all.add(alone.withSingles());
        for (int victim = 1; victim <= victims; victim++) {
            for (boolean isBefore : List.of(true, false)) {
                all.add(alone.with(Second.KILL, victim, isBefore));
                for (Second fault : List.of(Second.HUNG_DISK, Second.FULL_DISK)) {
                    all.add(alone.with(fault, victim, isBefore));
                    all.add(alone.with(fault, victim, isBefore).withSingles());
                }
            }
        }
    }

    @Override
    public String toString() {
        return (isCombined ? "combined" : "separate") + ", " + loss + " [" + links + "] for " + lastsMs / 1_000 + " s"
                + (second == Second.NONE ? "" : ", " + second + " of " + victim + (isBefore ? " before" : " during"))
                + (hasSingles ? ", singles" : "");
    }
}
