package io.highwater.cli.apply;

import io.highwater.broker.boot.StartRefusedException;
import io.highwater.cli.client.ClusterConnection;
import io.highwater.cli.client.InternalTopics;
import io.highwater.text.Phrases;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Node;

/** One run of {@code export}. It gives all that the cluster has, or fails. */
public final class Export {
    private Export() {}

    /** The file in UTF-8. */
    public static byte[] of(ClusterConnection connection, Consumer<String> notes) throws InterruptedException {
        List<Node> brokers = connection.confirm(line -> {}).brokers();
        Contents contents;
        try (ContentsReader reader = new ContentsReader(connection, brokers)) {
            SortedSet<String> names = reader.questions.topicNames();
            BrokerQuestions.Acls acls = reader.questions.acls();
            if (acls.hasAuthorizer() && acls.all() != null) {
                addTopicsOnDisks(connection, brokers, names);
            }
            contents = reader.read(names);
        }
        var acls = contents.acls();
        var quotas = contents.quotas();
        if (acls == null || quotas == null || !contents.deniedTopics().isEmpty()) {
            throw new StartRefusedException(Phrases.printable(
                    "nothing is exported, because this user needs " + String.join("; ", lackingRights(contents))));
        }
        note(
                contents,
                topic -> topic.minFactor() != topic.maxFactor(),
                notes,
                "have partitions with different numbers of replicas, and the file has the highest");
        note(
                contents,
                topic -> topic.settings() == null,
                notes,
                "are being restored, so the file leaves their settings out");
        byte[] file = ClusterFileWriter.write(contents.topics(), acls, quotas).getBytes(StandardCharsets.UTF_8);
        if (file.length > ClusterFile.MAX_BYTES) {
            notes.accept("apply reads at most " + Phrases.size(ClusterFile.MAX_BYTES) + ", so split this file");
        }
        return file;
    }

    /** The list of topics silently leaves out those that a user may not describe. The log directories have them all. */
    private static void addTopicsOnDisks(ClusterConnection connection, List<Node> brokers, Set<String> names)
            throws InterruptedException {
        try (Admin admin = connection.admin()) {
            admin.describeLogDirs(brokers.stream().map(Node::id).toList()).allDescriptions().get().values().stream()
                    .flatMap(directories -> directories.values().stream())
                    .flatMap(directory -> directory.replicaInfos().keySet().stream())
                    .filter(partition -> !InternalTopics.contains(partition.topic()))
                    .forEach(partition -> names.add(partition.topic()));
        } catch (ExecutionException e) {
            throw connection.failure(e);
        }
    }

    private static List<String> lackingRights(Contents contents) {
        List<String> rights = new ArrayList<>();
        if (contents.acls() == null) {
            rights.add("Describe on the cluster");
        }
        if (contents.quotas() == null) {
            rights.add("DescribeConfigs on the cluster");
        }
        if (!contents.deniedTopics().isEmpty()) {
            rights.add("Describe and DescribeConfigs on all topics, also on "
                    + Phrases.list(contents.deniedTopics().keySet()));
        }
        return rights;
    }

    private static void note(Contents contents, Predicate<Contents.Topic> test, Consumer<String> notes, String clause) {
        List<String> names = contents.topics().entrySet().stream()
                .filter(each -> test.test(each.getValue()))
                .map(each -> each.getKey())
                .toList();
        if (!names.isEmpty()) {
            notes.accept("these topics " + clause + ": " + Phrases.list(names));
        }
    }
}
