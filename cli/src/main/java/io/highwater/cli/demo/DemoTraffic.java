package io.highwater.cli.demo;

import io.highwater.scheduling.Clock;
import io.highwater.scheduling.Threads;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;

/** Runs the clients of the demo until this process or its parent ends. Scripts have the name of this class. */
public final class DemoTraffic {
    /** The line for which {@code highwater demo} waits. */
    public static final String WORKING = "All clients work.";

    private static final int LAG_PER_PARTITION = 75;
    private static final Duration HISTORY = Duration.ofMinutes(2);
    private static final Duration MAX_START = Duration.ofMinutes(2);
    private static final Duration MAX_STOP = Duration.ofSeconds(30);
    private static final long PAUSE_MS = 1_000;

    /** Of each client, so that the log has a bound. */
    private static final int MAX_PRINTED_FAILURES = 100;

    private static volatile boolean isStopping;

    private DemoTraffic() {}

    /** Takes the bootstrap servers, and the id that their cluster must have. */
    public static void main(String[] arguments) throws InterruptedException {
        if (arguments.length != 2) {
            System.err.println("DemoTraffic takes the bootstrap servers and the cluster id");
            System.exit(2);
        }
        System.setProperty("highwater.logging", "true");
        System.getProperties().putIfAbsent("highwater.log.level", "OFF");
        try {
            run(new DemoCluster(arguments[0]), arguments[1]);
        } catch (ExecutionException | KafkaException e) {
            System.err.println("The clients cannot begin: " + e.getMessage());
            System.exit(1);
        }
    }

    private static void run(DemoCluster cluster, String clusterId) throws ExecutionException, InterruptedException {
        // The first process of a container has no parent.
        ProcessHandle owner = ProcessHandle.current().parent().orElse(ProcessHandle.current());
        Instant deadline = Clock.SYSTEM.now().plus(MAX_START);
        cluster.prepare(clusterId, deadline);
        Map<String, Supplier<DemoClient>> clients = clients(cluster);
        CountDownLatch working = new CountDownLatch(clients.size());
        List<Thread> threads = clients.entrySet().stream()
                .map(each -> Threads.create(
                        "demo-" + each.getKey(), () -> keepRunning(each.getKey(), each.getValue(), working)))
                .toList();
        Runtime.getRuntime().addShutdownHook(Threads.create("demo-stop", () -> stop(threads)));
        threads.forEach(Thread::start);
        if (!working.await(Duration.between(Clock.SYSTEM.now(), deadline).toMillis(), TimeUnit.MILLISECONDS)) {
            throw new KafkaException(working.getCount() + " of them did nothing for " + MAX_START.toSeconds() + " s");
        }
        System.out.println(WORKING);
        while (owner.isAlive()) {
            Thread.sleep(PAUSE_MS);
        }
    }

    /** Lets the consumers leave their groups. Otherwise those of the next start wait 45 s for their partitions. */
    private static void stop(List<Thread> threads) {
        isStopping = true;
        long deadlineNs = Clock.SYSTEM.nanos() + MAX_STOP.toNanos();
        try {
            for (Thread thread : threads) {
                TimeUnit.NANOSECONDS.timedJoin(thread, deadlineNs - Clock.SYSTEM.nanos());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static Map<String, Supplier<DemoClient>> clients(DemoCluster cluster) {
        return Map.of(
                "shop",
                () -> new ShopProducer(cluster.producer("shop", Map.of()), HISTORY),
                "billing",
                () -> new BillingProcessor(
                        cluster.consumer("billing", "consumer", DemoCluster.ORDERS),
                        cluster.producer("billing", Map.of("transactional.id", "billing"))),
                "shipping",
                () -> new TrailingConsumer(cluster.consumer("shipping", "classic", DemoCluster.PAYMENTS), 0),
                "analytics",
                () -> new TrailingConsumer(
                        cluster.consumer("analytics", "consumer", DemoCluster.ORDERS), LAG_PER_PARTITION));
    }

    /** Replaces a client that has failed, because the user may stop brokers for longer than any timeout. */
    private static void keepRunning(String name, Supplier<DemoClient> newClient, CountDownLatch working) {
        boolean hasWorked = false;
        long failures = 0;
        try {
            while (!isStopping) {
                try (DemoClient client = newClient.get()) {
                    while (!isStopping) {
                        if (client.step(Clock.SYSTEM.wallMs()) && !hasWorked) {
                            hasWorked = true;
                            working.countDown();
                        }
                        Thread.sleep(PAUSE_MS);
                    }
                } catch (ExecutionException | RuntimeException e) {
                    if (++failures <= MAX_PRINTED_FAILURES) {
                        System.err.println(Clock.SYSTEM.now() + " the client " + name + " starts again after " + e);
                    }
                }
                Thread.sleep(PAUSE_MS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
