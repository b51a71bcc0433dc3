package io.highwater.testkit;

import java.util.List;

/** A cluster of which a test needs only the addresses, and to stop and start brokers. Indexes count from 0. */
interface PlainBrokers extends AutoCloseable {
    /** Of each broker, as host:port. */
    List<String> addresses();

    void start(int index);

    void stop(int index);

    @Override
    void close();

    /** In this JVM. */
    record Here(HighwaterTestCluster cluster) implements PlainBrokers {
        @Override
        public List<String> addresses() {
            return cluster.brokers().stream().map(TestBroker::address).toList();
        }

        @Override
        public void start(int index) {
            cluster.brokers().get(index).start();
        }

        @Override
        public void stop(int index) {
            cluster.brokers().get(index).stop();
        }

        @Override
        public void close() {
            cluster.close();
        }
    }
}
