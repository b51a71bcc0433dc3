package io.highwater.itests.released;

import io.highwater.itests.released.IdsInDoubt.Holder;
import java.io.IOException;

/**
 * A node that has lost power after a commit, in 0.6 to 0.9. It was started and stopped cleanly afterwards, so only its
 * file {@code .highwater-power-loss} still tells of the loss.
 */
final class PowerLoss {
    static final String DATA = "power-loss.zip";

    private static final String HOLDER = "power-loss.txt";

    private PowerLoss() {}

    /** The producer from before the loss. */
    static Holder holder(Release release) throws IOException {
        return Holder.read(release.file(HOLDER)).get(0);
    }
}
