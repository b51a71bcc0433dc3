package io.highwater.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class FinishScopeTest {
    private static final FinishScope UNNAMED = new FinishScope(null, Set.of(), false);

    @Test
    void aSingleRestoreNeedsNoName() {
        assertThat(UNNAMED.doubt(List.of(), false)).isNull();
        assertThat(UNNAMED.doubt(List.of(), true)).isNull();
        assertThat(UNNAMED.doubt(List.of("orders"), false)).isNull();
    }

    @Test
    void severalNeedTopicsOrAll() {
        assertThat(UNNAMED.doubt(List.of("a", "b"), false)).contains("a and b");
        assertThat(UNNAMED.doubt(List.of("a"), true)).contains("the whole cluster and a");
        assertThat(new FinishScope(null, Set.of("a"), false).doubt(List.of("a"), true))
                .isNull();
        assertThat(new FinishScope(null, Set.of(), true).doubt(List.of("a", "b"), true))
                .isNull();
    }
}
