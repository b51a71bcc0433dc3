package io.highwater.cli.copy;

import io.highwater.cli.transfer.Lane;
import io.highwater.cli.transfer.Packer;
import io.highwater.cli.transfer.TargetRules;

/** One lane of a {@link Flow}. The thread that reads has its packer, and the one that writes has the rest. */
final class Outlet {
    final Lane lane;
    final Packer packer;
    final MarkStore.Key key;

    /** The lane has the records below this offset of the source, or is not to get them. */
    final long from;

    /** All before it is in the log. */
    Mark.Point written;

    Outlet(Lane lane, MarkStore.Key key, Mark.Point start, TargetRules rules, int maxOpenBytes) {
        this.lane = lane;
        this.packer = new Packer(lane, start.sequence(), rules, maxOpenBytes);
        this.key = key;
        this.from = start.offset();
        this.written = start;
    }
}
