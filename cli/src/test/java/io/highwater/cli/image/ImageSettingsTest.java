package io.highwater.cli.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.broker.config.InvalidSettingException;
import io.highwater.broker.config.SettingsFile;
import io.highwater.cli.image.ImageSettings.Purpose;
import io.highwater.controlplane.access.PublicPassword;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The settings that the image makes of a container's variables and files. */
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
            "KAFKA_CFG_INTER_BROKER_LISTENER_NAME=PLAINTEXT",
            "KAFKA_CFG_SASL_MECHANISM_INTER_BROKER_PROTOCOL=PLAIN");

    private static final String PROTOCOL = "KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP=CONTROLLER:PLAINTEXT,PLAINTEXT:";
    private static final String SASL = PROTOCOL + "SASL_PLAINTEXT";
    private static final String VOTERS = "KAFKA_CFG_CONTROLLER_QUORUM_VOTERS=0@localhost:9093";
    private static final String MOUNTED = "mnt/shared/config/server.properties";

    private TestContainer container;
    private Path root;
    private @Nullable String loginFile;

    @BeforeEach
    void makeContainer(@TempDir Path directory) {
        root = directory;
        container = new TestContainer(root);
    }

    @Test
    void bitnamisComposeFileGivesAWholeCluster() {
        assertThat(run())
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
                "HIGHWATER_FIRST_VOTER=0 | HIGHWATER_FIRST_VOTER is ignored: the voters are listed",
                "KAFKA_INITIAL_CONTROLLERS=0@a:1:x,1@b:2:y | controller.quorum.bootstrap.servers=a:1,b:2",
                "KAFKA_LISTENER_NAME_A_SCRAM-SHA-256_X=1 | listener.name.a.scram-sha-256.x=1",
                "KAFKA_A__B___C=x\\\\y\\ | a_b-c=x\\y\\",
                "KAFKA_TLS_TYPE=PEM | KAFKA_TLS_TYPE is ignored: no listener uses TLS",
                "KAFKA_BROKER_PASSWORD=own | KAFKA_BROKER_PASSWORD is ignored: no listener uses SASL"
            })
    void aVariableIsObeyedOrNamed(String variable, String line) {
        assertThat(run(variable)).contains(line);
    }

    @ParameterizedTest
    @CsvSource({
        "UTF-8, '\ufeffa', byte order mark",
        "UTF-16LE, a, UTF-16",
        "UTF-16, a, UTF-16",
        "ISO-8859-1, ü, Latin-1"
    })
    void aPasswordFileIsOnlyReadAsUtf8(Charset encoding, String password, String cause) throws IOException {
        Path file = Files.writeString(container.write("password", ""), password, encoding);

        assertThatThrownBy(() -> ImageFiles.value("PASSWORD_FILE", file))
                .hasMessageContainingAll("PASSWORD_FILE", file.toString(), cause);
        assertThat(ImageFiles.value("PASSWORD_FILE", Files.writeString(file, "bür\n")))
                .isEqualTo("bür");
    }

    @Test
    void aMountedFileOfAnEditorOnWindowsNamesItsData() throws IOException {
        container.write("old/meta.properties", "cluster.id=stored\n");
        Files.writeString(
                container.write(MOUNTED, ""),
                "\ufefflog.dirs : %1$s/new, %1$s/old\r\nbroker.rack=a\r\n".formatted(root));

        assertThat(run(VOTERS))
                .contains("broker.rack=a", "node.id=0", "highwater.cluster.id=stored")
                .noneMatch(line -> line.contains("/var/lib/kafka"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"log.dirs=%s", "log.dirs=\\\n  %s", "log\\.dir %s", "log.dirs=${file:%s/place:data}"})
    void formattedDataKeepTheirClusterIdInEverySpellingOfTheFile(String spelling) throws IOException {
        Path data = root.resolve("data");
        container.write("data/meta.properties", "cluster.id=own\n");
        container.write("data/place", "data=" + data);
        container.write(MOUNTED, spelling.formatted(data) + """

                config.providers=file
                config.providers.file.class=org.apache.kafka.common.config.provider.FileConfigProvider
                """);

        assertThat(run(VOTERS, "CLUSTER_ID=other"))
                .contains("the cluster id other is ignored: the data have own")
                .noneMatch(line -> line.startsWith("highwater.cluster.id"));
    }

    @ParameterizedTest
    @CsvSource({"0, --standalone", "1, --no-initial-controllers", "none, --no-initial-controllers"})
    void oneVariableSaysWhoBeginsADynamicQuorum(String firstVoter, String option) {
        assertThat(run("KAFKA_CFG_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS=a:1,b:2", "HIGHWATER_FIRST_VOTER=" + firstVoter))
                .contains(option);
    }

    @Test
    void theNameOfAListenerKeepsItsUnderscore() {
        assertThat(run(
                        PROTOCOL + "PLAINTEXT,SASL_SSL:SASL_SSL",
                        "KAFKA_CFG_LISTENER_NAME_SASL_SSL_SSL_CLIENT_AUTH=none"))
                .contains("listener.name.sasl_ssl.ssl.client.auth=none");
    }

    @Test
    void mountedStoresAreUsedWithAPasswordFromAFile() throws IOException {
        Path keys = container.write("bitnami/kafka/config/certs/kafka.keystore.jks", "");
        Path trusted = container.write("bitnami/kafka/config/certs/kafka.truststore.jks", "");
        Path password = container.write("password", "a\\b\n");

        assertThat(run(PROTOCOL + "SSL", "KAFKA_CERTIFICATE_PASSWORD_FILE=" + password))
                .contains(
                        "ssl.keystore.location=" + keys,
                        "ssl.truststore.location=" + trusted,
                        "ssl.keystore.password=a\\b",
                        "ssl.client.auth=required");
    }

    @Test
    void aDemandForCertificatesHoldsWhereverTheOtherSettingsAre() throws IOException {
        for (String inFile : List.of("", "broker.rack=a", "ssl.client.auth=none", "ssl.client.auth=requested")) {
            container.write(MOUNTED, inFile);
            for (String variable : List.of("KAFKA_TLS_CLIENT_AUTH", "KAFKA_CFG_TLS_PLAINTEXT_CLIENT_AUTH")) {
                assertThat(run(
                                VOTERS,
                                PROTOCOL + "SSL",
                                "KAFKA_SSL_KEYSTORE_LOCATION=own",
                                "KAFKA_TLS_TRUSTSTORE_FILE=trusted",
                                variable + "=required"))
                        .contains("ssl.truststore.location=trusted")
                        .anyMatch(line -> line.endsWith("ssl.client.auth=required"));
            }
        }
        container.write(MOUNTED, "ssl.client.auth=required");
        assertThat(run(VOTERS, PROTOCOL + "SSL", "KAFKA_TLS_PLAINTEXT_CLIENT_AUTH=none"))
                .noneMatch(line -> line.endsWith("=none"));
    }

    @Test
    void everyNameForAClientsPasswordReplacesThePublicOne() throws IOException {
        Path file = container.write("password", "own\n");
        for (String user : List.of("", "KAFKA_CLIENT_USERS", "KAFKA_CLIENT_USER", "KAFKA_BROKER_USER")) {
            for (String name : List.of("KAFKA_CLIENT_PASSWORDS", "KAFKA_CLIENT_PASSWORD", "KAFKA_BROKER_PASSWORD")) {
                for (String password : List.of(name + "=own", name + "_FILE=" + file)) {
                    List<String> lines = user.isEmpty()
                            ? run(SASL, password)
                            : run(SASL, password, user + "=shop", "KAFKA_INTER_BROKER_PASSWORD=too");

                    assertThat(String.join("\n", lines))
                            .contains("\"user_%s\"=\"own\"".formatted(user.isEmpty() ? "user" : "shop"))
                            .doesNotContain("bitnami\"", "default password", "is ignored");
                }
            }
        }
    }

    @Test
    void aPublicPasswordOfTheUserIsAnnouncedAlsoAfterTheFirstStart() throws IOException {
        container.write("data/meta.properties", "cluster.id=own\n");

        assertThat(run(SASL, "KAFKA_LOG_DIRS=" + root + "/data", "KAFKA_CLIENT_PASSWORDS=bitnami"))
                .contains(PublicPassword.REFUSED_FOR + "=controller_user")
                .filteredOn(line -> line.startsWith("warning: the user 'user' has the default password"))
                .hasSize(2);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "KAFKA_CFG_CONTROLLER_QUORUM_VOTERS=0@kafka:9093 | true",
                "KAFKA_CFG_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS=localhost:9093 | true",
                "KAFKA_CFG_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS=other:9093 | false",
                "KAFKA_CFG_CONTROLLER_QUORUM_VOTERS=0@a:9093,1@b:9093,2@c:9093 | false",
                "KAFKA_CFG_OFFSETS_TOPIC_REPLICATION_FACTOR=3 | false"
            })
    void aMissingPasswordIsRandomOnALoneNodeAndEndsAnyOther(String quorum, boolean isAlone) {
        List<String> passwords =
                List.of("KAFKA_CLIENT_PASSWORDS", "KAFKA_INTER_BROKER_PASSWORD", "KAFKA_CONTROLLER_PASSWORD");
        for (String mechanism : List.of("PLAIN", "SCRAM-SHA-512")) {
            for (String missing : passwords) {
                String[] variables = Stream.concat(
                                passwords.stream()
                                        .filter(name -> !name.equals(missing))
                                        .map(name -> name + "=own"),
                                Stream.of(
                                        quorum,
                                        SASL.replace("CONTROLLER:", "CONTROLLER:SASL_"),
                                        "KAFKA_CLIENT_USERS=app",
                                        "KAFKA_CFG_SASL_MECHANISM_INTER_BROKER_PROTOCOL=" + mechanism,
                                        "KAFKA_CFG_SASL_MECHANISM_CONTROLLER_PROTOCOL=" + mechanism))
                        .toArray(String[]::new);
                if (!isAlone) {
                    assertThatThrownBy(() -> run(variables)).hasMessageContaining(missing);
                } else {
                    assertThat(String.join("\n", run(variables)))
                            .contains("random password: " + missing)
                            .doesNotContain("bitnami\"");
                }
            }
        }
    }

    @Test
    void theJaasFileThatBitnamiOnceGeneratedNeedNotExist() {
        loginFile = "/opt/bitnami/kafka/config/kafka_jaas.conf";

        assertThat(String.join("\n", run(SASL, "KAFKA_CLIENT_PASSWORDS=own", "KAFKA_INTER_BROKER_PASSWORD=too")))
                .contains("\"user_user\"=\"own\"", "kafka_jaas.conf does not exist");
        assertThat(run(SASL)).noneMatch(line -> line.contains("sasl.jaas.config"));
    }

    @Test
    void noDefaultUserIsAddedToLoginsOfOnesOwn() {
        assertThat(run(SASL)).anyMatch(line -> line.contains("user_user"));
        assertThat(run(SASL, "KAFKA_CFG_LISTENER_NAME_PLAINTEXT_PLAIN_SASL_JAAS_CONFIG=mine"))
                .noneMatch(line -> line.contains("user_user"));

        loginFile = "mine";
        assertThat(run(SASL)).noneMatch(line -> line.contains("sasl.jaas.config") || line.contains("[name="));
    }

    @ParameterizedTest
    @CsvSource({
        "127.0.0.1, , 127.0.0.1",
        "localhost, , 127.0.0.1",
        "0.0.0.0, , 0.0.0.0",
        "127.0.0.1, 0.0.0.0, 0.0.0.0",
        "192.0.2.1, , 0.0.0.0"
    })
    void anAddressForHttpInAMountedFileIsObeyedOrNamed(String inFile, String variable, String host) throws IOException {
        container.write(MOUNTED, "highwater.http.host=" + inFile);

        List<String> lines = run(VOTERS, "KAFKA_HIGHWATER_HTTP_HOST=" + (variable == null ? "" : variable));

        assertThat(lines).contains("highwater.http.host=" + host);
        assertThat(lines.toString().contains("is ignored, because this container does not have"))
                .isEqualTo(inFile.equals("192.0.2.1"));
    }

    @Test
    void savedSettingsAreOnlyForTheirOwner() throws IOException {
        Path file = Files.createDirectories(root.resolve("etc/kafka")).resolve("kafka.properties");

        container.read(Purpose.SAVE, null, COMPOSE).save();

        assertThat(SettingsFile.read(file, Map.of())).containsEntry("node.id", "0");
        assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    @Test
    void savedSettingsAreReadAsTheyWereWritten() throws IOException {
        Map<String, String> settings = Map.of("a b:=", " x\\y\n\tGr\u00fc\u00dfe ", "#c", "${env:D}\\", "e", "");

        assertThat(SettingsFile.read(container.write("saved", SettingsFile.write(settings)), Map.of()))
                .isEqualTo(settings);
    }

    @ParameterizedTest
    @CsvSource({
        "SSL, KAFKA_TLS_TYPE=JKS, kafka.keystore.jks is not in",
        "SSL, KAFKA_TLS_TYPE=DER, is JKS or PEM",
        "SSL, KAFKA_CERTIFICATE_PASSWORD_FILE=gone, cannot read gone",
        "SSL, KAFKA_SSL_TRUSTSTORE_CREDENTIALS=gone, KAFKA_SSL_TRUSTSTORE_CREDENTIALS: cannot read",
        "SASL_PLAINTEXT, KAFKA_CLIENT_USERS=a;b, KAFKA_CLIENT_PASSWORDS has 1",
        "PLAINTEXT, ALLOW_PLAINTEXT_LISTENER=no, ALLOW_PLAINTEXT_LISTENER is not yes",
        "PLAINTEXT, KAFKA_CFG_LISTENERS_FILE=gone, KAFKA_CFG_LISTENERS_FILE: cannot read",
        "PLAINTEXT, KAFKA_BROKER_RACK=\\user, broker.rack has a malformed",
        "PLAINTEXT, KAFKA_NODE_ID_COMMAND=false, KAFKA_NODE_ID_COMMAND has failed"
    })
    void aMistakeIsRefusedWithItsCause(String protocol, String variable, String cause) {
        assertThatThrownBy(() -> run(PROTOCOL + protocol, variable))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContaining(cause);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "opt/highwater/conf/kafka_jaas.conf",
                "opt/highwater/conf/server.properties",
                "bitnami/kafka/config/kraft/server.properties"
            })
    void securityInAPlaceOfOlderImagesEndsTheStart(String path) throws IOException {
        container.write(path, "listeners=SASL_SSL://:9092");

        assertThatThrownBy(() -> run(SASL)).hasMessageContaining(path + " has settings for security");
    }

    @Test
    void aLoginFileInAPlaceOfOlderImagesMayStayIfNoListenerNeedsIt() throws IOException {
        container.write("opt/highwater/conf/kafka_jaas.conf", "Client {};");

        assertThat(run()).contains("node.id=0");
    }

    /** The settings, the options of the format, its users, and the notes. */
    private List<String> run(String... more) {
        ImageSettings settings = container.read(
                Purpose.START,
                loginFile,
                Stream.concat(COMPOSE.stream(), Stream.of(more)).toList());
        ImageFormat format = settings.format();
        List<String> lines = new ArrayList<>();
        if (format.voters() != null) {
            lines.addAll(
                    switch (format.voters().kind()) {
                        case STANDALONE -> List.of("--standalone");
                        case LISTED ->
                            List.of("--initial-controllers", format.voters().list());
                        case JOINING -> List.of("--no-initial-controllers");
                    });
        }
        settings.config(format).raw().forEach((name, value) -> lines.add(name + "=" + value));
        format.users().forEach(user -> lines.add(user.asOption()));
        lines.addAll(container.notes());
        return lines;
    }
}
