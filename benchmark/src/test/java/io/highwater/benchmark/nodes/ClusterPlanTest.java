package io.highwater.benchmark.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.benchmark.nodes.ClusterPlan.Disks;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ClusterPlanTest {
    private static final int FIRST_PORT = 20_000;
    private static final Path UNUSED = Path.of("unused");

    @Test
    void threeNodesTakeEachOfTheirPortsOnce() {
        ClusterPlan plan = new ClusterPlan(3, false, false, FIRST_PORT, Map.of(), Disks.SHARED, 3, 0);
        List<Integer> ports = new ArrayList<>();

        for (int id = 1; id <= 3; id++) {
            Properties settings = plan.nodeSettings(id, UNUSED, UNUSED, UNUSED);
            for (String listener : settings.getProperty("listeners").split(",", -1)) {
                ports.add(Integer.valueOf(listener.substring(listener.lastIndexOf(':') + 1)));
            }
            ports.add(Integer.valueOf(settings.getProperty("highwater.http.port")));
        }

        assertThat(ports)
                .isEqualTo(IntStream.range(FIRST_PORT, FIRST_PORT + ClusterPlan.PORTS)
                        .boxed()
                        .toList());
    }
}
