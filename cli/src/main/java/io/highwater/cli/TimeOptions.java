package io.highwater.cli;

import io.highwater.cli.copy.TimeRange;
import io.highwater.text.TimeReader;

/** The options that choose records by their timestamps. */
final class TimeOptions {
    final Option<String> from;
    final Option<String> until;

    TimeOptions(Command command) {
        this.from = command.text("--from TIME", "begin at this time");
        this.until = command.text("--until TIME", "leave out what has a later timestamp");
    }

    TimeRange range() throws WrongUsageException {
        TimeRange times = TimeRange.of(
                ConsumeCommand.timeOf("--from", from.or("start"), TimeReader::begin),
                ConsumeCommand.timeOf("--until", until.or("end"), TimeReader::end));
        Command.refuseIf(
                times.untilMs() == Long.MIN_VALUE || times.untilMs() < times.fromMs(),
                "--until is before the time at which it begins");
        return times;
    }
}
