package io.highwater.controlplane;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The warning about a controller whose settings name no other one, although its quorum has grown. With an empty disk it
 * would have nobody to ask whether the quorum exists. So it is warned of while it has its disk.
 */
public final class UnlistedControllers {
    /**
     * Such a controller lists this among the features of its registration, so that brokers know it too, also while it is
     * down. Its only level is 0, and Kafka ignores features that it does not know.
     */
    public static final String MARK = "highwater.names.no.other.controller";

    private UnlistedControllers() {}

    /**
     * Empty if there is no other voter.
     *
     * @param controller one whose settings name no other
     */
    public static Optional<String> warning(int controller, Collection<Integer> voters) {
        List<Integer> others =
                voters.stream().filter(id -> id != controller).sorted().toList();
        if (others.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                "Controller " + controller + " names no other controller in its settings, but the quorum has "
                        + (others.size() == 1 ? "voter " : "voters ")
                        + others.stream().map(String::valueOf).collect(Collectors.joining(", "))
                        + ". If it is formatted again, for example on an emptied volume, it can begin a second cluster. Name the"
                        + " other controllers in its controller.quorum.bootstrap.servers, leave controller.quorum.voters unset,"
                        + " and restart it.");
    }
}
