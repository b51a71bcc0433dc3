package io.highwater.cli;

import io.highwater.broker.boot.StartRefusedException;
import io.highwater.cli.demo.LessonCluster;
import io.highwater.cli.demo.LessonSteps;
import io.highwater.cli.local.ClusterFolder;
import io.highwater.cli.local.ClusterStart;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** {@code highwater lesson}. */
final class LessonCommand extends CommandGroup {
    static final String DIR = "highwater-lesson";

    LessonCommand() {
        this(Path.of(DIR));
    }

    LessonCommand(Path dir) {
        super(
                Jvm.CONTROL,
                "OFF",
                "lesson",
                "COMMAND",
                "step through replication, one fetch at a time",
                "0 if it is done, 1 if not",
                new Step(dir, "up", "", "start brokers 1 to 3 and a controller, and create the topic fruit"),
                new Step(dir, "show", "", "print the leader, the ISR, and the offsets of each replica"),
                new Step(dir, "hold", "", "make the leader hold the fetches of its in-sync followers"),
                new Step(dir, "fetch", "ID...", "let one held fetch of each of these brokers through, in this order"),
                new Step(
                        dir,
                        "expire",
                        "ID",
                        "act as if replica.lag.time.max.ms had passed for this follower, so that it leaves the ISR"),
                new Step(dir, "resume", "", "let all followers fetch freely again"),
                new Step(dir, "stop", "ID", "end a broker cleanly, and wait until it has left the ISR"),
                new Step(dir, "kill", "ID", "end a broker with SIGKILL, and wait until it has left the ISR"),
                new Step(dir, "start", "ID", "start a broker again"),
                new Step(dir, "down", "", "end all nodes, and delete their data"));
    }

    @Override
    String details() {
        return "\nThe text of the lesson is docs/concepts/replication.md. Its cluster is in ./highwater-lesson.\n";
    }

    @Override
    Command choose(CommandLine line) throws WrongUsageException {
        String words = String.join(" ", line.operands());
        refuseIf(line.has("--base-port") && !words.equals("up"), "--base-port is for lesson up");
        if (words.isEmpty() || words.equals("help")) {
            return this;
        }
        String error = "there is no command lesson " + words + "; the ids of the brokers are 1, 2 and 3";
        Command part = partNamed(line, error);
        int count = line.operands().size();
        boolean fits = part.operandUsage.equals("ID...") ? count > 0 : count == (part.operandUsage.isEmpty() ? 0 : 1);
        refuseIf(!fits || !line.operands().stream().allMatch(id -> id.matches("[123]")), error);
        return part;
    }

    private static final class Step extends LocalCommand {
        private final Option<String> port = text(
                "--base-port PORT",
                name.equals("lesson up") ? "for up: the first port; by default " + LessonCluster.DEFAULT_PORT : "");
        private final Path dir;

        Step(Path dir, String verb, String operandUsage, String summary) {
            super(verb.matches("up|start") ? Jvm.STARTER : Jvm.CONTROL, "lesson " + verb, operandUsage, summary, "");
            this.dir = dir;
        }

        @Override
        int runLocally() throws WrongUsageException, IOException, InterruptedException {
            ClusterFolder folder = ClusterFolder.read(dir);
            if (name.equals("lesson up")) {
                int basePort = basePort(port.value(), LessonCluster.DEFAULT_PORT, LessonCluster.NODES, "");
                LessonCluster.up(folder, basePort, out, err);
                return 0;
            }
            if (!folder.isLesson()) {
                throw new StartRefusedException(
                        "no lesson in " + folder.path() + ": start one with highwater lesson up");
            }
            if (name.equals("lesson down")) {
                LessonCluster.down(folder, err);
                return 0;
            }
            LessonSteps steps = new LessonSteps(folder, err);
            List<Integer> ids = operands.stream().map(Integer::valueOf).toList();
            switch (name) {
                case "lesson show" -> steps.show(out);
                case "lesson hold" -> steps.hold();
                case "lesson fetch" -> steps.fetch(ids);
                case "lesson expire" -> steps.expire(ids.get(0));
                case "lesson resume" -> steps.resume();
                case "lesson stop" -> steps.stop(ids.get(0));
                case "lesson kill" -> steps.kill(ids.get(0));
                case "lesson start" -> new ClusterStart(folder, LessonCluster.MAX_WAIT, err).one(ids.get(0));
                default -> throw new IllegalStateException(name + " has no action");
            }
            return 0;
        }
    }
}
