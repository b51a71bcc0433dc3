package io.highwater.controlplane.controller;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StorableNamesTest {
    @ParameterizedTest
    @CsvSource({
        "false,false,''",
        "true,false,Orders twin",
        "false,true,COM1.a.b aux.x nul.",
        "true,true,COM1.a.b Orders aux.x nul. twin"
    })
    void onlyWhatTheFileSystemCannotHoldIsRefused(boolean ignoresCase, boolean hasDevices, String refused) {
        String names = "orders Orders Twin twin aux aux.x x.aux auxin.x COM1.a.b com10.a nul. a.";

        assertThat(refusals(new StorableNames(ignoresCase, hasDevices), names)).isEqualTo(refused);
    }

    @Test
    void aNameIsTakenWhileItsCreationRuns() {
        StorableNames storable = new StorableNames(true, false);
        CompletableFuture<Void> creation = new CompletableFuture<>();
        var unused = storable.check(Set.of("new"), () -> completedFuture(Set.of()), refused -> creation);

        assertThat(refusals(storable, "new New")).isEqualTo("New");
        creation.completeExceptionally(new IllegalStateException());
        assertThat(refusals(storable, "New")).isEmpty();
    }

    private static String refusals(StorableNames storable, String names) {
        Map<String, String> refused = storable.check(
                        Set.of(names.split(" ")),
                        () -> completedFuture(Set.of("orders")),
                        CompletableFuture::completedFuture)
                .toCompletableFuture()
                .join();
        return String.join(" ", new TreeSet<>(refused.keySet()));
    }
}
