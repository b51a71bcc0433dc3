package io.highwater.cli.apply;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.broker.boot.StartRefusedException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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
        ClusterFile file = parse(SAMPLE);

        assertThat(file.topics()).extracting(Item.Topic::name).containsExactly("007", "no", "null", "1e3");
        assertThat(file.topics().get(1).values())
                .isEqualTo(Map.of("cleanup.policy", "compact,delete", "retention.ms", "1e3"));
        assertThat(file.topics().get(2).settings()).isNull();
        assertThat(file.topics().get(3).settings().byName()).isEmpty();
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
        assertThatThrownBy(() -> parse("""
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
                        """))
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
                        " ".repeat(ClusterFiles.MAX_BYTES + 1),
                        "larger than 16.0 MiB")
                .forEach((text, message) -> assertThatThrownBy(() -> read(text.getBytes(UTF_8)))
                        .isInstanceOf(StartRefusedException.class)
                        .hasMessageContaining(message));
        assertThatThrownBy(() -> parse(SAMPLE.replace("ns: 6", "ns:\u00a06")))
                .hasMessageContaining("line 3 has a no-break space");
        assertThatThrownBy(() -> read(SAMPLE.getBytes(ISO_8859_1))).hasMessageContaining("f:15: this is not UTF-8");
    }

    /** The manual says to remove the claim. */
    @Test
    void anExportIsValidWithoutTheLineThatClaimsTheWholeCluster() {
        var nothing = new Contents(
                new TreeMap<>(), true, Map.of(), null, new TreeMap<>(), true, Set.of(), Map.of(), Map.of());
        String whole = ClusterFileWriter.write(nothing, new TreeMap<>(), true);

        assertThat(parse(whole).owned().whole()).isNotNull();
        assertThat(parse(whole.replaceFirst(".*whole: true.*\n", "")).owned().whole())
                .isNull();
        assertThat(parse(whole.replace("whole: true", "")).owned().whole()).isNull();
    }

    @Test
    void anExportThatIsCutAnywhereIsRefused() {
        var topic = new Contents.Topic(
                Uuid.ZERO_UUID, 12, 3, 3, 3, false, new TreeMap<>(Map.of("retention.ms", "604800000")), Map.of());
        String whole = ClusterFileWriter.write(
                new Contents(
                        new TreeMap<>(Map.of("a", topic, "b", topic)),
                        true,
                        Map.of(),
                        null,
                        new TreeMap<>(),
                        true,
                        Set.of(),
                        Map.of(),
                        Map.of()),
                new TreeMap<>(),
                true);

        assertThat(parse(whole.strip()).topics()).hasSize(2);
        for (int length = 0; length < whole.strip().length(); length++) {
            String cut = whole.substring(0, length);
            assertThatThrownBy(() -> parse(cut)).hasMessageMatching("f:\\d+: the file is (cut off|empty).*");
        }
    }

    private static ClusterFile read(byte[] bytes) {
        return new ClusterFiles()
                .add(new ByteArrayInputStream(bytes), "f", Path.of(""))
                .result();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            acls: [{principal: "User:a", topic: t, host: null, deny: read}]      | host has no value
            acls: [{principal: "User:a", topic: ~, deny: read}]                  | topic has no value
            quotas: [{user: a, client-id: NULL, request_percentage: 1}]          | client-id has no value
            topics: {t: {settings: {cleanup.policy: [compact, Null]}}}           | cleanup.policy has no value
            acls: [{principal: "user:a", topic: t, deny: read}]                  | must begin with User:
            acls: [{principal: "User: a", topic: t, deny: read}]                 | a space or a line end
            acls: [{principal: "User:a\\n", topic: t, deny: read}]                | a space or a line end
            acls: [{principal: "User:a", topic: "hr.*", deny: read}]             | add pattern: prefixed
            acls: [{principal: "User:a", topic: "a, b", deny: read}]             | no topic can have the name
            acls: [{principal: "User:a", group: "*", pattern: prefixed, deny: all}] | only without pattern
            acls: [{principal: "User:a", topic: t, host: app.local, deny: read}] | no IP address
            acls: [{principal: "User:a", topic: t, host: "::1", deny: read}]     | as 0:0:0:0:0:0:0:1
            acls: [{principal: "User:a", group: g, deny: write}]                 | no request needs write on a group
            acls: [{principal: "User:*"}]                                        | only files that are the whole cluster
            quotas: [{user: <default>, request_percentage: 1}]                   | use the key default
            quotas: [{user: "User:a", request_percentage: 1}]                    | without User:
            users: {a: {password: s3cret}}                                       | does not belong into this file
            users: {a: {password: {s3cret: x}}}                                  | does not belong into this file
            defaults: {retention.ms: 1}                                          | has the name log.retention.ms
            defaults: {log.retention.hours: 1}                                   | use log.retention.ms
            defaults: {log.retention.m: 1}                                       | unknown setting
            cluster: {whole: yes}                                                | true or false
            """)
    void whatCannotMeanWhatItSeemsToIsAMistakeWithItsLine(String text, String cause) {
        assertThatThrownBy(() -> parse("# one\n" + text))
                .hasMessageStartingWith("f:2: ")
                .hasMessageContaining(cause)
                .hasMessageNotContaining("s3cret");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            topics: {t: {partitions: 1}}                 | topics: {t: {partitions: 2}}                            | the topic t contradicts a:1
            topics: {t.u: {}}                            | topics: {t_u: {}}                                       | collides with t.u in a:1
            groups: {g: {settings: {}}}                  | groups: {g: {settings: {share.auto.offset.reset: latest}}} | the group g contradicts a:1
            defaults: {log.retention.ms: 1}              | defaults: {log.retention.ms: 2}                         | contradicts a:1
            cluster: {id: x}                             | cluster: {id: y}                                        | the cluster's id contradicts a:1
            users: {u: {password: {variable: A}}}        | users: {u: {password: {variable: B}}}                   | the password of u contradicts a:1
            quotas: [{user: u, request_percentage: 1}]   | quotas: [{user: u}]                                     | contradicts a:1
            acls: [{principal: "User:u"}]                | quotas: [{user: u, request_percentage: 1}]              | the empty entry in a:1 revokes
            acls: [{principal: "User:u"}]                | acls: [{principal: "User:u", topic: t, allow: read}]    | the empty entry in a:1 revokes
            acls: [{principal: "User:u", topic: t, deny: all}] | acls: [{principal: "User:u", topic: t, allow: read}] | allows what a:1 denies
            """)
    void filesMayRepeatButNotContradictEachOther(String first, String second, String cause) {
        assertThat(new ClusterFiles().add(first, "a").add(first, "b").result().topics())
                .hasSizeLessThanOrEqualTo(1);
        assertThatThrownBy(() ->
                        new ClusterFiles().add(first, "a").add(second, "b").result())
                .hasMessageStartingWith("b:1: ")
                .hasMessageContaining(cause);
    }

    @Test
    void aFolderHasItsYamlFilesAndTheirPasswords(@TempDir Path folder) throws IOException {
        assertThatThrownBy(() -> new ClusterFiles().add(folder)).hasMessageContaining("end in .yaml or .yml");
        Path team = Files.createDirectory(folder.resolve("team"));
        Files.writeString(team.resolve("a.YML"), "x-days: &d 1\nusers: {u: {password: {file: secret}}}\n---\n");
        Files.writeString(team.resolve("secret"), "\uFEFF pä ss\r\n");
        Files.writeString(
                folder.resolve("b.yaml"), "topics: {t: {settings: {message.format.version: 3.0, flush.ms: !!int 3}}}");
        Files.writeString(Files.createDirectory(folder.resolve(".github")).resolve("ci.yaml"), "on: push");

        ClusterFile file = new ClusterFiles().add(folder).result();

        assertThat(file.users().getFirst().password().read()).isEqualTo(" pä ss");
        assertThat(file.topics().getFirst().values()).isEqualTo(Map.of("flush.ms", "3"));
        assertThat(file.notes()).singleElement().asString().contains("b.yaml:1: message.format.version is skipped");
    }

    @Test
    void aliasesCannotMakeAHugeValue() {
        assertThatThrownBy(() -> parse("topics: {a: {settings: {y: &s " + "b".repeat(30_000) + ", x: ["
                        + "*s,".repeat(10_000) + "a]}}}"))
                .hasMessageContaining("with its aliases");
    }

    private static ClusterFile parse(String text) {
        return new ClusterFiles().add(text, "f").result();
    }
}
