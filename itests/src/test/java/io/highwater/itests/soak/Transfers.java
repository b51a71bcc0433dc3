package io.highwater.itests.soak;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.awaitility.Awaitility;

/** Money moves between accounts in transactions, until this is closed. For one thread. */
final class Transfers implements AutoCloseable {
    private static final String TOPIC = "accounts";
    private static final int PARTITIONS = 6;
    private static final int ACCOUNTS = 1_000;
    private static final int TELLERS = 4;

    private final CyclicBarrier pause = new CyclicBarrier(TELLERS + 1);
    private final List<Teller> tellers = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private final Audit audit;

    /** @param openFor how long a transaction stays open; one teller does not wait, so that faults meet commits */
    Transfers(Admin admin, String servers, Duration openFor) throws Exception {
        admin.createTopics(List.of(new NewTopic(TOPIC, PARTITIONS, (short) SoakCluster.SIZE)
                        .configs(Map.of("min.insync.replicas", "2"))))
                .all()
                .get();
        audit = new Audit(admin, servers, TOPIC, PARTITIONS);
        for (int number = 0; number < TELLERS; number++) {
            Teller teller = new Teller(servers, TOPIC, PARTITIONS, ACCOUNTS, number, pause)
                    .pacedBy(number == 0 ? Duration.ZERO : openFor);
            tellers.add(teller);
            threads.add(new Thread(teller, "teller-" + number));
        }
        threads.forEach(Thread::start);
    }

    /** Waits until each transactional id has committed once more. */
    void awaitCommits() {
        List<Integer> before = committed();
        Awaitility.await()
                .atMost(Conditions.TIMEOUT)
                .until(() -> IntStream.range(0, TELLERS)
                        .allMatch(number -> committed().get(number) > before.get(number)));
    }

    /** Each transactional id goes on, no money is made or lost, and nothing aborted is read. */
    void check() throws Exception {
        awaitCommits();
        tellers.forEach(Teller::pause);
        pause.await(2 * Conditions.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        audit.check(tellers);
        pause.await(Conditions.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    @Override
    public String toString() {
        return "committed: " + committed() + ", aborted: "
                + tellers.stream().map(teller -> teller.aborted.size()).toList();
    }

    @Override
    public void close() {
        tellers.forEach(Teller::stop);
        pause.reset();
        audit.close();
        Conditions.await("the tellers stop").until(() -> threads.stream().noneMatch(Thread::isAlive));
    }

    private List<Integer> committed() {
        return tellers.stream().map(teller -> teller.committed.size()).toList();
    }
}
