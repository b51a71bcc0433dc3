package io.highwater.console.view;

import io.highwater.broker.inspection.Sight;
import java.util.List;

/**
 * How complete and how old an answer of the HTTP API is. Each answer has one as its member {@code coverage}, which the
 * page draws with {@code coverage.js}.
 *
 * @param complete whether there are no gaps
 * @param wallMs when its oldest part was read, by the clock of the node that answers
 * @param gaps a sentence for each thing that it lacks: a broker that has not answered, or the rest of a list
 * @param filtered whether it hides something that its user may not see. That is no gap
 */
public record Coverage(boolean complete, long wallMs, List<String> gaps, boolean filtered) {
    public Coverage {
        gaps = List.copyOf(gaps);
        complete = gaps.isEmpty();
    }

    /** Of an answer that lacks what these sentences say; complete if there are none. */
    public static Coverage of(long wallMs, List<String> gaps) {
        return new Coverage(gaps.isEmpty(), wallMs, gaps, false);
    }

    /** The same for an answer that was made with this sight. */
    public Coverage seenBy(Sight sight) {
        return new Coverage(complete, wallMs, gaps, filtered || sight.hidden() > 0);
    }

    /** Of an answer that lacks nothing. */
    public static Coverage whole(long wallMs) {
        return of(wallMs, List.of());
    }
}
