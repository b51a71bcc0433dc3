package io.highwater.itests.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.broker.security.TestCertificate;
import io.highwater.broker.security.TestCertificates;
import io.highwater.itests.rig.Program;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A broker gets a new certificate while clients write and read over TLS. */
@Tag("long")
class CertificateChangeIT {
    private static final String KEYSTORE = "listener.name.ssl.ssl.keystore.location";

    @TempDir
    private Path directory;

    @Test
    void newConnectionsGetTheNewCertificateAndOldOnesStay() throws Exception {
        TestCertificates certificates = new TestCertificates(directory);
        Map<String, String> settings = new HashMap<>(certificates.issue("admin").pemSettings());
        settings.put("security.protocol", "SSL");
        try (SecuredCluster cluster = new SecuredCluster(directory, certificates, 1, Program.TESTED);
                SteadyClients clients = new SteadyClients(cluster.admin(), cluster.servers("SSL"), settings)) {
            clients.awaitProgress();
            // A consumer closes its connection if the coordinator of its group is not ready yet.
            int closedAtStart = clients.closedConnections();
            awaitServed(cluster, cluster.certificate());

            TestCertificate replaced = certificates.issue("broker");
            if (Program.TESTED == Program.KAFKA) {
                // Kafka looks at its files only when a setting is altered.
                alterKeystore(cluster, replaced);
            }
            awaitServed(cluster, replaced);
            clients.awaitProgress();

            TestCertificate other = certificates.endingIn("broker", 60);
            alterKeystore(cluster, other);
            awaitServed(cluster, other);
            clients.awaitProgress();

            Files.writeString(other.pem(), "damaged");
            alter(cluster, "log.retention.ms", "200000000");
            Path damaged = Files.writeString(directory.resolve("damaged.pem"), "damaged");
            assertThatThrownBy(() -> alter(cluster, KEYSTORE, damaged.toString()))
                    .hasCauseInstanceOf(InvalidRequestException.class);

            assertThat(clients.closedConnections()).isEqualTo(closedAtStart);
            clients.endAndCheck();
        }
    }

    private static void alterKeystore(SecuredCluster cluster, TestCertificate certificate)
            throws ExecutionException, InterruptedException {
        alter(cluster, KEYSTORE, certificate.pem().toString());
    }

    private static void alter(SecuredCluster cluster, String setting, String value)
            throws ExecutionException, InterruptedException {
        cluster.admin()
                .incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.BROKER, "1"),
                        List.of(new AlterConfigOp(new ConfigEntry(setting, value), AlterConfigOp.OpType.SET))))
                .all()
                .get();
    }

    /** Waits until a new connection gets this certificate. */
    private static void awaitServed(SecuredCluster cluster, TestCertificate certificate) throws Exception {
        KeyStore store = KeyStore.getInstance(certificate.pkcs12().toFile(), TestCertificates.PASSWORD.toCharArray());
        Certificate expected = store.getCertificate(store.aliases().nextElement());
        SSLContext client = certificate.trustingContext();
        int port = Integer.parseInt(cluster.servers("SSL").replaceFirst(".*:", ""));
        SecuredCluster.eventually()
                .untilAsserted(() -> assertThat(served(client, port)).isEqualTo(expected));
    }

    private static Certificate served(SSLContext client, int port) throws IOException {
        try (SSLSocket socket =
                (SSLSocket) client.getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), port)) {
            return socket.getSession().getPeerCertificates()[0];
        }
    }
}
