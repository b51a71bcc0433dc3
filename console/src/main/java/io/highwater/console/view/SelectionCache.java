package io.highwater.console.view;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Keeps what was selected from a report until there is a newer one, so that open pages do not sort it again. Any thread. */
final class SelectionCache<T> {
    /** With more selections, all are made anew. */
    private static final int MOST = 8;

    private final Map<Selection, T> selected = new HashMap<>();
    private @Nullable Object source;

    // Identity: comparing two reports costs as much as sorting one.
    @SuppressWarnings("ReferenceEquality")
    synchronized T get(Object report, Selection selection, Supplier<T> selecting) {
        if (report != source || (selected.size() >= MOST && !selected.containsKey(selection))) {
            selected.clear();
            source = report;
        }
        return selected.computeIfAbsent(selection, absent -> selecting.get());
    }
}
