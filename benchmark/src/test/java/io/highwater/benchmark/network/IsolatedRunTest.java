package io.highwater.benchmark.network;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class IsolatedRunTest {
    @Test
    void whatTheMachineLacksIsNamed(@TempDir Path empty) {
        assertThat(IsolatedRun.obstacle("ada", "").orElseThrow()).contains("only root");
        assertThat(IsolatedRun.obstacle("root", empty.toString()).orElseThrow()).contains("lacks ip, nft");
    }
}
