package io.highwater.broker.observe.plugin;

import io.highwater.broker.observe.status.CommitMarks;
import io.highwater.broker.peer.PeerRequests;
import io.highwater.coordination.group.GroupCoordination;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/**
 * What the console may use of a node that is a broker.
 *
 * @param marks where the groups of this coordinator stood when they were last checked
 * @param reads opens a way to read from the leaders, with responses of at most so many bytes
 * @param atStop takes what has to run when the node stops
 */
public record BrokerParts(
        GroupCoordination groups, CommitMarks marks, IntFunction<PeerRequests> reads, Consumer<Runnable> atStop) {}
