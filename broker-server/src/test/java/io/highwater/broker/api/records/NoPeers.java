package io.highwater.broker.api.records;

import io.highwater.broker.replicas.TestNode;
import io.highwater.broker.replicas.UnconfirmedWrites;
import io.vertx.core.Future;

/** For tests in which no write outlives its leader. */
public final class NoPeers {
    private NoPeers() {}

    public static UnconfirmedWrites unconfirmedWrites(TestNode node) {
        return new UnconfirmedWrites(
                node::image, (id, fetch) -> Future.failedFuture("no peer"), node.clock, (ms, task) -> {
                    throw new AssertionError("a write has outlived its leader");
                });
    }
}
