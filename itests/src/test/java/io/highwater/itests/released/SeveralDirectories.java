package io.highwater.itests.released;

import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.NodeProcess;
import io.highwater.storage.dir.KnownDirectories;
import java.io.IOException;
import java.io.Reader;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.UnaryOperator;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;

/** A node with two log directories, from 0.8 on. Each has one partition, and the first has the list of both. */
final class SeveralDirectories {
    static final String FIRST = "first-directory.zip";
    static final String TOPIC = "spread";
    static final List<String> VALUES = List.of("in partition 0", "in partition 1");
    static final Map<String, String> SETTINGS = Map.of("log.dirs", "data,second");

    private static final String SECOND = "second-directory.zip";

    private SeveralDirectories() {}

    static void record(Build build, Release release, Path scratch) throws Exception {
        try (BuildCluster cluster = new BuildCluster(build, scratch)) {
            NodeProcess node = cluster.startFirstAsProcess(SETTINGS);
            cluster.admin()
                    .createTopics(List.of(new NewTopic(TOPIC, VALUES.size(), (short) 1)))
                    .all()
                    .get();
            try (var producer = Clients.producer(node.address(), Map.of())) {
                for (int partition = 0; partition < VALUES.size(); partition++) {
                    producer.send(new ProducerRecord<>(TOPIC, partition, null, VALUES.get(partition)))
                            .get();
                }
            }
            node.stop();
            renameListed(node, path -> path.getFileName());
            Archives.pack(node.data(), release.file(FIRST));
            Archives.pack(second(node), release.file(SECOND));
        }
    }

    static void unpack(Release release, NodeProcess node) throws IOException {
        Archives.unpack(release.file(FIRST), node.data());
        Archives.unpack(release.file(SECOND), second(node));
        renameListed(node, node.data().toRealPath()::resolveSibling);
    }

    static Path second(NodeProcess node) {
        return node.data().resolveSibling("second");
    }

    /** The list has absolute paths, which differ from run to run. */
    private static void renameListed(NodeProcess node, UnaryOperator<Path> rename) throws IOException {
        Path file = node.data().resolve(KnownDirectories.FILE_NAME);
        Properties before = new Properties();
        try (Reader reader = Files.newBufferedReader(file)) {
            before.load(reader);
        }
        Properties after = new Properties();
        before.forEach((path, mountPoint) ->
                after.put(rename.apply(Path.of((String) path)).toString(), mountPoint));
        try (Writer writer = Files.newBufferedWriter(file)) {
            after.store(writer, null);
        }
    }
}
