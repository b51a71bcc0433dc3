package io.highwater.storage.segment;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SegmentEvictionTest {
    @TempDir
    Path root;

    private final List<Segment> segments = new ArrayList<>();

    @AfterEach
    void close() {
        segments.forEach(Segment::close);
    }

    @Test
    void aFewSegmentsTooManyCostAFewEvictionsInEachRound() throws IOException {
        OpenSegments open = new OpenSegments(40);
        create(open, 42);
        long before = open.evictions();

        for (int round = 0; round < 50; round++) {
            segments.forEach(each -> each.pin().run());
        }

        assertThat(open.count()).isEqualTo(40);
        assertThat(open.evictions() - before).isBetween(2L * 50, 5L * 50);
    }

    @Test
    void borrowedFilesAreGivenBack() throws IOException {
        OpenSegments open = new OpenSegments(2);
        AtomicInteger lent = new AtomicInteger(4);
        open.borrow(lent::get);
        create(open, 6);
        assertThat(open.evictions()).isZero();
        assertThat(open.borrowedFiles()).isEqualTo(4);

        lent.set(1);
        open.shrink();

        assertThat(open.count()).isEqualTo(3);
    }

    @Test
    void aNewTransactionIndexTakesTheFileOfAnotherSegment() throws IOException {
        OpenSegments open = new OpenSegments(4);
        create(open, 4);

        segments.get(0).prepareFor(100, true);

        assertThat(open.count()).isEqualTo(3);
    }

    @Test
    void theMappingsThatASegmentHasOutgrownCount() throws IOException {
        OpenSegments open = new OpenSegments(100, 4 * OpenSegments.MAPPINGS_PER_SEGMENT, new PageCacheClock(() -> 0));
        create(open, 5);
        segments.get(4).prepareFor(100, false);
        assertThat(open.count()).isEqualTo(4);

        segments.get(4).prepareFor(20 << 20, false);

        assertThat(open.count()).isEqualTo(3);
    }

    private void create(OpenSegments open, int count) throws IOException {
        for (int i = 0; i < count; i++) {
            Path directory = Files.createDirectory(root.resolve("topic-" + i));
            segments.add(SegmentFactory.create(directory, 0, new SegmentConfig(32 << 20, 4096, 4096, 0, open), 0));
        }
    }
}
