package io.highwater.itests.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.itests.rig.ShortLivedJvm;
import io.highwater.testkit.BootstrapServers;
import io.highwater.testkit.HighwaterCluster;
import java.io.File;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Kafka's clients 2.8, of 2021, work. */
@HighwaterCluster
class OldClientIT {
    @Test
    void clients28AdministerProduceAndConsume(@BootstrapServers String servers) throws Exception {
        String own = Path.of(OldClientProgram.class
                        .getProtectionDomain()
                        .getCodeSource()
                        .getLocation()
                        .toURI())
                .toString();
        String old = System.getProperty("highwater.oldClient") + File.separator + "*";
        String printed = ShortLivedJvm.output(
                ShortLivedJvm.command(own + File.pathSeparator + old, OldClientProgram.class.getName(), servers), 0);

        assertThat(printed).contains("2.8.2: all 500 records came back");
    }
}
