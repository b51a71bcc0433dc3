package io.highwater.itests.soak;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.itests.soak.CommittedKeys.Entry;
import io.highwater.itests.soak.CommittedKeys.Read;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CommittedKeysTest {
    private static final Entry OLD = new Entry(0, 0, "key", "old");
    private static final Entry LAST = new Entry(0, 5, "key", "last");

    private final CommittedKeys keys = new CommittedKeys();

    CommittedKeysTest() {
        keys.beforeCommit(List.of(OLD, LAST));
    }

    @Test
    void compactionMayRemoveAReplacedValue() {
        assertThat(check(6, LAST)).isOne();
        assertThat(check(5)).isZero();
    }

    @Test
    void aSkippedLastValueFails() {
        assertThatThrownBy(() -> check(6, OLD)).hasMessageContaining("has missed");
    }

    @Test
    void anAbortedValueFails() {
        assertThatThrownBy(() -> check(6, new Entry(0, 2, "key", "aborted"), LAST))
                .hasMessageContaining("nobody has committed");
    }

    private int check(long endOffset, Entry... entries) {
        return keys.check("a client", new Read(List.of(entries), Map.of(0, endOffset)));
    }
}
