package io.highwater.controlplane;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.controlplane.format.FirstMetadata;
import io.highwater.controlplane.format.NodeFormat;
import io.highwater.controlplane.format.OtherControllers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialDeletion;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialUpsertion;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What clients log in with follows the metadata log. */
class CredentialsTest {
    private static final ScramMechanism SCRAM = ScramMechanism.SCRAM_SHA_512;

    @TempDir
    Path directory;

    private final List<TestNode> started = new ArrayList<>();

    @AfterEach
    void stop() {
        started.forEach(TestNode::close);
    }

    @Test
    void aScramUserIsKnownUntilItIsDeletedAndAfterARestart() throws Exception {
        TestNode first = start().unfenced();

        alter(first, new AlterUserScramCredentialsRequestData().setUpsertions(List.of(user("alice"))));
        await().until(() -> credential(first) != null);
        first.close();
        TestNode node = start().registered();

        assertThat(credential(node)).isNotNull();
        alter(
                node,
                new AlterUserScramCredentialsRequestData()
                        .setDeletions(List.of(
                                new ScramCredentialDeletion().setName("alice").setMechanism(SCRAM.type()))));
        await().until(() -> credential(node) == null);
    }

    @Test
    void theFirstUsersComeWithTheFormat() {
        NodeSettings settings = NodeSettings.node(1, Role.BROKER, Role.CONTROLLER)
                .logDirectories(directory)
                .brokerEndpoint(TestNode.endpoint("PLAINTEXT", 9093))
                .controllerEndpoint(TestNode.endpoint("CONTROLLER", 9094))
                .build();
        NodeFormat.format(
                settings,
                null,
                null,
                new FirstMetadata(List.of("SCRAM-SHA-512=[name=alice,password=secret]"), null, Map.of()),
                OtherControllers.NOT_ASKED);

        TestNode node = start().registered();

        assertThat(credential(node)).isNotNull();
    }

    private TestNode start() {
        TestNode node = TestNode.combined(1, directory).start();
        started.add(node);
        return node;
    }

    private static void alter(TestNode node, AlterUserScramCredentialsRequestData change) {
        AlterUserScramCredentialsResponseData answer =
                node.ask(ApiKeys.ALTER_USER_SCRAM_CREDENTIALS, change, AlterUserScramCredentialsResponseData.class);
        assertThat(answer.results())
                .singleElement()
                .satisfies(result -> assertThat(result.errorCode()).isZero());
    }

    private static ScramCredentialUpsertion user(String name) throws Exception {
        byte[] salt = "salt".getBytes(StandardCharsets.UTF_8);
        return new ScramCredentialUpsertion()
                .setName(name)
                .setMechanism(SCRAM.type())
                .setIterations(4096)
                .setSalt(salt)
                .setSaltedPassword(new ScramFormatter(SCRAM).saltedPassword("secret", salt, 4096));
    }

    private static @Nullable ScramCredential credential(TestNode node) {
        return node.controlPlane
                .credentials()
                .users()
                .cache(SCRAM.mechanismName(), ScramCredential.class)
                .get("alice");
    }
}
