package io.highwater.broker.observe.http;

import org.jspecify.annotations.Nullable;

/** Runs the commands of step mode that nodes of release 151b9bd send to {@code /api/local}. Any thread. */
@FunctionalInterface
public interface StepCommands {
    /** For a node without the console. */
    StepCommands NONE = (verb, follower) -> null;

    /** For a node with an authorizer: commands need ALTER on the cluster, but {@code /api/local} only DESCRIBE. */
    StepCommands REFUSED = (verb, follower) -> {
        throw new BadRequestException(403, "with an authorizer, commands of step mode go to /api/step");
    };

    /** Returns what is held afterwards; null without the console. */
    @Nullable
    Record run(String verb, int follower) throws BadRequestException;
}
