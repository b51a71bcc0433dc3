package io.highwater.console.why;

import io.highwater.broker.backup.store.UnfinishedTopics;
import io.highwater.broker.inspection.Cause;
import io.highwater.console.why.WhyReport.Finding;
import io.highwater.controlplane.ClusterImage;
import java.util.Collection;
import java.util.List;

/** The unfinished restores of topics. Unlike that of a cluster, they do not concern other topics. Pure. */
final class RestoreFindings {

    private RestoreFindings() {}

    static List<Finding> of(ClusterImage image, Collection<String> topics) {
        return UnfinishedTopics.among(topics, image).stream()
                .map(sentence -> new Finding(Cause.RESTORE_UNFINISHED, true, null, sentence))
                .toList();
    }
}
