package io.highwater.cli.copy;

import io.highwater.cli.transfer.ClusterAccess;
import java.io.IOException;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The topics of a command.
 *
 * @param named null for the one topic of the request, and empty for all of the source
 */
public record ChosenTopics(CopyRequest request, @Nullable SortedSet<String> named) {
    boolean isAll() {
        return named != null && named.isEmpty();
    }

    /** By the names in the source. */
    SortedMap<String, CopyRequest> in(ClusterAccess source) throws IOException, InterruptedException {
        return among(isAll() ? source.topicNames() : Set.of());
    }

    SortedMap<String, CopyRequest> among(Set<String> all) {
        SortedMap<String, CopyRequest> requests = new TreeMap<>();
        if (named == null) {
            requests.put(request.source(), request);
        } else {
            (named.isEmpty() ? all : named).forEach(name -> requests.put(name, request.ofTopic(name)));
        }
        return requests;
    }
}
