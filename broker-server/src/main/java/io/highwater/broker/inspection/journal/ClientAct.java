package io.highwater.broker.inspection.journal;

import io.highwater.text.Phrases;

/**
 * Who has done something, and when.
 *
 * @param wallMs in milliseconds since 1970
 */
public record ClientAct(long wallMs, String clientId, String host) {
    public ClientAct {
        clientId = Phrases.cut(clientId);
    }

    boolean isOfSameClient(ClientAct other) {
        return clientId.equals(other.clientId) && host.equals(other.host);
    }

    /** The beginning of a sentence: "3 s ago, client "shop" on 10.0.0.7". */
    public String phrase(long nowWallMs) {
        return Phrases.duration(nowWallMs - wallMs) + " ago, client " + Phrases.quoted(clientId) + " on " + host;
    }
}
