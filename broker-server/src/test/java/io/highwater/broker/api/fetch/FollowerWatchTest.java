package io.highwater.broker.api.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.api.Client;
import io.highwater.broker.api.Requests;
import io.highwater.broker.replicas.TestNode;
import io.highwater.controlplane.access.Authorizer;
import io.highwater.replication.health.FollowerLinks;
import io.vertx.core.Promise;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FollowerWatchTest {
    @Test
    void aConnectionDoesNotKeepItsFormerSessions(@TempDir Path directory) throws Exception {
        try (TestNode node = new TestNode(directory)) {
            FollowerWatch watch = new FollowerWatch(node.partitions, new FollowerLinks());
            Client follower = Requests.client(
                    "connection",
                    "PLAINTEXT",
                    Authorizer.ALLOWS_EVERYTHING,
                    Promise.<Void>promise().future());
            WeakReference<FetchSession> former = openSession(watch, 1, follower);
            WeakReference<FetchSession> current = openSession(watch, 2, follower);

            try {
                System.gc();
            } finally {
                Reference.reachabilityFence(watch);
            }

            assertThat(former.get()).isNull();
            assertThat(current.get()).isNotNull();
        }
    }

    private static WeakReference<FetchSession> openSession(FollowerWatch watch, int id, Client follower) {
        FetchSession session = new FetchSession(id, true, List.of());
        watch.watch(session, 2, follower);
        return new WeakReference<>(session);
    }
}
