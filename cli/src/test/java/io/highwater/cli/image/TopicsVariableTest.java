package io.highwater.cli.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.cli.apply.ClusterFile;
import io.highwater.cli.apply.ClusterFiles;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TopicsVariableTest {
    @Test
    void eachSeparatorGivesTheSameTopics() {
        List<String> entries = List.of("a:1:2", "b:3:1:compact,delete", "delete:1:1:delete", "a:1:2", "007:2:1:");
        Map.of("", ",", ",", " ,\n ", ";", ";", "$'\n'", "\n", "$'\\n'", "\n", " ", "  ")
                .forEach((separators, between) -> assertThat(parse(String.join(between, entries) + between, separators)
                                .topics())
                        .as(separators)
                        .map(topic -> topic.name() + " " + topic.partitions() + " " + topic.replicationFactor() + " "
                                + topic.values())
                        .containsExactly(
                                "a 1 2 {}",
                                "b 3 1 {cleanup.policy=compact,delete}",
                                "delete 1 1 {cleanup.policy=delete}",
                                "007 2 1 {}"));
    }

    @Test
    void aMistakeHasTheNumberOfItsEntry() {
        Map.of(
                        "b", "is not NAME:PARTITIONS:REPLICAS",
                        "delete", "is not NAME:PARTITIONS:REPLICAS",
                        "b:1:1:compact:x", "is not NAME:PARTITIONS:REPLICAS",
                        "b:0:1", "partitions needs a number",
                        "b:1:x", "replication.factor needs a number",
                        "\"}\033:1:1", "name is invalid",
                        "a:2:1", "is already in")
                .forEach((entry, cause) -> assertThatThrownBy(() -> parse("a:1:1," + entry, ""))
                        .hasMessageStartingWith("KAFKA_CREATE_TOPICS:2: ")
                        .hasMessageContaining(cause)
                        .hasMessageNotContaining("\033"));
    }

    private static ClusterFile parse(String text, String separators) {
        return new ClusterFiles()
                .add(TopicsVariable.asFile(text, separators), TopicsVariable.NAME)
                .result();
    }
}
