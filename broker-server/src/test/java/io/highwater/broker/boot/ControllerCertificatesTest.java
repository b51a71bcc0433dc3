package io.highwater.broker.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.security.Certificates;
import io.highwater.broker.security.TestCertificate;
import io.highwater.broker.security.TestCertificates;
import io.highwater.broker.time.SkippingClock;
import io.highwater.controlplane.NodeSettings;
import io.highwater.controlplane.access.Authorizer;
import io.highwater.controlplane.boot.KRaftControlPlane;
import io.highwater.controlplane.format.NodeFormat;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ControllerCertificatesTest {
    @Test
    void aNewCertificateIsShownToControllers(@TempDir Path directory) throws Exception {
        TestCertificates authority = new TestCertificates(directory);
        TestCertificate own = authority.issue("broker");
        try (FakeController controller = new FakeController(authority.issue("controller"))) {
            BrokerConfig config = config(own, controller.port(), directory.resolve("data"));
            NodeSettings settings = Node.settings(config);
            KRaftControlPlane controlPlane = new KRaftControlPlane(
                    settings,
                    NodeFormat.readOrFormat(settings, config.getString("highwater.cluster.id")),
                    (sentence, cause) -> {},
                    node -> node,
                    Authorizer.ALLOWS_EVERYTHING);
            SkippingClock clock = new SkippingClock();
            try (controlPlane;
                    Certificates certificates = new Certificates(config, clock)) {
                ControllerCertificates.follow(config, certificates, controlPlane);
                controlPlane.start();
                BigInteger first = controller.nextClient();

                authority.issue("broker");

                clock.skipUntil(60_000, () -> !controller.nextClient().equals(first));
            }
        }
    }

    private static BrokerConfig config(TestCertificate certificate, int port, Path data) {
        Map<String, String> settings = new HashMap<>(certificate.pemSettings());
        settings.put("process.roles", "broker");
        settings.put("node.id", "1");
        settings.put("log.dirs", data.toString());
        settings.put("highwater.cluster.id", "U2VjdXJlZExpc3RlbmVycw");
        settings.put("listeners", "PLAINTEXT://127.0.0.1:0");
        settings.put("controller.listener.names", "CONTROLLER");
        settings.put("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:SSL");
        settings.put("controller.quorum.bootstrap.servers", "127.0.0.1:" + port);
        return BrokerConfig.of(settings);
    }

    /** Closes each connection after the handshake, so that the node connects again and again. */
    private static final class FakeController implements AutoCloseable {
        private final SSLServerSocket socket;
        private final BlockingQueue<BigInteger> serialNumbers = new LinkedBlockingQueue<>();

        FakeController(TestCertificate certificate) throws IOException, GeneralSecurityException {
            socket = (SSLServerSocket) context(certificate)
                    .getServerSocketFactory()
                    .createServerSocket(0, 50, InetAddress.getLoopbackAddress());
            socket.setNeedClientAuth(true);
            Thread thread = new Thread(this::accept, "fake-controller");
            thread.setDaemon(true);
            thread.start();
        }

        private static SSLContext context(TestCertificate certificate) throws IOException, GeneralSecurityException {
            char[] password = TestCertificates.PASSWORD.toCharArray();
            KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            keys.init(KeyStore.getInstance(certificate.pkcs12().toFile(), password), password);
            KeyStore trusted = KeyStore.getInstance("PKCS12");
            trusted.load(null, null);
            try (InputStream authority = Files.newInputStream(certificate.trusted())) {
                trusted.setCertificateEntry(
                        "authority", CertificateFactory.getInstance("X.509").generateCertificate(authority));
            }
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(trusted);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
            return context;
        }

        int port() {
            return socket.getLocalPort();
        }

        /** The serial number of the certificate of the next client that connects. */
        BigInteger nextClient() throws InterruptedException {
            BigInteger number = serialNumbers.poll(30, TimeUnit.SECONDS);
            assertThat(number).isNotNull();
            return number;
        }

        private void accept() {
            while (!socket.isClosed()) {
                try (SSLSocket client = (SSLSocket) socket.accept()) {
                    client.startHandshake();
                    X509Certificate shown =
                            (X509Certificate) client.getSession().getPeerCertificates()[0];
                    serialNumbers.add(shown.getSerialNumber());
                } catch (IOException e) {
                    // The test has ended, or the node has disconnected: it connects again.
                }
            }
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }
}
