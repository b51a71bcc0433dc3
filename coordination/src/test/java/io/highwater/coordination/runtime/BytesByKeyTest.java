package io.highwater.coordination.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BytesByKeyTest {
    @ParameterizedTest
    @ValueSource(ints = {1, 3, 20, 1_000})
    void itAgreesWithAHashMapWhileItGrowsAndShrinks(int keyCount) {
        Random random = new Random(keyCount);
        long[] keys = random.longs(keyCount).toArray();
        keys[0] = 0;
        BytesByKey table = new BytesByKey();
        Map<Long, Long> expected = new HashMap<>();

        for (int step = 0; step < 40_000; step++) {
            long key = keys[random.nextInt(keyCount)];
            boolean isShrinking = step / 5_000 % 2 == 1;
            long bytes = random.nextInt(20) < (isShrinking ? 19 : 2) ? 0 : 1 + random.nextInt(1_000);

            assertThat(table.get(key)).isEqualTo(expected.getOrDefault(key, 0L));
            assertThat(table.put(key, bytes)).isEqualTo(expected.getOrDefault(key, 0L));
            expected.put(key, bytes);
        }
    }
}
