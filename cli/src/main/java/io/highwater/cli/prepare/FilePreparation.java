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
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.slf4j.LoggerFactory;

/**
 * Creates what files ask for and the cluster has never had. Each check throws a {@link StartRefusedException} with the
 * lines and causes. Immutable, so several brokers can share it.
 */
public final class FilePreparation implements Preparation {
    private final List<ClusterFile> files;
    private final List<Item.Topic> topics = new ArrayList<>();
    private final List<Item.Acl> acls = new ArrayList<>();
    private final List<Item.Quota> quotas = new ArrayList<>();

    /** Checks what holds for any cluster. */
    public FilePreparation(List<ClusterFile> files) {
        StartMistakes.check(files);
        this.files = List.copyOf(files);
        for (ClusterFile file : files) {
            file.topics().forEach(topic -> topics.add(new Item.Topic(file.name(), topic.line(), topic)));
            file.acls().forEach(acl -> acls.add(new Item.Acl(file.name(), acl.line(), acl.binding())));
            for (ClusterFile.Quota quota : file.quotas()) {
                quota.values()
                        .forEach((name, value) ->
                                quotas.add(new Item.Quota(file.name(), quota.line(), quota.entity(), name, value)));
            }
        }
    }

    /** The preparation of a node that is about to start. Only a new one is checked: a cluster may differ from its file. */
    public static Preparation ofNode(List<ClusterFile> files, BrokerConfig config) {
        FilePreparation preparation = new FilePreparation(files);
        try {
            if (!config.isBroker()) {
                LoggerFactory.getLogger(FilePreparation.class)
                        .info(
                                "this node is only a controller, so it has checked {}, and leaves the rest to brokers that get the same",
                                String.join(
                                        " and ",
                                        files.stream().map(ClusterFile::name).toList()));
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
        files.forEach(file -> StartMistakes.checkFactors(file, count));
    }

    /** Checks that new nodes with these settings can take the ACLs. */
    public void checkSettings(Map<String, String> settings) {
        files.forEach(file -> StartMistakes.checkAcls(file, settings));
    }

    @Override
    public boolean beforeListeners(StartingBroker broker) throws IOException {
        PreparationSteps steps = new PreparationSteps(broker, topics);
        steps.createAcls(acls);
        return !steps.pending(topics).isEmpty();
    }

    /** Quotas come last, because one of them could slow the creation of topics down. */
    @Override
    public void beforeReady(StartingBroker broker) throws IOException {
        PreparationSteps steps = new PreparationSteps(broker, topics);
        steps.createTopics();
        steps.createQuotas(quotas);
        steps.logDifferences(List.of(topics, acls, quotas));
    }
}
