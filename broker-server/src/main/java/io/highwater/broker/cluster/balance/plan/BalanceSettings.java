package io.highwater.broker.cluster.balance.plan;

import java.util.Map;

/**
 * The settings {@code highwater.balance.*}.
 *
 * @param automatic whether replicas move unasked
 * @param deadAfterMs a broker that is down for so long counts as dead
 * @param bytesPerSecond how fast a broker's moves catch up, beside what producers add meanwhile
 * @param maxMoves how many replicas are copied to one broker at once
 * @param leaderRacks the rack that a topic prefers for its leaders, by topic
 */
public record BalanceSettings(
        boolean automatic, long deadAfterMs, long bytesPerSecond, int maxMoves, Map<String, String> leaderRacks) {}
