package io.highwater.benchmark.nodes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A network namespace that forwards and filters all packets between hosts. Each node is a host with a namespace of its
 * own. The namespace of this process is the host of the clients, so it must be a new one. No link leads anywhere else.
 */
public final class PacketRouter {
    /** The host of this process. The other hosts have the ids of their nodes. */
    private static final int CLIENTS = 9;

    private static final int ROUTER = 0;
    private static final Pattern NO_HITS = Pattern.compile("\\bpackets 0\\b");

    private final Workspace workspace;
    private final Path directory;

    PacketRouter(Workspace workspace, Path directory) {
        this.workspace = workspace;
        this.directory = directory;
    }

    /** The name of the router's interface to a host. */
    private static String link(int host) {
        return "host" + host;
    }

    void connect(List<Integer> nodes) throws Exception {
        if (Files.readAllLines(Path.of("/proc/net/route")).size() > 1) {
            throw new IOException("this network namespace has routes: the router needs a new one");
        }
        createNamespace(ROUTER);
        run(ROUTER, "echo 1 > /proc/sys/net/ipv4/ip_forward");
        plugIn(CLIENTS);
        for (int node : nodes) {
            createNamespace(node);
            plugIn(node);
        }
    }

    /** Drops all packets between a host and the other hosts of the list. */
    public void cutOff(int host, List<Integer> hosts) throws Exception {
        List<String> lines = new ArrayList<>(List.of(
                "add table ip faults",
                "add counter ip faults hits",
                "add chain ip faults passing { type filter hook forward priority 0; }"));
        for (int other : hosts) {
            if (other != host) {
                lines.add(dropRule(host, other));
                lines.add(dropRule(other, host));
            }
        }
        Path rules = Files.write(directory.resolve("rules.nft"), lines);
        output(ROUTER, List.of("nft", "-f", rules.toString()));
    }

    private static String dropRule(int from, int to) {
        return "add rule ip faults passing iifname " + link(from) + " oifname " + link(to) + " counter name hits drop";
    }

    /** Ends the cut. Fails if it has met no packet, because then no fault was measured. */
    public void heal() throws Exception {
        List<String> counter = run(ROUTER, "nft list counter ip faults hits; nft delete table ip faults");
        if (counter.stream().anyMatch(NO_HITS.asPredicate())) {
            throw new IOException("the fault has met no packet");
        }
    }

    String address(int host) {
        return subnet(host) + 2;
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
