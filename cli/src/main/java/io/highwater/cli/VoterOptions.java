package io.highwater.cli;

import io.highwater.controlplane.format.InitialVoters;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The options that name the first controllers, as in Kafka's storage tool. The last one counts. */
final class VoterOptions {
    final Option<InitialVoters> standalone;
    final Option<InitialVoters> listed;
    final Option<InitialVoters> joining;

    /** Null if no option names them. */
    @Nullable
    InitialVoters value;

    /** @param help makes the help of each option from its meaning */
    VoterOptions(Command command, UnaryOperator<String> help) {
        standalone = command.option(
                "--standalone",
                help.apply("this controller starts a quorum alone, and others can join later"),
                none -> value = InitialVoters.standalone());
        listed = command.option(
                "--initial-controllers LIST",
                help.apply(
                        "the first controllers, each as ID@HOST:PORT:DIRECTORY_ID, with commas; the same for all of them"),
                text -> value = InitialVoters.listed(text));
        joining = command.option(
                "--no-initial-controllers",
                help.apply("this controller joins an existing quorum"),
                none -> value = InitialVoters.joining());
    }
}
