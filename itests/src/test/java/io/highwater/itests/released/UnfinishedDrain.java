package io.highwater.itests.released;

import static io.highwater.itests.released.BuildCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.NodeProcess;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;

/** What the balancer stores from 0.4 on: requests to drain and to balance, and a move off a broker that has died. */
final class UnfinishedDrain {
    private static final String TOPIC = "leaving";

    private UnfinishedDrain() {}

    /** Broker 2 holds the fetches of the move until it is killed, so the move can never end. */
    static void leave(NodeProcess staying, NodeProcess drained, Admin admin, CommandLine commands) throws Exception {
        String address = staying.address();
        admin.createTopics(List.of(new NewTopic(TOPIC, Map.of(0, List.of(2)))))
                .all()
                .get();
        Clients.writeNumbered(address, TOPIC, 0, 1, Map.of());
        new HttpSurface(new TreeSet<>()).post(drained.http("/api/step/hold?broker=2&follower=1"), "");
        assertThat(commands.ask(address, "drain", "2", "--no-wait", "--unregister", "--allow-fewer-racks"))
                .contains("The request is stored");
        eventually()
                .alias("the move begins")
                .until(() -> !admin.listPartitionReassignments()
                        .reassignments()
                        .get()
                        .isEmpty());
        drained.close();
        eventually()
                .alias("broker 2 is fenced")
                .until(() -> admin.describeCluster().nodes().get().size() == 1);
        assertThat(commands.ask(address, "balance", "--no-wait")).contains("The request is stored");
    }

    /** Lists what {@code drain --status} shows of it, without what time alone changes. */
    static Set<String> status(String address, CommandLine commands) {
        JsonObject status = new JsonObject(commands.ask(address, "drain", "--status", "--json"));
        Set<String> lines = new TreeSet<>(Set.of("balance " + status.getString("balance")));
        addEach(lines, "drain", status, "drains", "broker", "replicas", "unregister");
        addEach(
                lines,
                "move",
                status.getJsonObject("moves"),
                "running",
                "topic",
                "partition",
                "to",
                "adding",
                "forDrain");
        return lines;
    }

    private static void addEach(Set<String> lines, String kind, JsonObject parent, String array, String... fields) {
        for (Object each : parent.getJsonArray(array)) {
            StringBuilder line = new StringBuilder(kind);
            for (String field : fields) {
                line.append(' ').append(field).append('=').append(((JsonObject) each).getValue(field));
            }
            lines.add(line.toString());
        }
    }
}
