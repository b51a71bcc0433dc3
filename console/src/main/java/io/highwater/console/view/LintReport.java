package io.highwater.console.view;

import io.highwater.broker.observe.lint.LintFinding;
import java.util.List;

/**
 * What makes records less safe than they could be.
 *
 * @param warnings how many findings of that severity there are, whichever are listed
 * @param more whether more findings match than are listed
 * @param findings those about the cluster first, then by topic
 */
public record LintReport(int warnings, boolean more, List<LintFinding> findings) {
    /** More findings are not listed. */
    public static final int MOST_FINDINGS = 1_000;
}
