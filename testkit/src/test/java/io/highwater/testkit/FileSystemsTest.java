package io.highwater.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;

/** What a cluster does on the file system of this machine. */
class FileSystemsTest {
    @Test
    @HighwaterCluster(topics = "orders")
    void aTopicWorksOrIsRefused(HighwaterTestCluster cluster) {
        boolean ignoresCase = Files.exists(cluster.broker(1).directory().resolve("ORDERS-0"));

        assertTopic(cluster, "Orders", !ignoresCase);
        assertTopic(cluster, "aux.x", !OS.WINDOWS.isCurrentOs());
        assertTopic(cluster, "aux", true);
        assertTopic(cluster, "a.", true);
    }

    private static void assertTopic(HighwaterTestCluster cluster, String name, boolean isPossible) {
        if (isPossible) {
            cluster.createTopic(name, 1);
            TestClients.write(cluster, name, "a book");
            assertThat(cluster.records(name)).hasSize(1);
        } else {
            assertThatThrownBy(() -> cluster.createTopic(name, 1))
                    .hasStackTraceContaining("The file system cannot hold");
        }
    }
}
