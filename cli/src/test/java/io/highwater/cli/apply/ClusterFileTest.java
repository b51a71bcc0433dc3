package io.highwater.cli.apply;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.broker.boot.StartRefusedException;
import java.io.ByteArrayInputStream;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class ClusterFileTest {
    private static final String SAMPLE = """
            topics:
              007:
                partitions: 6
                replication.factor: 3
                settings: &shared
                  retention.ms: 604800000
                  cleanup.policy: [compact, delete]
              no:
                settings:
                  <<: *shared
                  retention.ms: 1e3
              null: {}
              1e3: {settings: {}}
            acls:
              - principal: User:zoë
                topic: orders
                pattern: prefixed
                allow: [read, DescribeConfigs]
            quotas:
              - default: user
                client-id: default
                producer_byte_rate: 1048576
            """;

    @Test
    void namesAndValuesStayText() {
        ClusterFile file = ClusterFile.parse(SAMPLE, "f");

        assertThat(file.topics()).extracting(ClusterFile.Topic::name).containsExactly("007", "no", "null", "1e3");
        assertThat(file.topics().get(1).values())
                .isEqualTo(Map.of("cleanup.policy", "compact,delete", "retention.ms", "1e3"));
        assertThat(file.topics().get(2).settings()).isNull();
        assertThat(file.topics().get(3).settings()).isEmpty();
        assertThat(file.acls()).hasSize(2);
        assertThat(file.quotas().get(0).entity().entries())
                .containsEntry("user", null)
                .containsEntry("client-id", "default");
    }

    @Test
    void aFileFromWindowsGivesTheSameResult() {
        assertThat(read(("\uFEFF" + SAMPLE.replace("\n", "\r\n")).getBytes(UTF_8)))
                .isEqualTo(read(SAMPLE.getBytes(UTF_8)));
    }

    @Test
    void allMistakesAreReportedAtOnceWithTheirLines() {
        assertThatThrownBy(() -> ClusterFile.parse("""
                        topics:
                          a.b:
                            partition: 3
                          a_b: {partitions: 0}
                          a.b: {}
                          __consumer_offsets: {}
                          "c\\e": !Ref x
                          d:
                            settings:
                        acls:
                          - {principal: alice, topic: t, allow: raed}
                        quotas:
                          - {user: u, producer_byte_rate: 1 MB}
                        """, "f"))
                .hasMessageContainingAll(
                        "f has 11 mistakes:",
                        "f:3: unknown key \"partition\"; did you mean partitions?",
                        "f:4: a_b collides with a.b in line 2",
                        "f:4: partitions needs a number from 1",
                        "f:5: \"a.b\" is already in line 2",
                        "f:6: __consumer_offsets is an internal topic",
                        "f:7: the topic's name is invalid: 'c\\u001b'",
                        "f:7: the tag \"!Ref\" has no meaning here",
                        "f:9: settings has no value",
                        "f:11: a principal needs its type",
                        "f:11: unknown operation \"raed\"; did you mean read?",
                        "f:13: producer_byte_rate needs a number above 0");
    }

    @Test
    void whatIsNoWholeDocumentIsRefused() {
        String doubling = IntStream.range(1, 40)
                .mapToObj(at -> "  t%d: &a%d {<<: [*a%d, *a%d]}\n".formatted(at, at, at - 1, at - 1))
                .collect(Collectors.joining());
        Map.of(
                        "",
                        "f:1: the file is empty",
                        "# soon\n---\n",
                        "f:1: the file is empty",
                        "topics: {}\n---\nacls: []\n",
                        "f:3: a second document",
                        "topics:\n  a: {partitions: 1",
                        "f:2: this is not YAML",
                        "topics:\n  a:",
                        "f:2: a has no value",
                        "topics: {}\n\0\0",
                        "f:2: YAML does not allow the character U+0000",
                        "topics: &a {<<: *a}",
                        "contains an alias of itself",
                        "topics: " + "[".repeat(20_000),
                        "nested too deeply",
                        "topics:\n  t0: &a0 {}\n" + doubling,
                        "with its aliases",
                        " ".repeat(ClusterFile.MAX_BYTES + 1),
                        "larger than 16.0 MiB")
                .forEach((text, message) -> assertThatThrownBy(() -> read(text.getBytes(UTF_8)))
                        .isInstanceOf(StartRefusedException.class)
                        .hasMessageContaining(message));
        assertThatThrownBy(() -> ClusterFile.parse(SAMPLE.replace("ns: 6", "ns:\u00a06"), "f"))
                .hasMessageContaining("line 3 has a no-break space");
        assertThatThrownBy(() -> read(SAMPLE.getBytes(ISO_8859_1))).hasMessageContaining("f:15: this is not UTF-8");
    }

    @Test
    void anExportThatIsCutAnywhereIsRefused() {
        var topic = new Contents.Topic(
                Uuid.ZERO_UUID, 12, 3, 3, 3, false, new TreeMap<>(Map.of("retention.ms", "604800000")), Map.of());
        String whole = ClusterFileWriter.write(new TreeMap<>(Map.of("a", topic, "b", topic)), List.of(), Map.of());

        assertThat(ClusterFile.parse(whole.strip(), "f").topics()).hasSize(2);
        for (int length = 0; length < whole.strip().length(); length++) {
            String cut = whole.substring(0, length);
            assertThatThrownBy(() -> ClusterFile.parse(cut, "f"))
                    .hasMessageMatching("f:\\d+: the file is (cut off|empty).*");
        }
    }

    private static ClusterFile read(byte[] bytes) {
        return ClusterFile.read(new ByteArrayInputStream(bytes), "f");
    }
}
