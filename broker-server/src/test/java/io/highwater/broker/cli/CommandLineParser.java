package io.highwater.broker.cli;

import io.highwater.broker.fuzz.Input;
import io.highwater.broker.fuzz.Parser;
import java.util.List;

/** For fuzzing: the options of a command, which is not run. */
public final class CommandLineParser {
    private CommandLineParser() {}

    public static Parser of() {
        List<Input> seeds = List.of(
                new Input(0, "-c a.properties --set node.id=1 -t id --standalone --format -S user"),
                new Input(0, "--bootstrap-server localhost:9092 --command-config b.properties --json data"));
        return Parser.of(
                        "Arguments",
                        seeds,
                        input -> !Arguments.parse(input.text().split(" ", -1), 0)
                                .origin()
                                .isEmpty())
                .declaring(Arguments.WrongUsageException.class)
                .allocating(256 << 10, 256);
    }
}
