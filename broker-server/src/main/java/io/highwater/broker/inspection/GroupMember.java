package io.highwater.broker.inspection;

/**
 * A member of a group.
 *
 * @param memberId empty if it is not known
 * @param host the address that it connects from
 */
public record GroupMember(String memberId, String clientId, String host) {}
