package io.highwater.cli.demo;

import io.highwater.broker.boot.StartRefusedException;
import io.highwater.cli.local.BackgroundNodes;
import io.highwater.cli.local.ClusterFolder;
import io.highwater.cli.local.NodeHttp;
import io.highwater.cli.local.Polling;
import io.highwater.scheduling.Retry;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The lesson's partition, through the HTTP API. Leader, ISR and offsets are those of the last {@link #read}. */
final class LessonPartition {
    private static final Duration MAX_CALL = Duration.ofSeconds(60);

    private final ClusterFolder folder;
    private final BackgroundNodes nodes;
    private final NodeHttp http;
    private JsonObject state = new JsonObject();
    private List<Integer> running = List.of();

    LessonPartition(ClusterFolder folder) {
        this.folder = folder;
        this.nodes = new BackgroundNodes(folder);
        this.http = new NodeHttp(folder);
    }

    void await(String what, Retry.Attempt<Boolean, IOException> check) throws IOException, InterruptedException {
        if (!Polling.until(LessonCluster.MAX_WAIT, check)) {
            throw new StartRefusedException("waited " + LessonCluster.MAX_WAIT.toSeconds() + " s for " + what + ": see "
                    + folder.path() + "/node-*/broker.log");
        }
    }

    List<Integer> runningBrokers() throws IOException {
        return nodes.running().keySet().stream()
                .filter(LessonCluster.BROKERS::contains)
                .toList();
    }

    /** Asks the first broker that runs, and returns whether it has answered. */
    boolean read() throws IOException {
        running = runningBrokers();
        if (running.isEmpty()) {
            throw new StartRefusedException("no broker runs: highwater lesson start ID");
        }
        Optional<JsonObject> answer = get(running.get(0), "partitions/fruit/0");
        state = answer.orElse(state);
        return answer.isPresent();
    }

    /** False unless each running broker has reported its own offsets. */
    boolean readWithOffsets() throws IOException {
        return read() && running.stream().allMatch(id -> replica(id).getBoolean("known", false));
    }

    int leader() {
        return state.getInteger("leader");
    }

    List<Integer> isr() {
        return state.getJsonArray("isr").stream().map(Integer.class::cast).toList();
    }

    boolean lags(int id) {
        return replica(id).getLong("lagRecords", 0L) > 0;
    }

    void print(PrintStream out) {
        String isr = isr().stream().map(String::valueOf).collect(Collectors.joining(","));
        out.println("leader " + (leader() < 0 ? "none" : Integer.toString(leader())) + "   leader epoch "
                + state.getInteger("leaderEpoch") + "   ISR " + (isr.isEmpty() ? "empty" : isr));
        for (int id : LessonCluster.BROKERS) {
            String offsets = "LEO " + replica(id).getLong("logEnd") + "   HW "
                    + replica(id).getLong("highWatermark");
            out.println("broker " + id + "   " + (running.contains(id) ? offsets : "down"));
        }
    }

    /** Sends a command of step mode to the leader. */
    void step(String verb, String parameters) throws IOException {
        String path = "/api/step/" + verb + "?broker=" + leader() + parameters;
        if (http.call(leader(), "POST", path, MAX_CALL).isEmpty()) {
            throw new StartRefusedException("broker " + leader() + " has not answered " + path);
        }
    }

    boolean leaderHoldsFetches() throws IOException {
        return !followersIn("holding").isEmpty();
    }

    /** Whether a fetch of this follower waits at the leader now. */
    boolean isHeld(int follower) throws IOException {
        return followersIn("held").contains(follower);
    }

    private List<Integer> followersIn(String list) throws IOException {
        return get(leader(), "step").stream()
                .flatMap(report -> objects(report, list))
                .filter(hold -> hold.getInteger("leader") == leader())
                .map(hold -> hold.getInteger("follower"))
                .toList();
    }

    private JsonObject replica(int id) {
        return objects(state, "replicas")
                .filter(replica -> replica.getInteger("broker") == id)
                .findFirst()
                .orElseGet(JsonObject::new);
    }

    private static Stream<JsonObject> objects(JsonObject owner, String list) {
        return owner.getJsonArray(list).stream().map(JsonObject.class::cast);
    }

    private Optional<JsonObject> get(int id, String path) throws IOException {
        return http.call(id, "GET", "/api/" + path, MAX_CALL).map(JsonObject::new);
    }
}
