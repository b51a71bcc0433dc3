package io.highwater.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Command lines, and what they mean. The file {@code none} does not exist, so none of them starts or connects. */
class SpellingsTest {
    /** All that release 0.4 accepts. No line may be taken out. */
    private static final String RELEASED = """
        start -c none                                         | start --config=none
        start --config none --set a=b --set c=d=e --set f=    | start --config=none --set=a=b --set=c=d=e --set=f=
        start -c first -c none                                | start --config=first --config=none
        start --format -c none                                | start --format --config=none
        start --standalone -c none --format                   | start --standalone --config=none --format
        start --format --initial-controllers 1@a:1:x -c none  | start --format --initial-controllers=1@a:1:x --config=none
        start --format --no-initial-controllers -c none       | start --format --no-initial-controllers --config=none
        format -c none -t -abc --ignore-formatted             | format --config=none --cluster-id=-abc --ignore-formatted
        format -c none --cluster-id --json                    | format --config=none --cluster-id=--json
        format -c none --standalone --no-initial-controllers  | format --config=none --standalone --no-initial-controllers
        format -c none --initial-controllers 1@a:1:x          | format --config=none --initial-controllers=1@a:1:x
        format -c none -S A=[n=a] --add-scram B=[n=b]         | format --config=none --add-scram=A=[n=a] --add-scram=B=[n=b]
        format -c none -r 4.1 --release-version 4.2           | format --config=none --release-version=4.1 --release-version=4.2
        format -c none -f a=1 --feature b=0 --set c=d         | format --config=none --feature=a=1 --feature=b=0 --set=c=d
        doctor -c none --set a=b                              | doctor --config=none --set=a=b
        doctor --format --standalone --config none            | doctor --format --standalone --config=none
        doctor --format --no-initial-controllers -c none      | doctor --format --no-initial-controllers --config=none
        doctor --format --initial-controllers x -c none       | doctor --format --initial-controllers=x --config=none
        doctor --command-config none --bootstrap-server a:1   | doctor --command-config=none --bootstrap-server=a:1
        verify none                                           | verify none
        verify none/a --json none/b=c                         | verify none/a none/b=c --json
        verify -c none --set a=b --json                       | verify --config=none --set=a=b --json
        verify --bootstrap-server a:1 --command-config none   | verify --bootstrap-server=a:1 --command-config=none
        why --command-config none                             | why --command-config=none
        why --json --url http://a:1 --command-config none     | why --json --url=http://a:1 --command-config=none
        why group g --command-config none --json              | why group g --command-config=none --json
        why topic t --bootstrap-server a:1 --command-config none | why topic t --bootstrap-server=a:1 --command-config=none
        why group --json --command-config none                | why group --json --command-config=none
        why group --url --json --command-config none          | why group --url --json --command-config=none
        why group -- --command-config none                    | why group -- --command-config=none
        why group --a=b --command-config none                 | why group --a=b --command-config=none
        why topic group --command-config none                 | why topic group --command-config=none
        drain 2 --command-config none                         | drain 2 --command-config=none
        drain --command-config none --json 002                | drain 002 --command-config=none --json
        drain --dry-run 2 --unregister --command-config none  | drain 2 --dry-run --unregister --command-config=none
        drain 2 --no-wait --no-wait --command-config none     | drain 2 --no-wait --no-wait --command-config=none
        drain 2 --allow-fewer-racks --command-config none     | drain 2 --allow-fewer-racks --command-config=none
        drain --status --command-config none                  | drain --status --command-config=none
        drain 2 --status --json --command-config none         | drain 2 --status --json --command-config=none
        drain 2 --cancel --bootstrap-server a:1 --command-config none | drain 2 --cancel --bootstrap-server=a:1 --command-config=none
        balance --bootstrap-server a:1,b:2 --command-config none | balance --bootstrap-server=a:1,b:2 --command-config=none
        balance --dry-run --json --command-config none        | balance --dry-run --json --command-config=none
        balance --no-wait --command-config none               | balance --no-wait --command-config=none
        balance --status --command-config none                | balance --status --command-config=none
        balance --cancel --command-config none                | balance --cancel --command-config=none
        can-stop --wait 5 1 --json --command-config none      | can-stop 1 --wait=5 --json --command-config=none
        can-stop 1 --bootstrap-server a:1 --command-config none | can-stop 1 --bootstrap-server=a:1 --command-config=none
        rebuild-index --execute -c none --bootstrap-server a:1 | rebuild-index --execute --config=none --bootstrap-server=a:1
        rebuild-index --bootstrap-server a:1 --config none --set a=b --command-config c | rebuild-index --bootstrap-server=a:1 --config=none --set=a=b --command-config=c
        version                                               | version
        --version                                             | version
        version -c none --set a=b                             | version --config=none --set=a=b
        apis --config none                                    | apis --config=none
        """;

    static Stream<Object[]> released() {
        return RELEASED.lines().map(line -> (Object[]) line.split(" +\\| ", -1));
    }

    /** Knows no class of the parser, so it can run with those of a release. */
    @ParameterizedTest
    @MethodSource("released")
    void aLineOfAReleaseIsAccepted(String line) {
        Run run = run(line);

        assertThat(run.exitCode).as(run.output).isNotEqualTo(2);
        assertThat(run.output).containsAnyOf("none: no such file", "UNCHECKED none", "\"UNCHECKED\"", "Highwater");
    }

    @ParameterizedTest
    @MethodSource("released")
    @CsvSource(delimiter = '|', textBlock = """
        why --json group g                   | why group g --json
        why group --url http://a:1 g --json  | why group g --url=http://a:1 --json
        why --exit-code topic --json t       | why topic t --exit-code --json
        --command-config why drain 1         | drain 1 --command-config=why
        -c=a --format start --set=a=b        | start --config=a --format --set=a=b
        start -c none --override a=b --override=c=d | start --config=none --set=a=b --set=c=d
        format -t=-ID -r=4.3-IV0 -g -s       | format --cluster-id=-ID --release-version=4.3-IV0 --ignore-formatted --standalone
        format -f=a=1 -S=A=[b=c] -I=LIST -N  | format --feature=a=1 --add-scram=A=[b=c] --initial-controllers=LIST --no-initial-controllers
        doctor --command-config=a            | doctor --command-config=a
        """)
    void aLineHasItsMeaning(String line, String meaning) throws WrongUsageException {
        assertThat(meaningOf(List.of(line.split(" ", -1)))).isEqualTo(meaning);
    }

    @Test
    void theWordAfterGroupIsItsNameIfThereIsNoOther() throws WrongUsageException {
        Command why = Commands.parse(List.of("why", "group", "--json"));

        assertThat(why.operands).containsExactly("group", "--json");
        assertThat(why.options).noneMatch(Option::isGiven);
    }

    @ParameterizedTest
    @MethodSource("released")
    void eachOptionCanHaveAnEqualsSignAndStandInAnyPlace(String line) throws WrongUsageException {
        List<String> given = List.of(line.split(" ", -1));
        Command command = Commands.parse(given);
        List<String> others = new ArrayList<>(List.of(command.name));
        others.addAll(command.operands);
        if (others.stream().anyMatch(word -> word.startsWith("-"))) {
            others.set(2, "name"); // one that looks like an option has to follow its kind
        }

        for (int place = 0; place <= others.size(); place++) {
            List<String> words = new ArrayList<>(others);
            words.addAll(place, optionsOf(given));

            assertThat(meaningOf(words))
                    .isEqualTo(String.join(
                            " ",
                            Stream.concat(others.stream(), optionsOf(given).stream())
                                    .toList()));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        stop                                   | there is no command stop (see highwater --help)
        --json                                 | a command is missing
        why --bootstrap-servers=a:1            | unknown option --bootstrap-servers; did you mean --bootstrap-server?
        backup s3://bucket                          | name its store
        backup -c f                          | backup does not take --config
        backup list --bootstrap-server h:1                          | it reads the store
        backup delete                          | needs the id
        topics                                 | did you mean kafka-topics?
        produce                                | needs a topic
        produce a/b                            | no valid name
        produce t --json --keys                | do not go together
        produce t --set ack=1                  | has no setting ack
        consume t --count -1                   | from 0 on
        consume t --from 42                    | --offset takes an offset
        backup --exclude-topics *a                          | may end in *
        backup list x                          | does not take x
        backup verify latest                          | latest is no id
        backup expire                          | needs --keep
        backup expire --keep 0                          | from 1 on
        restore --broker-ids x                          | takes node ids
        restore --finish --topics a --all      | do not go together
        restore --finish --topics a,           | has an empty name
        restore --finish --dry-run             | do not go together
        restore --all                          | --all needs --finish
        restore --bootstrap-server h:1                          | needs --topics or --finish
        restore --topics a --as b              | need --topics and --bootstrap-server
        restore --bootstrap-server h:1 --topics a,b --as c | needs a single topic
        restore --bootstrap-server h:1 --topics a, | has an empty name
        restore --bootstrap-server h:1 --topics a --as a/b | no valid name
        restore --bootstrap-server h:1 --topics __consumer_offsets | is internal
        restore --bootstrap-server h:1 --topics a --until 2026-12-29T14:00 | has no zone
        restore --bootstrap-server h:1 --topics a --broker-ids 1 | takes no broker ids
        doctor --json                          | doctor does not take --json (see highwater doctor --help)
        drain 1 --dry-run=false                | --dry-run takes no value
        why group --url http://a:1             | why takes nothing, group NAME or topic NAME
        why group a b                          | why does not take b
        doctor --command-config a -c b         | --command-config and --config do not go together
        rebuild-index -c a                     | needs --bootstrap-server
        """)
    void wrongUsageIsNamed(String line, String reason) {
        Run run = run(line);

        assertThat(run.exitCode).isEqualTo(2);
        assertThat(run.output).contains(reason).hasLineCount(1);
    }

    private static String meaningOf(List<String> words) throws WrongUsageException {
        Command command = Commands.parse(words);
        return Stream.of(List.of(command.name), command.operands, optionsOf(words))
                .flatMap(List::stream)
                .collect(Collectors.joining(" "));
    }

    /** In the order of the line. Only the name of a group can stand among the operands and look like an option. */
    private static List<String> optionsOf(List<String> words) throws WrongUsageException {
        Command command = Commands.parse(words);
        List<String> rest = new ArrayList<>(words);
        rest.remove("--version");
        command.operands.stream().filter(word -> word.startsWith("-")).forEach(rest::remove);
        return CommandLine.split(command, rest, false).options().stream()
                .map(given -> given.name() + (command.optionNamed(given.name()).takesValue ? "=" + given.value() : ""))
                .toList();
    }

    private record Run(int exitCode, String output) {}

    private static Run run(String line) {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        PrintStream stream = new PrintStream(output, true, StandardCharsets.UTF_8);
        int exitCode = Commands.run(line.split(" ", -1), stream, stream);
        return new Run(exitCode, output.toString(StandardCharsets.UTF_8));
    }
}
