package io.highwater.cli.prepare;

import io.highwater.broker.boot.Node;
import io.highwater.broker.boot.Preparation;
import io.highwater.broker.boot.StartRefusedException;
import io.highwater.broker.boot.StartingBroker;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.cli.apply.ClusterFile;
import io.highwater.controlplane.ControlPlaneException;
import io.highwater.controlplane.format.NodeFormat;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Map;
import org.slf4j.LoggerFactory;

/**
 * Creates what files ask for and the cluster has never had. Each check throws a {@link StartRefusedException} with the
 * lines and causes. Immutable, so several brokers can share it.
 */
public final class FilePreparation implements Preparation {
    private final ClusterFile file;

    /** Checks what holds for any cluster. */
    public FilePreparation(ClusterFile file) {
        StartMistakes.check(file);
        this.file = file;
    }

    /** The preparation of a node that is about to start. Only a new one is checked: a cluster may differ from its file. */
    public static Preparation ofNode(ClusterFile file, BrokerConfig config) {
        FilePreparation preparation = new FilePreparation(file);
        try {
            if (!config.isBroker()) {
                LoggerFactory.getLogger(FilePreparation.class)
                        .info(
                                "this node is only a controller, so it has checked {}, and leaves the rest to brokers that get the same",
                                file.name());
            } else if (!NodeFormat.isFormatted(Node.settings(config))) {
                preparation.checkSettings(config.raw());
                if (StartMistakes.runsAlone(config)) {
                    preparation.checkBrokers(1);
                }
            }
        } catch (ControlPlaneException e) {
            // The start reports what is wrong with its directories, or goes on without one that is offline.
        }
        return preparation;
    }

    /** Checks that so many brokers are enough. */
    public void checkBrokers(int count) {
        StartMistakes.checkFactors(file, count);
    }

    /** Checks that new nodes with these settings can take the ACLs. */
    public void checkSettings(Map<String, String> settings) {
        StartMistakes.checkAcls(file, settings);
    }

    @Override
    public boolean beforeListeners(StartingBroker broker) throws IOException {
        file.checkCluster(broker.clusterId());
        file.notes().forEach(LoggerFactory.getLogger(FilePreparation.class)::warn);
        PreparationSteps steps = new PreparationSteps(broker, file);
        try {
            steps.createUsers();
            steps.createSettings();
            steps.createAcls();
        } catch (InterruptedException e) {
            throw interrupted();
        }
        return !steps.pending(file.topics()).isEmpty();
    }

    /** Quotas come last, because one of them could slow the creation of topics down. */
    @Override
    public void beforeReady(StartingBroker broker) throws IOException {
        PreparationSteps steps = new PreparationSteps(broker, file);
        try {
            steps.createTopics();
            steps.createQuotas();
        } catch (InterruptedException e) {
            throw interrupted();
        }
        steps.logDifferences();
    }

    private static InterruptedIOException interrupted() {
        Thread.currentThread().interrupt();
        return new InterruptedIOException("the preparation was interrupted");
    }
}
