package io.highwater.coordination.history;

import io.highwater.text.Phrases;

/**
 * How events name a member. All parts are cut to {@link Phrases#MAX_CHARS}.
 *
 * @param memberId empty while the coordinator has not given it one
 * @param host the address that it connects from
 */
public record MemberName(String memberId, String clientId, String host) {
    public MemberName {
        memberId = Phrases.cut(memberId);
        clientId = Phrases.cut(clientId);
        // The coordinator's records have "name/address".
        host = Phrases.cut(host.substring(host.lastIndexOf('/') + 1));
    }

    boolean hasClientOf(MemberName other) {
        return clientId.equals(other.clientId) && host.equals(other.host);
    }

    /** As the subject of a sentence. */
    String phrase() {
        return "member " + Phrases.quoted(clientId) + " on " + host;
    }
}
