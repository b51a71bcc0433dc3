package io.highwater.broker.net;

import static io.highwater.broker.net.NetworkFixture.DAY_MS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.broker.net.NetworkFixture.Call;
import io.highwater.broker.security.TestCertificates;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import javax.net.ssl.SSLSocket;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients whose close_notify arrives in one piece with their last requests. */
@ParameterizedClass(name = "{0}")
@ValueSource(strings = {"SunJSSE", "BoringSSL"})
@Tag("long")
@Tag("portable")
class TlsEndTest {
    private static TestCertificates certificates;
    private static Map<String, String> key;

    private final NetworkFixture network;

    /** Sends what has been written to it only when the test says so. */
    private final class CorkedSocket extends Socket {
        private final ByteArrayOutputStream unsent = new ByteArrayOutputStream();
        private boolean isCorked;

        CorkedSocket() throws IOException {
            super(InetAddress.getLoopbackAddress(), network.port);
        }

        @Override
        public OutputStream getOutputStream() throws IOException {
            OutputStream real = super.getOutputStream();
            return new OutputStream() {
                @Override
                public void write(int one) throws IOException {
                    write(new byte[] {(byte) one}, 0, 1);
                }

                @Override
                public void write(byte[] bytes, int from, int length) throws IOException {
                    (isCorked ? unsent : real).write(bytes, from, length);
                }
            };
        }

        /** TLS may end its output without ending that of TCP. */
        @Override
        public void shutdownOutput() {}

        void send() throws IOException {
            unsent.writeTo(super.getOutputStream());
        }

        void endOutput() throws IOException {
            super.shutdownOutput();
        }
    }

    TlsEndTest(String provider) {
        Map<String, String> settings = new HashMap<>(key);
        if (!provider.equals("BoringSSL")) {
            settings.put("ssl.provider", provider);
        }
        network = new NetworkFixture(
                new SocketSettings(8 << 20, -1, -1, 50, DAY_MS, DAY_MS, DAY_MS, true),
                new TestSecurity(SecurityProtocol.SSL, settings));
    }

    @BeforeAll
    static void issue(@TempDir Path directory) {
        certificates = new TestCertificates(directory);
        key = certificates.issue("broker").pemSettings();
    }

    @AfterEach
    void checkThatNothingLeaked() throws IOException {
        network.close();
    }

    @ParameterizedTest
    @CsvSource({"1, false", "1, true", "20, false", "20, true"})
    void withTls13AllWritesAreAnswered(int writes, boolean endsTcp) throws Exception {
        try (CorkedSocket tcp = new CorkedSocket()) {
            SSLSocket tls = secure(tcp, "TLSv1.3");
            WireClient client = corkedClient(tcp, tls);
            for (int i = 0; i < writes; i++) {
                client.send(i, Messages.write(1, false), Messages.PRODUCE);
            }
            tls.shutdownOutput();
            tcp.send();
            if (endsTcp) {
                tcp.endOutput();
            }

            for (int i = 0; i < writes; i++) {
                network.nextCall().promise().complete(new ProduceResponseData());
                client.receive(i, ApiKeys.PRODUCE, Messages.PRODUCE);
            }
        }

        await().until(() -> network.connections.open() == 0);
        assertThat(network.log.lines()).isEmpty();
    }

    @Test
    void withTls12AResponseThatCannotBeSentIsNoFailure() throws Exception {
        int writes = 20;
        try (CorkedSocket tcp = new CorkedSocket()) {
            SSLSocket tls = secure(tcp, "TLSv1.2");
            WireClient client = corkedClient(tcp, tls);
            for (int i = 0; i < writes; i++) {
                client.send(i, Messages.write(1, false), Messages.PRODUCE);
            }
            tls.shutdownOutput();
            tcp.send();
            Call first = network.nextCall();
            network.answerAtOnce = ProduceResponseData::new;

            first.promise().complete(new ProduceResponseData());

            await().until(() -> network.connections.open() == 0);
        }
        assertThat(network.log.lines()).isEmpty();
    }

    /** With the JDK's padding, the last two bytes of a write make a record of the size of an alert. */
    @ParameterizedTest
    @CsvSource({"1, false", "1, true", "3, false", "3, true"})
    void theEndOfAWriteIsNotTakenForAnAlert(int writes, boolean endsTcp) throws Exception {
        try (CorkedSocket tcp = new CorkedSocket()) {
            WireClient client = corkedClient(tcp, secure(tcp, "TLSv1.3"));
            for (int i = 0; i < writes; i++) {
                byte[] frame = WireClient.frame(i, Messages.produce(new byte[10]), Messages.PRODUCE);
                client.sendRaw(Arrays.copyOf(frame, frame.length - 2));
                client.sendRaw(Arrays.copyOfRange(frame, frame.length - 2, frame.length));
            }
            tcp.send();
            if (endsTcp) {
                tcp.endOutput();
            }

            for (int i = 0; i < writes; i++) {
                Call call = network.nextCall();
                assertThat(call.correlationId()).isEqualTo(i);
                call.promise().complete(null);
            }
        }
    }

    private SSLSocket secure(Socket tcp, String protocol) throws Exception {
        var tls = (SSLSocket) TlsListenerTest.context(certificates, null)
                .getSocketFactory()
                .createSocket(tcp, "localhost", network.port, false);
        tls.setEnabledProtocols(new String[] {protocol});
        return tls;
    }

    private WireClient corkedClient(CorkedSocket tcp, SSLSocket tls) throws Exception {
        WireClient client = new WireClient(tls);
        client.send(99, Messages.metadataRequest(), Messages.METADATA);
        network.nextCall().promise().complete(Messages.metadata("here"));
        client.receive(99, ApiKeys.METADATA, Messages.METADATA);
        tcp.isCorked = true;
        return client;
    }
}
