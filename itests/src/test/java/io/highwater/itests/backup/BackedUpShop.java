package io.highwater.itests.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.itests.backup.RestoredNodes.Quorum;
import io.highwater.itests.rig.Clients;
import io.highwater.testkit.HighwaterTestCluster;
import io.highwater.testkit.PartitionCondition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.utils.Utils;

/** A {@link Shop} on brokers in this JVM, with backups in a {@link MemoryBucket}. The key id of a broker is its id. */
final class BackedUpShop implements AutoCloseable {
    final MemoryBucket bucket = new MemoryBucket();
    final BackupCommands commands = bucket.commandsOf("operator");
    final HighwaterTestCluster cluster;
    final Shop shop;

    private final Path directory;

    /** By the id of a backup. */
    private final Map<String, List<String>> orders = new HashMap<>();

    /** Begins with one backup. */
    BackedUpShop(Path directory, int brokers, Map<String, String> settings)
            throws IOException, ExecutionException, InterruptedException {
        this.directory = directory;
        HighwaterTestCluster.Builder builder = HighwaterTestCluster.builder().brokers(brokers);
        Shop.SETTINGS.forEach(builder::config);
        settings.forEach(builder::config);
        for (int id = 1; id <= brokers; id++) {
            for (var setting : bucket.commandsOf(Integer.toString(id)).store().entrySet()) {
                builder.config(id, setting.getKey(), setting.getValue());
            }
        }
        cluster = builder.start();
        shop = new Shop(Clients.admin(cluster), servers(), brokers);
        shop.order();
        backUp();
    }

    String servers() {
        return cluster.bootstrapServers();
    }

    /** Makes a backup, and checks it. */
    String backUp() throws IOException {
        String id = BackupCommands.backUp(servers());
        assertThat(assertBackupsRestore()).contains(id);
        return id;
    }

    /** Starts stopped brokers, and lets each lead its partition again. */
    void heal() {
        cluster.startAll();
        cluster.await(Topic.TRANSACTION_STATE_TOPIC_NAME, 0, PartitionCondition.fullyReplicated());
        for (int partition = 0; partition < cluster.brokers().size(); partition++) {
            cluster.await(Shop.ORDERS, partition, PartitionCondition.fullyReplicated());
            cluster.moveLeader(Shop.ORDERS, partition, partition + 1);
        }
    }

    /**
     * No backup has vanished. Those that are new have all orders so far, and the one before them is still whole.
     *
     * @return the ids of all
     */
    List<String> assertBackupsRestore() throws IOException {
        return assertBackupsRestore(shop.orders());
    }

    /** The same if the new ones have these orders. */
    List<String> assertBackupsRestore(List<String> ofNew) throws IOException {
        BackupCommands copy = copyOfBucket();
        List<String> ids = copy.ids();
        assertThat(ids).containsAll(orders.keySet());
        for (String id : ids.subList(Math.max(0, orders.size() - 1), ids.size())) {
            orders.putIfAbsent(id, ofNew);
            assertRestores(id, copy);
        }
        return ids;
    }

    /** Each backup in the bucket is whole, and has the orders that it has had before. Returns their ids. */
    List<String> assertAllRestore() throws IOException {
        BackupCommands copy = copyOfBucket();
        List<String> ids = copy.ids();
        for (String id : ids) {
            assertRestores(id, copy);
        }
        return ids;
    }

    /** Reads the restored files, which is cheaper than to start a node. */
    private void assertRestores(String id, BackupCommands store) throws IOException {
        store.verify(id);
        try (RestoredNodes restored = newNode(store)) {
            restored.restore(id);
            assertThat(ordersIn(DiskImage.of(List.of(restored.data(1)))))
                    .as("the orders in %s", id)
                    .containsExactlyInAnyOrderElementsOf(orders.get(id));
        }
    }

    RestoredNodes newNode() throws IOException {
        return newNode(commands);
    }

    private RestoredNodes newNode(BackupCommands store) throws IOException {
        return new RestoredNodes(Files.createTempDirectory(directory, "restored"), 1, Quorum.DYNAMIC, store);
    }

    /** A directory with its present objects, which is cheaper to read. */
    private BackupCommands copyOfBucket() throws IOException {
        Path copy = Files.createTempDirectory(directory, "bucket");
        for (Map.Entry<String, byte[]> object : bucket.objects().entrySet()) {
            Path file = copy.resolve(object.getKey());
            Files.createDirectories(file.getParent());
            Files.write(file, object.getValue());
        }
        return new BackupCommands(Map.of("highwater.backup.store", "file:" + copy.resolve("site")));
    }

    @Override
    public void close() {
        shop.close();
        cluster.close();
        bucket.close();
    }

    private static List<String> ordersIn(DiskImage image) {
        List<String> found = new ArrayList<>();
        image.segments().forEach((name, bytes) -> {
            if (name.startsWith(Shop.ORDERS)) {
                MemoryRecords.readableRecords(bytes).batches().forEach(batch -> {
                    if (!batch.isControlBatch()) {
                        batch.forEach(order -> found.add(Utils.utf8(order.value())));
                    }
                });
            }
        });
        return found;
    }
}
