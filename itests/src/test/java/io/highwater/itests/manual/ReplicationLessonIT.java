package io.highwater.itests.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs every command of the lesson on replication as it is printed, and compares its output with the page. Needs
 * curl. With {@code -Dhighwater.lesson.pause.minutes=N}, the reader pauses while fetches are held, both followers lag and
 * a producer waits.
 */
@Tag("long")
class ReplicationLessonIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration PAUSE = Duration.ofMinutes(Long.getLong("highwater.lesson.pause.minutes", 0));
    private static final Pattern COMMAND_AND_OUTPUT = Pattern.compile("(?m)^\\$ ((?:.*\\\\\\n)*.*)\\n((?:[^$].*\\n)*)");

    @TempDir
    Path home;

    private Terminal terminal;

    private record Step(String command, String output) {
        boolean onlyLooks() {
            return command.matches("(bin/highwater (lesson show|consume)|curl -s|cat|grep).*");
        }
    }

    @BeforeEach
    void open() throws IOException {
        terminal = new Terminal(home);
    }

    @AfterEach
    void close() throws Exception {
        try (Terminal last = terminal) {
            if (Files.exists(home.resolve("highwater-lesson"))) {
                System.out.println(
                        last.run(home, "tail -n 40 highwater-lesson/*/broker.log || true; highwater lesson down"));
            }
        }
    }

    @Test
    void eachCommandPrintsWhatThePageSays() throws Exception {
        List<Step> steps = steps();
        Terminal.Job producer = null;

        for (Step step : steps.subList(0, steps.size() - 1)) {
            if (step.command().endsWith("# in the second terminal")) {
                producer = terminal.start(home, step.command());
                Thread.sleep(PAUSE.toMillis());
            } else if (step.command().endsWith("# the producer in the second terminal ends")) {
                assertThat(producer.process().isAlive())
                        .as("the producer waits")
                        .isTrue();
                run(step);
                assertThat(producer.process().onExit()).succeedsWithin(TIMEOUT).returns(0, Process::exitValue);
                assertThat(producer.printed()).isEmpty();
            } else {
                run(step);
            }
        }
        aReaderWhoLeavesThePageLearnsHowToGoOn();
        run(steps.get(steps.size() - 1));

        assertThat(home.resolve("highwater-lesson")).doesNotExist();
    }

    /** At the end of the lesson, broker 2 leads and all are in sync. */
    private void aReaderWhoLeavesThePageLearnsHowToGoOn() throws Exception {
        terminal.run(home, "highwater lesson hold");

        assertThat(terminal.run(home, "! highwater lesson fetch 2")).contains("broker 2 is the leader");
        assertThat(terminal.run(home, "! highwater lesson expire 3")).contains("broker 3 does not lag");
        assertThat(terminal.run(home, "highwater lesson stop 3")).contains("highwater lesson resume");
        assertThat(terminal.run(home, "! highwater lesson fetch 3")).contains("highwater lesson start 3");
    }

    private static List<Step> steps() {
        List<ManualPage.Block> blocks =
                ManualPage.of("docs/concepts/replication.md").blocks();
        assertThat(blocks).allMatch(block -> block.text().startsWith("$ "));
        return blocks.stream()
                .flatMap(block -> COMMAND_AND_OUTPUT.matcher(block.text()).results())
                .map(found -> new Step(found.group(1), found.group(2)))
                .toList();
    }

    /** An action runs once. A look is repeated until the brokers have got there. */
    private void run(Step step) throws IOException, InterruptedException {
        if (step.onlyLooks()) {
            await().atMost(TIMEOUT)
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(500))
                    .untilAsserted(() -> compare(step));
        } else {
            compare(step);
        }
    }

    private void compare(Step step) throws IOException, InterruptedException {
        String script = step.command().endsWith("# fails") ? "! " + step.command() : step.command();
        assertThat(terminal.run(home, script)).as(step.command()).isEqualTo(step.output());
    }
}
