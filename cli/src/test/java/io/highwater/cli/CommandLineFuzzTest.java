package io.highwater.cli;

import io.highwater.broker.fuzz.Input;
import io.highwater.broker.fuzz.Parser;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The options of a command, which is not run. */
class CommandLineFuzzTest {
    @Test
    void anyLineGivesACommandOrWrongUsage() throws Exception {
        List<Input> seeds = List.of(
                new Input(0, "start -c a.properties --set node.id=1 --standalone --format"),
                new Input(0, "format -t=id -S user -f group.version=1"),
                new Input(0, "--json why group g --url=http://a:1"),
                new Input(0, "can-stop 1 --wait 5"),
                new Input(0, "verify --bootstrap-server localhost:9092 --command-config b.properties --json"));
        Parser.of(
                        "Arguments",
                        seeds,
                        input -> !Commands.parse(List.of(input.text().split(" ", -1)))
                                .name
                                .isEmpty())
                .declaring(WrongUsageException.class)
                .allocating(512 << 10, 256) // an unknown option is looked up in all commands
                .checkSeededRound();
    }
}
