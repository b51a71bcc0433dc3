package io.highwater.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.storage.system.SystemError;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class ReservedPortTest {
    @Test
    void noPortIsReservedTwice() {
        List<ReservedPort> ports = new ArrayList<>();
        try {
            for (int i = 0; i < 2_000; i++) {
                ReservedPort port = ReservedPort.free();
                ports.add(port);
                port.release();
                port.reserve();
            }

            assertThat(ports).extracting(ReservedPort::number).doesNotHaveDuplicates();
        } finally {
            ports.forEach(ReservedPort::close);
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void onlyAReleasedPortCanBeListenedOn() throws IOException {
        try (ReservedPort port = ReservedPort.free()) {
            assertThatThrownBy(() -> listen(port.number()).close()).isInstanceOf(IOException.class);

            port.release();
            listen(port.number()).close();
        }
    }

    /** Other clusters look for free ports at any time, also in other JVMs. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void aPortIsNotFreeBeforeOrAfterItsBrokerListens() throws IOException {
        try (ReservedPort port = ReservedPort.free()) {
            for (int start = 0; start < 2; start++) {
                port.release();
                assertThat(isFree(port.number())).as("before").isFalse();
                listen(port.number()).close();
                assertThat(isFree(port.number())).as("after").isFalse();
                port.reserve();
            }
        }
    }

    /** A broker that is no controller listens on only one of its three ports. */
    @Test
    @HighwaterCluster
    @EnabledOnOs(OS.LINUX)
    void noPortOfABrokerIsFreeWhetherItRunsOrNot(HighwaterTestCluster cluster) throws IOException {
        TestBroker added = cluster.addBroker();
        for (Runnable step : List.<Runnable>of(added::start, added::stop, added::start, added::kill)) {
            step.run();
            for (int port : added.listeners().ports()) {
                assertThat(isFree(port)).as("port %d", port).isFalse();
            }
        }
    }

    @Test
    @HighwaterCluster
    void aBrokerThatDoesNotRunRefusesConnections(HighwaterTestCluster cluster) throws IOException {
        TestBroker broker = cluster.broker(1);
        for (Runnable end : List.<Runnable>of(broker::kill, broker::stop)) {
            broker.start();
            end.run();

            for (int port : broker.listeners().ports()) {
                try (Socket client = new Socket()) {
                    assertThatThrownBy(() -> client.connect(ReservedPort.address(port), 30_000))
                            .matches(SystemError.CONNECTION_REFUSED::causes);
                }
            }
        }
    }

    private static boolean isFree(int port) throws IOException {
        try (Socket socket = new Socket()) {
            socket.bind(ReservedPort.address(port));
            return true;
        } catch (BindException e) {
            return false;
        }
    }

    private static ServerSocket listen(int port) throws IOException {
        return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
    }
}
