package io.highwater.testkit.http;

import io.highwater.testkit.HighwaterTestCluster;
import io.highwater.testkit.TestBroker;
import io.highwater.testkit.http.KitRoute.Nothing;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The routes for the cluster as a whole, and for groups. */
record ClusterRoutes(HighwaterTestCluster cluster, FaultRoutes faults) {
    record Cluster(
            @Field("For the clients' bootstrap.servers.") String bootstrapServers,
            @Field("By id.") List<BrokerStatus> brokers,

            @Field("The last changes of partitions, and actions of the test; the oldest first.")
            List<String> events) {}

    record BrokerStatus(
            @Field("From 1.") int id,
            @Field("For clients, as HOST:PORT.") String address,
            @Field("Also if it is paused.") boolean running,
            @Field("Whether it is paused.") boolean paused,

            @Field("Whether the controller has taken it out of service.")
            boolean fenced) {}

    record Addresses(
            @Field("HOST:PORT for each broker, or one host for all; a host alone keeps the broker's port.")
            List<String> addresses) {}

    record Move(
            @Field("The broker's id; by default any other that runs.") @Nullable
            Integer to) {}

    record BrokerId(@Field("The broker's id.") int broker) {}

    List<KitRoute<?, ?>> all() {
        RouteList routes = new RouteList();
        routes.get("/readyz", "Succeeds once the cluster has started", Nothing.class, path -> new Nothing());
        routes.get("/cluster", "The brokers, and the last events", Cluster.class, path -> describe());
        routes.change(
                "POST /clear",
                "Ends all faults, starts stopped brokers, empties all topics, and deletes groups and users",
                Nothing.class,
                (path, none) -> {
                    faults.endAll();
                    cluster.clear();
                });
        routes.change(
                "POST /reset",
                "Does the same as /clear, and also deletes all topics except those of --topic and --apply",
                Nothing.class,
                (path, none) -> {
                    faults.endAll();
                    cluster.startAll();
                    cluster.reset();
                });
        routes.change(
                "POST /start",
                "Starts all stopped brokers together",
                Nothing.class,
                (path, none) -> cluster.startAll());
        routes.change(
                "POST /advertise",
                "Gives clients other addresses, such as mapped ports; restarts the brokers",
                Addresses.class,
                Cluster.class,
                (path, wanted) -> {
                    cluster.advertise(wanted.addresses());
                    return describe();
                });
        routes.get(
                "/groups/{group}/coordinator",
                "The coordinator of a group",
                BrokerId.class,
                path -> new BrokerId(cluster.coordinatorOf(path.text("group")).id()));
        routes.change(
                "POST /groups/{group}/move-coordinator",
                "Makes another broker the coordinator",
                Move.class,
                BrokerId.class,
                (path, move) -> moveCoordinator(path.text("group"), move.to()));
        return routes.all();
    }

    private BrokerId moveCoordinator(String group, @Nullable Integer to) {
        if (to == null) {
            return new BrokerId(cluster.moveCoordinator(group).id());
        }
        cluster.moveCoordinator(group, to);
        return new BrokerId(to);
    }

    private Cluster describe() {
        return new Cluster(
                cluster.bootstrapServers(),
                cluster.brokers().stream().map(this::describe).toList(),
                cluster.lastEvents());
    }

    private BrokerStatus describe(TestBroker broker) {
        return new BrokerStatus(
                broker.id(), broker.address(), broker.isRunning(), broker.isPaused(), cluster.isFenced(broker.id()));
    }
}
