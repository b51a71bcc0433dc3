package io.highwater.testkit;

import io.highwater.broker.config.SettingTable;
import io.highwater.scheduling.Clock;
import io.highwater.scheduling.ThreadPool;
import io.highwater.scheduling.Threads;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;
import org.slf4j.LoggerFactory;

/** The program of the {@link ChildJvm}. It ends with its input, so also if its parent is killed. */
final class ChildMain {
    static final String CREATE = "create";
    static final String START = "start";
    static final String STOP = "stop";
    static final String CLOSE = "close";
    static final String DONE = "done";

    /** No response: the child asks its parent for {@link JavaHeartbeats}. */
    static final String HEARTBEATS = "heartbeats";

    /** The child asks its parent for {@link ClosedConsumers}. Only a closed member gets a response. */
    static final String WATCH_MEMBER = "watch-member";

    static final String IS_MEMBER_CLOSED = "is-member-closed";
    static final String MEMBER_CLOSED = "member-closed";

    private static final String REFUSED = "refused";

    /** For ending the clusters, so that their files can be deleted. */
    private static final long MAX_END_SECONDS = 10;

    private final Map<String, PlainBrokers> clusters = new HashMap<>();
    private final ExecutorService worker = ThreadPool.single("highwater-child", ThreadPool.LIMITED_BY_CALLER);
    private int created;

    private ChildMain() {}

    /** The argument is its own temporary directory, which it deletes. */
    public static void main(String[] arguments) throws IOException {
        FirstStart.prepareInChild();
        JavaHeartbeats.forwardTo(group -> send(ChildLines.of(HEARTBEATS, List.of(group))));
        ClosedConsumers.forwardTo((verb, words) -> send(ChildLines.of(verb, words)));
        ChildMain child = new ChildMain();
        child.worker.execute(ChildMain::initialiseLibraries);
        Runtime.getRuntime().addShutdownHook(Threads.create("highwater-end", () -> child.end(Path.of(arguments[0]))));
        try (BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
            requests.lines().forEach(line -> child.onWords(ChildLines.words(line)));
        } finally {
            System.exit(0);
        }
    }

    /** What each start needs, and can be done before the first request. */
    private static void initialiseLibraries() {
        var unused = List.of(
                LoggerFactory.getILoggerFactory(),
                ApiKeys.PRODUCE,
                Errors.NONE,
                SettingTable.BROKER,
                ManagementFactory.getPlatformMBeanServer());
    }

    private void onWords(List<String> words) {
        if (words.get(0).equals(MEMBER_CLOSED)) {
            ClosedConsumers.add(words.get(1));
        } else {
            worker.execute(() -> answer(words));
        }
    }

    private void answer(List<String> request) {
        byte[] response;
        try {
            response = ChildLines.of(DONE, run(request.get(0), request.subList(1, request.size())));
        } catch (RuntimeException | Error e) {
            response = ChildLines.of(REFUSED, List.of(Utils.stackTrace(e)));
        }
        send(response);
    }

    private static void send(byte[] line) {
        System.err.writeBytes(line); // the stream of the log, so that their lines do not mix
        System.err.flush();
    }

    private List<String> run(String verb, List<String> words) {
        if (verb.equals(CREATE)) {
            PlainBrokers brokers = new PlainBrokers.Here(new ClusterPlan(words).start());
            String id = Integer.toString(++created);
            clusters.put(id, brokers);
            return Stream.concat(Stream.of(id), brokers.addresses().stream()).toList();
        }
        PlainBrokers brokers = Objects.requireNonNull(clusters.get(words.get(0)), "the cluster is closed");
        switch (verb) {
            case START -> brokers.start(Integer.parseInt(words.get(1)));
            case STOP -> brokers.stop(Integer.parseInt(words.get(1)));
            case CLOSE -> {
                clusters.remove(words.get(0));
                brokers.close();
            }
            default -> throw new IllegalArgumentException(verb);
        }
        return List.of();
    }

    private void end(Path directory) {
        var closed = CompletableFuture.runAsync(() -> clusters.values().forEach(PlainBrokers::close), worker);
        Clock.SYSTEM
                .orTimeout(closed, TimeUnit.SECONDS.toMillis(MAX_END_SECONDS))
                .whenComplete((done, failure) -> Directories.delete(directory))
                .join();
    }
}
