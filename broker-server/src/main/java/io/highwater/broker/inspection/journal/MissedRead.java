package io.highwater.broker.inspection.journal;

import io.highwater.text.Phrases;

/**
 * A consumer has asked for records that were deleted. A fetch does not name its group.
 *
 * @param wallMs when it first asked, in milliseconds since 1970
 * @param offset the first one that it wanted
 * @param logStartOffset the first one that was left
 */
public record MissedRead(
        long wallMs, String topic, int partition, long offset, long logStartOffset, String clientId, String host) {
    public MissedRead {
        clientId = Phrases.cut(clientId);
    }
}
