package io.highwater.benchmark.commands;

import io.highwater.benchmark.measure.ProcFiles;
import io.highwater.benchmark.measure.Turn;
import io.highwater.benchmark.nodes.MeasuredCluster;
import io.highwater.benchmark.nodes.MeasuredNode;
import io.highwater.benchmark.nodes.Workspace;
import java.io.IOException;
import java.util.List;

/** Times lines of the shell, from the start of their processes to their end. In a line, $0 is the launcher. */
final class TimedScripts {
    private final MeasuredNode node;

    record Cost(double seconds, double cpuSeconds) {}

    TimedScripts(MeasuredNode node) {
        this.node = node;
    }

    Cost run(String script) throws Exception {
        long pid = ProcessHandle.current().pid();
        double cpuBefore = ProcFiles.cpuSecondsOfEndedChildren(pid);
        double seconds = node.time(List.of("bash", "-eo", "pipefail", "-c", script, node.launcher()), running -> {});
        return new Cost(seconds, ProcFiles.cpuSecondsOfEndedChildren(pid) - cpuBefore);
    }

    /** A command of the launcher, with the node's address. */
    String highwater(String words) {
        return "\"$0\" " + words + " --bootstrap-server " + node.address();
    }

    /** A program of the benchmark, whose first argument is the node's address. */
    static String java(MeasuredCluster cluster, Class<?> program, String... arguments) throws IOException {
        return String.join(
                " ",
                quoted(Workspace.javaTool("java")),
                "-cp",
                quoted(System.getProperty("java.class.path")),
                "-Dbenchmark.logs=" + quoted(cluster.scratch()),
                program.getName(),
                cluster.node(1).address(),
                String.join(" ", arguments));
    }

    static Turn compare(Turn turn, String otherName, Cost other, String ourName, Cost ours) {
        return turn.value(otherName + ", s", other.seconds)
                .value(ourName + ", s", ours.seconds)
                .quotient("ratio of the times", ours.seconds, other.seconds)
                .quotient("ratio of their CPU", ours.cpuSeconds, other.cpuSeconds);
    }

    static String quoted(Object word) {
        return "'" + word.toString().replace("'", "'\\''") + "'";
    }
}
