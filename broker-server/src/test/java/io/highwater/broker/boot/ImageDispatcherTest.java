package io.highwater.broker.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ImageDispatcherTest {
    @Test
    void aFailedListenerDoesNotPreventTheOthers() {
        List<String> told = new ArrayList<>();

        assertThatThrownBy(() -> ImageDispatcher.inOrder(
                        () -> told.add("first"),
                        () -> {
                            throw new IllegalStateException("on purpose");
                        },
                        () -> told.add("last")))
                .hasMessage("on purpose");

        assertThat(told).containsExactly("first", "last");
    }
}
