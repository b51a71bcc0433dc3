package io.highwater.benchmark.load;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.luben.zstd.Zstd;
import java.io.ByteArrayOutputStream;
import org.junit.jupiter.api.Test;

class OrdersTest {
    @Test
    void theyHaveAbout300BytesAndShrinkToAQuarterOrAFifth() {
        ByteArrayOutputStream batch = new ByteArrayOutputStream();
        for (int number = 0; number < 200; number++) {
            batch.writeBytes(Orders.value(number));
        }

        assertThat(batch.size() / 200).isBetween(280, 320);
        assertThat((double) batch.size() / Zstd.compress(batch.toByteArray()).length)
                .isBetween(3.5, 5.5);
    }
}
