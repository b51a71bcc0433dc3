package io.highwater.itests.released;

import io.highwater.itests.released.IdsInDoubt.Holder;
import io.highwater.itests.rig.NodeProcess;
import io.highwater.storage.dir.PowerLossFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * A node that has lost power after a commit, from 0.6 on. It is started and stopped cleanly afterwards, so only its
 * file {@value #FILE} still tells of the loss.
 */
final class PowerLoss {
    static final String FILE = ".highwater-power-loss";
    static final String DATA = "power-loss.zip";

    private static final String HOLDER = "power-loss.txt";

    private PowerLoss() {}

    static void record(Build build, Release release, Path scratch) throws Exception {
        try (BuildCluster cluster = new BuildCluster(build, scratch)) {
            NodeProcess node = cluster.startFirst(Map.of());
            Holder holder = IdsInDoubt.commit(node.address(), Workload.TRANSACTIONAL_ID);
            node.kill();
            reboot(node.data());
            cluster.startFirst(Map.of()).stop();
            Holder.write(release.file(HOLDER), List.of(holder));
            Archives.pack(node.data(), release.file(DATA));
        }
    }

    /** The producer from before the loss. */
    static Holder holder(Release release) throws IOException {
        return Holder.read(release.file(HOLDER)).get(0);
    }

    /** The next start finds that the machine was restarted, if the directory has the file that tells so. */
    static void reboot(Path directory) {
        if (Files.exists(directory.resolve(FILE))) {
            PowerLossFile.onStart(directory, "another-boot", PowerLossFile.NEVER);
        }
    }
}
