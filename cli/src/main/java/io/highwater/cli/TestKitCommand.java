package io.highwater.cli;

import io.highwater.broker.boot.Reason;
import io.highwater.broker.boot.StartRefusedException;
import io.highwater.broker.config.InvalidSettingException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.concurrent.CountDownLatch;

/** {@code highwater testkit}: runs brokers for tests in the foreground, until a signal. */
final class TestKitCommand extends Command {
    private static final int MAX_BROKERS = 5;
    private static final int DEFAULT_PORT = 9092;
    private static final int DEFAULT_HTTP_PORT = 9404;
    private static final String DEFAULT_HOST = "127.0.0.1";
    private static final int MAX_PORT = 65_535;

    private final Option<String> brokers = text("--brokers COUNT", "1 to " + MAX_BROKERS + "; by default 1");
    private final Option<String> topic = text(
            "--topic NAME[:PARTITIONS]",
            "a topic that exists from the start, and that a reset only empties; can be repeated");
    private final Option<Path> apply = StartCommand.applyOption(this);
    private final Option<String> set =
            option("--set NAME=VALUE", "a setting of all brokers; can be repeated", Values::setting);
    private final Option<String> host = text(
            "--host ADDRESS",
            "where the brokers and HTTP listen; by default " + DEFAULT_HOST + ". HTTP has no authentication");
    private final Option<String> basePort = text(
            "--base-port PORT",
            "the first of the brokers' consecutive ports; by default " + DEFAULT_PORT + ", and 0 chooses free ports");
    private final Option<String> httpPort =
            text("--http-port PORT", "by default " + DEFAULT_HTTP_PORT + ", and 0 chooses a free port");
    private final Option<List<String>> advertise = option(
            "--advertise LIST",
            "the addresses that clients get: one host for all, or HOST:PORT of each broker, with commas",
            list -> List.of(list.split(",", -1)));

    TestKitCommand() {
        super(
                Jvm.NODE,
                "WARN",
                "testkit",
                "",
                "run brokers for tests in one process, with faults and resets over HTTP; their data are deleted at its end",
                "0 after a signal, 1 if it cannot start");
    }

    @Override
    int run() throws Exception {
        TestKitPlugin.Wanted wanted = wanted();
        TestKitPlugin plugin = ServiceLoader.load(TestKitPlugin.class)
                .findFirst()
                .orElseThrow(() -> new StartRefusedException("the test kit's jar is not on the class path"));
        CountDownLatch stop = new CountDownLatch(1);
        StopSignals.install(stop::countDown);
        AutoCloseable running;
        try {
            running = plugin.start(wanted, out);
        } catch (IllegalArgumentException | IllegalStateException | InvalidSettingException | AssertionError e) {
            throw new StartRefusedException(Reason.of(e), e);
        }
        try (running) {
            stop.await();
        }
        return 0;
    }

    private TestKitPlugin.Wanted wanted() throws WrongUsageException {
        int count = number(brokers, 1, 1, MAX_BROKERS);
        Map<String, Integer> topics = new LinkedHashMap<>();
        for (String text : topic.values()) {
            refuseIf(!text.matches("[^:]+(:[1-9]\\d{0,4})?"), "--topic takes NAME or NAME:PARTITIONS, not " + text);
            String[] parts = text.split(":", 2);
            topics.put(parts[0], parts.length == 1 ? 0 : Integer.parseInt(parts[1]));
        }
        int firstPort = number(basePort, DEFAULT_PORT, 0, MAX_PORT + 1 - count);
        int http = number(httpPort, DEFAULT_HTTP_PORT, 0, MAX_PORT);
        return new TestKitPlugin.Wanted(
                count,
                host.or(DEFAULT_HOST),
                firstPort,
                http,
                advertise.or(List.of()),
                topics,
                Values.settings(set),
                StartCommand.fileOf(apply));
    }

    private static int number(Option<String> option, int otherwise, int min, int max) throws WrongUsageException {
        return Values.number(
                option.or("" + otherwise), min, max, option + " takes a number from " + min + " to " + max);
    }
}
