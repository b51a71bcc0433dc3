package io.highwater.broker.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Kafka's scripts for running a node, as service units and playbooks call them. */
@EnabledOnOs(OS.LINUX)
class ServerScriptsTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({
        "kafka-server-start.sh FILE --override a=b, start -c FILE --override a=b",
        "kafka-storage.sh format -c FILE -t ID -g -s, format -c FILE -t ID -g -s",
        "kafka-storage format --config=FILE, format --config=FILE"
    })
    void aCommandIsForwarded(String command, String arguments) throws Exception {
        assertThat(run(command).endsWith(0).lines().toList()).endsWith(arguments.split(" "));
    }

    @ParameterizedTest
    @CsvSource({
        "kafka-server-start.sh -daemon FILE, foreground",
        "kafka-server-start.sh, FILE",
        "kafka-server-stop.sh, SIGTERM",
        "kafka-storage.sh info, doctor"
    })
    void aRefusalSaysWhatToDoInstead(String command, String advice) throws Exception {
        assertThat(run(command).endsWith(2)).contains(advice);
    }

    @Test
    void kafkaReadsARandomId() throws Exception {
        String id = run("kafka-storage.sh random-uuid").endsWith(0).strip();

        assertThat(Uuid.fromString(id)).hasToString(id);
    }

    private Script run(String command) throws IOException {
        String[] words = ("bin/" + command).split(" ");
        Script.executable(directory.resolve(words[0]), Files.readString(Script.ROOT.resolve("packaging/kafka-server")));
        return Installation.in(directory).echo(List.of(), (Object[]) words);
    }
}
