package io.highwater.benchmark.nodes;

import io.highwater.harness.ChildProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * A network namespace that forwards and filters all packets between hosts. Each node is a host with a namespace of its
 * own. The namespace of this process is the host of the clients, so it must be a new one. No link leads anywhere else.
 */
public final class PacketRouter {
    /** The host of this process. The other hosts have the ids of their nodes. */
    public static final int CLIENTS = 9;

    private static final int ROUTER = 0;
    private static final Pattern NO_HITS = Pattern.compile("\\bpackets 0\\b");

    private final Workspace workspace;
    private final Path directory;
    private final Map<Integer, Integer> moves = new HashMap<>();

    PacketRouter(Workspace workspace, Path directory) {
        this.workspace = workspace;
        this.directory = directory;
    }

    /** The name of the router's interface to a host. */
    public static String link(int host) {
        return "host" + host;
    }

    void connect(List<Integer> nodes) throws Exception {
        if (Files.readAllLines(Path.of("/proc/net/route")).size() > 1) {
            throw new IOException("this network namespace has routes: the router needs a new one");
        }
        createNamespace(ROUTER);
        // Without the second, the router would send only one ICMP error a second.
        run(ROUTER, "cd /proc/sys/net/ipv4; echo 1 > ip_forward; echo 0 > icmp_ratemask");
        plugIn(CLIENTS);
        for (int node : nodes) {
            createNamespace(node);
            plugIn(node);
        }
    }

    /** Applies an action of nftables to the forwarded packets that have one of the matches. */
    public void filter(List<String> matches, String action) throws Exception {
        List<String> lines = new ArrayList<>(List.of(
                "add table ip faults",
                "add counter ip faults hits",
                "add chain ip faults passing { type filter hook forward priority 0; }"));
        matches.forEach(match -> lines.add("add rule ip faults passing " + match + " counter name hits " + action));
        Path rules = Files.write(directory.resolve("rules.nft"), lines);
        output(ROUTER, List.of("nft", "-f", rules.toString()));
    }

    /** Ends the filter. Fails if it has met no packet, because then no fault was measured. */
    public void heal() throws Exception {
        List<String> counter = run(ROUTER, "nft list counter ip faults hits; nft delete table ip faults");
        if (counter.stream().anyMatch(NO_HITS.asPredicate())) {
            throw new IOException("the fault has met no packet");
        }
    }

    /** From now on, packets between these hosts take half of the round trip in each direction. */
    public void delay(List<Integer> hosts, int roundTripMs) throws Exception {
        List<String> command = new ArrayList<>(enter(ROUTER));
        command.addAll(DelayLine.command(roundTripMs / 2));
        Path log = workspace.log("delay");
        ChildProcess line = workspace.start(command, log);
        Poll.until("the device " + DelayLine.DEVICE, () -> {
            if (!line.isRunning()) {
                throw new IOException("cannot delay packets (see " + log + ")");
            }
            return run(ROUTER, "ip -brief link").stream().anyMatch(link -> link.startsWith(DelayLine.DEVICE));
        });
        // What comes back from the device matches no rule, and so takes the usual route.
        StringBuilder script = new StringBuilder("""
                cd /proc/sys/net/ipv4/conf; echo 0 > all/rp_filter; echo 0 > DEVICE/rp_filter
                ip link set dev DEVICE txqueuelen 10000 up
                ip route add default dev DEVICE table 1
                """.replace("DEVICE", DelayLine.DEVICE));
        for (int from : hosts) {
            for (int to : hosts) {
                script.append("ip rule add iif " + link(from) + " to " + address(to) + " table 1\n");
            }
        }
        run(ROUTER, script.toString());
    }

    /** The open connections of a host, as {@code ss} prints them. */
    public List<String> connections(int host) throws Exception {
        return run(host, "ss -Htn state established");
    }

    /** Gives a host its next address. Packets to the old one vanish. */
    void move(int host) throws Exception {
        run(ROUTER, "ip route add blackhole " + address(host));
        moves.merge(host, 1, Integer::sum);
        run(host, "ip address flush dev uplink; " + addressCommands(host));
    }

    String address(int host) {
        return subnet(host) + (2 + moves.getOrDefault(host, 0));
    }

    /** The words before a command that is to run on a host. */
    List<String> enter(int host) {
        return host == CLIENTS ? List.of() : List.of("nsenter", "--net=" + namespace(host));
    }

    private void createNamespace(int host) throws Exception {
        output(CLIENTS, List.of("unshare", "--net=" + Files.createFile(namespace(host)), "true"));
    }

    private void plugIn(int host) throws Exception {
        String link = link(host);
        List<String> pair = List.of("ip", "link", "add", "uplink", "type", "veth", "peer", "name", link, "netns");
        List<String> command = new ArrayList<>(pair);
        command.add(namespace(ROUTER).toString());
        output(host, command);
        run(ROUTER, "ip address add " + subnet(host) + "1/24 dev " + link + "; ip link set " + link + " up");
        run(host, "ip link set lo up; ip link set uplink up; " + addressCommands(host));
    }

    private String addressCommands(int host) {
        return "ip address add " + address(host) + "/24 dev uplink; ip route add default via " + subnet(host) + "1";
    }

    /** In the range that is reserved for benchmarks. */
    private static String subnet(int host) {
        return "198.18." + host + ".";
    }

    private Path namespace(int host) {
        return directory.resolve("namespace-" + host);
    }

    private List<String> run(int host, String script) throws Exception {
        return output(host, List.of("sh", "-ec", script));
    }

    private List<String> output(int host, List<String> words) throws Exception {
        List<String> command = new ArrayList<>(enter(host));
        command.addAll(words);
        Path log = workspace.log("router");
        Files.deleteIfExists(log);
        workspace.run(command, log);
        return Files.readAllLines(log);
    }
}
