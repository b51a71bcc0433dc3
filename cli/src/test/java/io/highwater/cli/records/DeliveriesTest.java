package io.highwater.cli.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.cli.records.Deliveries.Failure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DeliveriesTest {
    private static final List<Failure> FAILURES = List.of(Failure.values());
    private static final int WRITTEN = FAILURES.size();

    @TempDir
    Path folder;

    @Test
    void answersInAnyOrderNameTheFirstGuiltyLineAndEachMissingOne() throws IOException {
        for (int seed = 0; seed < 200; seed++) {
            Random random = new Random(seed);
            int lines = 1 + random.nextInt(1 << random.nextInt(11));
            int[] fates = random.ints(lines + 1L, 0, WRITTEN + 3)
                    .map(each -> Math.min(each, WRITTEN))
                    .toArray();
            fates[1 + random.nextInt(lines)] = FAILURES.indexOf(Failure.REFUSED);
            List<Integer> order =
                    new ArrayList<>(IntStream.rangeClosed(1, lines).boxed().toList());
            Collections.shuffle(order, random);
            Deliveries deliveries = new Deliveries();
            for (int line : order) {
                if (fates[line] == WRITTEN) {
                    deliveries.onWritten(line, 1);
                } else {
                    deliveries.onFailed(line, "why", FAILURES.get(fates[line]));
                }
            }

            String said = deliveries.missing(folder);

            String[] parts = said.split("listed in ", 2);
            String all = parts.length == 1 ? said : Files.readString(Path.of(parts[1]));
            List<Integer> doubtful = with(fates, Failure.MAY_BE_WRITTEN, Failure.MAY_BE_WRITTEN);
            assertThat(said.replace(folder.toString(), "")).hasSizeLessThan(300);
            assertThat(named(all, "Perhaps written", lines)).as("seed %d", seed).isEqualTo(doubtful);
            assertThat(named(all, "Not written", lines))
                    .as("seed %d", seed)
                    .isEqualTo(with(fates, Failure.REFUSED, Failure.INNOCENT));
            assertThat(deliveries.failure())
                    .isEqualTo("line "
                            + with(fates, Failure.REFUSED, Failure.MAY_BE_WRITTEN)
                                    .get(0) + ": why.");
        }
    }

    private static List<Integer> with(int[] fates, Failure one, Failure other) {
        return IntStream.range(1, fates.length)
                .filter(line -> fates[line] == FAILURES.indexOf(one) || fates[line] == FAILURES.indexOf(other))
                .boxed()
                .toList();
    }

    private static List<Integer> named(String text, String title, int lastLine) {
        List<Integer> lines = new ArrayList<>();
        Matcher sentence = Pattern.compile(title + "[^.]*").matcher(text);
        Matcher range = Pattern.compile("(\\d+)(?:-(\\d+)|( on))?").matcher(sentence.find() ? sentence.group() : "");
        while (range.find()) {
            int first = Integer.parseInt(range.group(1));
            int last = range.group(2) == null ? first : Integer.parseInt(range.group(2));
            IntStream.rangeClosed(first, range.group(3) == null ? last : lastLine)
                    .forEach(lines::add);
        }
        return lines;
    }
}
