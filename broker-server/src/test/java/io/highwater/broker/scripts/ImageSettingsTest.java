package io.highwater.broker.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The settings that the image's entry script makes of its variables. */
@EnabledOnOs(OS.LINUX)
class ImageSettingsTest {
    /** The variables of Bitnami's compose file for one node of version 4.1. */
    private static final List<String> COMPOSE = List.of(
            "KAFKA_CFG_NODE_ID=0",
            "KAFKA_CFG_PROCESS_ROLES=controller,broker",
            "KAFKA_CFG_LISTENERS=PLAINTEXT://:9092,CONTROLLER://:9093",
            "KAFKA_CFG_ADVERTISED_LISTENERS=PLAINTEXT://:9092",
            "KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT",
            "KAFKA_CFG_CONTROLLER_LISTENER_NAMES=CONTROLLER",
            "KAFKA_CFG_INTER_BROKER_LISTENER_NAME=PLAINTEXT");

    private static final String PROTOCOL = "KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP=CONTROLLER:PLAINTEXT,PLAINTEXT:";

    @TempDir
    Path directory;

    @Test
    void bitnamisComposeFileGivesAWholeCluster() throws Exception {
        assertThat(run().endsWith(0).lines())
                .contains(
                        "offsets.topic.replication.factor=1",
                        "transaction.state.log.replication.factor=1",
                        "transaction.state.log.min.isr=1",
                        "controller.quorum.voters=0@localhost:9093");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "KAFKA_CFG_OFFSETS_TOPIC_REPLICATION_FACTOR=3 | offsets.topic.replication.factor=3",
                "KAFKA_HIGHWATER_CLUSTER_ID=mine | highwater.cluster.id=mine",
                "CLUSTER_ID= | highwater.cluster.id=5L6g3nShT-eMCtK--X86sw",
                "KAFKA_NODE_ID_COMMAND=echo 7 | node.id=7",
                "HIGHWATER_FIRST_VOTER=0 | highwater: HIGHWATER_FIRST_VOTER is ignored: the voters are listed",
                "KAFKA_INITIAL_CONTROLLERS=0@a:1:x,1@b:2:y | controller.quorum.bootstrap.servers=a:1,b:2",
                "KAFKA_LISTENER_NAME_A_SCRAM-SHA-256_X=1 | listener.name.a.scram-sha-256.x=1",
                "KAFKA_TLS_TYPE=PEM | highwater: KAFKA_TLS_TYPE is ignored: no listener uses TLS"
            })
    void aVariableIsObeyedOrNamed(String variable, String line) throws Exception {
        assertThat(run(variable).endsWith(0).lines()).contains(line);
    }

    @ParameterizedTest
    @CsvSource({"UTF-8", "UTF-16LE", "UTF-16BE"})
    void aMountedFileNamesItsDataInAnyEncoding(Charset encoding) throws Exception {
        Files.writeString(
                Files.createDirectory(directory.resolve("old")).resolve("meta.properties"), "cluster.id=stored\n");
        Files.writeString(
                Files.createDirectory(directory.resolve("config")).resolve("server.properties"),
                "\ufefflog.dirs : new, old\r\nbroker.rack=a\r\n",
                encoding);

        assertThat(run().endsWith(0))
                .contains("broker.rack=a", "node.id=0", "highwater.cluster.id=stored")
                .doesNotContain("/var/lib/kafka");
    }

    @ParameterizedTest
    @CsvSource({"0, --standalone", "1, --no-initial-controllers", "none, --no-initial-controllers"})
    void oneVariableSaysWhoBeginsADynamicQuorum(String firstVoter, String option) throws Exception {
        assertThat(run("KAFKA_CFG_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS=a:1,b:2", "HIGHWATER_FIRST_VOTER=" + firstVoter)
                        .endsWith(0)
                        .lines())
                .contains("start", "--format", option);
    }

    @Test
    void theNameOfAListenerKeepsItsUnderscore() throws Exception {
        assertThat(run(
                                PROTOCOL + "PLAINTEXT,SASL_SSL:SASL_SSL",
                                "KAFKA_CFG_LISTENER_NAME_SASL_SSL_SSL_CLIENT_AUTH=none")
                        .endsWith(0))
                .contains("listener.name.sasl_ssl.ssl.client.auth=none");
    }

    @Test
    void mountedStoresAreUsedWithAPasswordFromAFile() throws Exception {
        Path certs = Files.createDirectories(directory.toRealPath().resolve("config/certs"));
        Path keys = Files.createFile(certs.resolve("kafka.keystore.jks"));
        Path trusted = Files.createFile(certs.resolve("kafka.truststore.jks"));
        Files.writeString(directory.resolve("password"), "a\\b\n");

        assertThat(run(PROTOCOL + "SSL", "KAFKA_CERTIFICATE_PASSWORD_FILE=password")
                        .endsWith(0)
                        .lines())
                .contains(
                        "ssl.keystore.location=" + keys,
                        "ssl.truststore.location=" + trusted,
                        "ssl.keystore.password=a\\\\b",
                        "ssl.client.auth=required");
    }

    @Test
    void theJaasFileThatBitnamiOnceGeneratedNeedNotExist() throws Exception {
        String option = "KAFKA_OPTS=-Djava.security.auth.login.config=/opt/bitnami/kafka/config/kafka_jaas.conf";

        assertThat(run(
                                PROTOCOL + "SASL_PLAINTEXT",
                                option,
                                "KAFKA_CLIENT_PASSWORDS=own",
                                "KAFKA_INTER_BROKER_PASSWORD=too")
                        .endsWith(0))
                .contains("\"user_user\"=\"own\"", "kafka_jaas.conf does not exist");
        assertThat(run(PROTOCOL + "SASL_PLAINTEXT", option).endsWith(0)).doesNotContain("sasl.jaas.config");
    }

    @ParameterizedTest
    @CsvSource({"127.0.0.1, , true", "node1, , true", "0.0.0.0, , false", "127.0.0.1, 127.0.0.1, false"})
    void anAddressForHttpInAMountedFileIsNotIgnoredInSilence(String inFile, String variable, boolean isNamed)
            throws Exception {
        Files.writeString(
                Files.createDirectory(directory.resolve("config")).resolve("server.properties"),
                "highwater.http.host=" + inFile);

        String output = run("KAFKA_HIGHWATER_HTTP_HOST=" + (variable == null ? "" : variable))
                .endsWith(0);

        assertThat(output.contains("is ignored, and HTTP listens on all addresses"))
                .as(output)
                .isEqualTo(isNamed);
    }

    @Test
    void doctorGetsTheSettingsOfTheStart() throws Exception {
        Script doctor =
                Installation.in(directory).echo(COMPOSE, "packaging/image/run", "doctor", PROTOCOL + "SASL_PLAINTEXT");

        assertThat(doctor.endsWith(0).lines())
                .contains("doctor", "--format", "node.id=0")
                .doesNotContain("start", "format");
    }

    @Test
    void noDefaultUserIsAddedToAJaasFile() throws Exception {
        assertThat(run(PROTOCOL + "SASL_PLAINTEXT", "KAFKA_OPTS=-Djava.security.auth.login.config=mine")
                        .endsWith(0))
                .doesNotContain("sasl.jaas.config", "--add-scram");
        assertThat(run(PROTOCOL + "SASL_PLAINTEXT").endsWith(0)).contains("--add-scram", "has the default password");
    }

    @ParameterizedTest
    @CsvSource({
        "SSL, KAFKA_TLS_TYPE=JKS, kafka.keystore.jks is not in",
        "SSL, KAFKA_TLS_TYPE=DER, is JKS or PEM",
        "SSL, KAFKA_CERTIFICATE_PASSWORD_FILE=gone, cannot read gone",
        "SASL_PLAINTEXT, KAFKA_CLIENT_USERS=a;b, KAFKA_CLIENT_PASSWORDS has 1",
        "PLAINTEXT, KAFKA_NODE_ID_COMMAND=false, KAFKA_NODE_ID_COMMAND has failed"
    })
    void aMistakeIsRefusedWithItsCause(String protocol, String variable, String cause) throws Exception {
        assertThat(run(PROTOCOL + protocol, variable).endsWith(1)).contains(cause);
    }

    private Script run(String... more) throws IOException {
        return Installation.in(directory)
                .echo(Stream.concat(COMPOSE.stream(), Stream.of(more)).toList(), "packaging/image/run");
    }
}
