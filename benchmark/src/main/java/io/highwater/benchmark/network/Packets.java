package io.highwater.benchmark.network;

import static java.util.stream.Collectors.joining;

import io.highwater.benchmark.nodes.PacketRouter;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Some of the packets that the router forwards: those that have one of these matches of nftables. */
record Packets(List<String> matches) {
    /** The JVM's sockets show their addresses as {@code [::ffff:198.18.1.2]}. */
    private static final Pattern ENDPOINT = Pattern.compile("(\\d+\\.\\d+\\.\\d+\\.\\d+)]?:(\\d+)");

    static Packets oneWay(List<Integer> from, List<Integer> to) {
        return new Packets(List.of("iifname " + links(from) + " oifname " + links(to)));
    }

    static Packets between(List<Integer> some, List<Integer> others) {
        return oneWay(some, others).plus(oneWay(others, some));
    }

    /** Both directions of the connections that some hosts make to a port of others. */
    static Packets toPort(List<Integer> from, List<Integer> to, int port) {
        return oneWay(from, to).with("tcp dport " + port).plus(oneWay(to, from).with("tcp sport " + port));
    }

    /** Those of these packets that also have the match. */
    Packets with(String match) {
        return new Packets(matches.stream().map(each -> each + " " + match).toList());
    }

    /** Those of these packets that belong to the connections in the lines of {@code ss}. */
    Packets ofConnections(List<String> lines) {
        List<String> flows = new ArrayList<>();
        for (String line : lines) {
            List<MatchResult> ends = ENDPOINT.matcher(line).results().toList();
            if (ends.size() == 2) {
                flows.add(end(ends.get(0)) + " . " + end(ends.get(1)));
                flows.add(end(ends.get(1)) + " . " + end(ends.get(0)));
            }
        }
        if (flows.isEmpty()) {
            throw new IllegalStateException("ss shows no connection: " + lines);
        }
        return with("ip saddr . tcp sport . ip daddr . tcp dport " + set(flows.stream()));
    }

    private Packets plus(Packets more) {
        return new Packets(
                Stream.concat(matches.stream(), more.matches.stream()).toList());
    }

    private static String end(MatchResult endpoint) {
        return endpoint.group(1) + " . " + endpoint.group(2);
    }

    private static String links(List<Integer> hosts) {
        return set(hosts.stream().map(PacketRouter::link));
    }

    private static String set(Stream<String> members) {
        return members.distinct().collect(joining(", ", "{ ", " }"));
    }
}
