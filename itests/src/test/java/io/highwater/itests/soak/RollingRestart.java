package io.highwater.itests.soak;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;

/** One of three brokers after the other is stopped cleanly and started again, under load. */
final class RollingRestart {
    static final String TOPIC = "rolling";

    /** Records a second that leave a small machine enough time to start a broker. */
    static final int LOW_RATE = 30;

    private static final int PARTITIONS = 6;

    private final Admin admin;
    private final int rate;
    private final Load load;

    /** Creates the topic. */
    RollingRestart(String servers, Admin admin, int rate) throws Exception {
        this.admin = admin;
        this.rate = rate;
        this.load = new Load(servers, TOPIC, PARTITIONS, rate);
        admin.createTopics(List.of(new NewTopic(TOPIC, PARTITIONS, (short) SoakCluster.SIZE)
                        .configs(Map.of("min.insync.replicas", "2"))))
                .all()
                .get();
    }

    /** Takes the actions for a broker's id. Fails unless each record is stored once, in order. */
    void run(IntConsumer stop, IntConsumer start) throws InterruptedException {
        load.start();
        for (int id = 1; id <= SoakCluster.SIZE; id++) {
            load.awaitMore(rate);
            stop.accept(id);
            Conditions.awaitIsr(admin, TOPIC, SoakCluster.SIZE - 1);
            start.accept(id);
            Conditions.awaitFullIsr(admin, TOPIC);
        }
        load.awaitMore(rate);
        load.stop();

        Ledger.Findings findings = load.readBack();
        System.out.printf("rolling restart: %s; longest silence %d ms%n", findings, load.longestGapMs());
        assertThat(findings.failed()).as("failed sends").isZero();
        assertThat(List.of(findings.lost(), findings.duplicated(), findings.reordered(), findings.phantoms()))
                .as("%s", findings)
                .containsOnly(0L);
        assertThat(findings.stored()).isEqualTo(findings.sent());
    }
}
