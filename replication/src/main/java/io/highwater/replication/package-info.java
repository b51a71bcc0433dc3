/**
 * Kafka's replication protocol for one replica of a partition: which replicas are in sync, what is committed, where to
 * truncate. The classes are state machines: they get events and the time, and return what to do. They do no I/O. Begin
 * at {@code LeaderReplica.advanceHighWatermark}. Names after "Kafka:" are those of Kafka 4.4.
 *
 * <p>The callers are {@code broker.partition} and the simulations in the tests. A caller holds the partition's lock,
 * takes the time from a monotonic clock, and drops the object when the role ends.
 *
 * <h2>What the caller of a {@link io.highwater.replication.LeaderReplica} must do</h2>
 *
 * <ol>
 *   <li>Wait while {@code ReplicaRecovery.holdsBack}. Record the start of the leader epoch in the log, then create the
 *       leader. Pass later metadata to {@code onLeadership}.
 *   <li>For a write: ask {@code admit}, append, and call {@code onAppended}. If the topic requires a flush, call
 *       {@code onAppendedToFlush} instead, and later {@code onFlushed}.
 *   <li>For a follower's fetch: ask {@code mayFetch}, then compare the logs with {@code LeaderAnswer.to}. Call
 *       {@code onFollowerFetch} only if the fetch is neither refused nor diverging.
 *   <li>Call {@code onTick} every half {@code replica.lag.time.max.ms}, and at {@code nextDeadlineMs}. Report broken
 *       connections, new settings and a raised log start offset.
 *   <li>Send each returned proposal to the controller. Pass the answer to {@code onAgreed} or {@code onProposalRefused}.
 *   <li>After each event, read {@code highWatermark}. Only records below it may be shown to consumers, or acknowledged
 *       with {@code acks=all}. Other writes wait too, while {@link io.highwater.replication.WriteWaits} says so.
 *   <li>When the leadership ends, the next leader may or may not have the writes that still wait. Fail those of
 *       idempotent producers, and find the {@link io.highwater.replication.WriteFate} of the others.
 * </ol>
 *
 * <h2>What the caller of a {@link io.highwater.replication.FollowerReplica} must do</h2>
 *
 * <ol>
 *   <li>Create one for each new leader, and pass later metadata to {@code onFollowing}. Before the first fetch of a
 *       leader epoch, do what {@code onNewLeaderEpoch} returns.
 *   <li>Fetch from the position that {@code nextFetch} returns, and pass it with the response to {@code onAnswer}.
 *   <li>Perform the returned {@link io.highwater.replication.FollowerAction}, and call the event that it names. Before
 *       records are removed, ask {@code keepAsideFrom}.
 *   <li>Only then fetch again: the next fetch offset tells the leader that all records below it are in this log.
 * </ol>
 *
 * <h2>Assertions</h2>
 *
 * <p>An {@code assert} here states only what these classes guarantee for any input, never what a peer, the controller
 * or a corrupt disk could violate: the test kit runs in its users' JVMs, where assertions are on. {@code AssertionsTest}
 * makes each one fire.
 *
 * <p>The package {@code recovery} decides for a log that may lack records, and {@code health} for whole brokers.
 * {@link io.highwater.replication.DiskHealth} judges a disk, on one thread.
 *
 * <p>A follower whose log starts later than the leader's may join the ISR: replicas delete old segments independently.
 * An in-sync replica whose records have expired or are remote keeps its offset: it may lead next.
 */
@NullMarked
package io.highwater.replication;

import org.jspecify.annotations.NullMarked;
