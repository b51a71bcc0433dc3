package io.highwater.benchmark.network;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DamageTest {
    @Test
    void orderCountsOnlyWithinAPartition() {
        assertThat(Damage.of(numbers(0, 1, 2, 3), 0, List.of(List.of(0, 2), List.of(1, 3))))
                .isEqualTo(new Damage(0, 0, 0, 0));
    }

    @Test
    void onlyAnAcknowledgedRecordIsLost() {
        assertThat(Damage.of(numbers(0, 1, 3), 1, List.of(List.of(0)))).isEqualTo(new Damage(2, 0, 0, 1));
    }

    @Test
    void eachFurtherCopyIsDuplicatedAndNotReordered() {
        assertThat(Damage.of(numbers(0, 1), 0, List.of(List.of(0, 1, 0, 1, 1)))).isEqualTo(new Damage(0, 3, 0, 0));
    }

    @Test
    void eachOvertakenRecordIsReordered() {
        assertThat(Damage.of(numbers(0, 1, 2, 3), 0, List.of(List.of(2, 0, 1, 3))))
                .isEqualTo(new Damage(0, 0, 2, 0));
    }

    private static BitSet numbers(int... numbers) {
        return IntStream.of(numbers).collect(BitSet::new, BitSet::set, BitSet::or);
    }
}
