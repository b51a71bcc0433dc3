package io.highwater.broker.api.share;

import io.highwater.coordination.delivery.AcknowledgeType;
import io.highwater.coordination.delivery.Acknowledgement;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Checks the acknowledgements of one partition as a request has them, and joins equal neighbours. */
final class AcknowledgementBatches {
    private static final AcknowledgeType[] TYPES = AcknowledgeType.values();

    private final boolean mayRenew;
    private final List<Acknowledgement> all = new ArrayList<>();
    private long nextOffset;
    private @Nullable String flaw;

    /** @param mayRenew whether the request says that it renews locks */
    AcknowledgementBatches(boolean mayRenew) {
        this.mayRenew = mayRenew;
    }

    /** @param types one for all offsets, or one for each */
    void add(long firstOffset, long lastOffset, List<Byte> types) {
        if (flaw == null) {
            flaw = flawOf(firstOffset, lastOffset, types);
        }
        if (flaw != null) {
            return;
        }
        long from = firstOffset;
        for (int i = 0; i < types.size(); i++) {
            boolean isLast = i + 1 == types.size();
            if (isLast || !types.get(i).equals(types.get(i + 1))) {
                long to = isLast ? lastOffset : firstOffset + i;
                all.add(new Acknowledgement(from, to, TYPES[types.get(i)]));
                from = to + 1;
            }
        }
        nextOffset = lastOffset + 1;
    }

    /** Why they are invalid; null if they are valid. */
    @Nullable
    String flaw() {
        return flaw;
    }

    List<Acknowledgement> all() {
        return all;
    }

    private @Nullable String flawOf(long firstOffset, long lastOffset, List<Byte> types) {
        if (firstOffset < 0 || firstOffset > lastOffset || lastOffset == Long.MAX_VALUE) {
            return "The offsets " + firstOffset + " to " + lastOffset + " are no range.";
        }
        if (firstOffset < nextOffset) {
            return "The acknowledgements overlap, or do not ascend, at offset " + firstOffset + ".";
        }
        if (types.size() != 1 && types.size() - 1 != lastOffset - firstOffset) {
            return "The offsets " + firstOffset + " to " + lastOffset + " have " + types.size() + " types.";
        }
        for (byte type : types) {
            if (type < 0 || type >= TYPES.length) {
                return "The acknowledgement type " + type + " is unknown.";
            }
            if (TYPES[type] == AcknowledgeType.RENEW && !mayRenew) {
                return "Only a request with the renew flag may renew locks.";
            }
        }
        return null;
    }
}
