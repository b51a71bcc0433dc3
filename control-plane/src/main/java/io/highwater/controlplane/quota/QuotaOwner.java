package io.highwater.controlplane.quota;

import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Who shares one quota.
 *
 * @param user the user; empty for all users of the client id
 * @param clientId the client id; empty for all clients of the user
 * @param otherTags by which a {@link QuotaCallback} tells owners apart
 */
public record QuotaOwner(String user, String clientId, Map<String, String> otherTags) {
    /** Without a callback. */
    public QuotaOwner(String user, String clientId) {
        this(user, clientId, Map.of());
    }

    /** The owner with these tags of a callback. */
    static QuotaOwner of(Map<String, String> tags) {
        Map<String, String> others = new TreeMap<>(tags);
        others.values().removeIf(Objects::isNull);
        String user = Objects.toString(others.remove("user"), "");
        String clientId = Objects.toString(others.remove("client-id"), "");
        return new QuotaOwner(user, clientId, others);
    }

    /** For caches with a limit: a client can choose an id of 32 KB, which then counts as many. */
    public int weight() {
        int tagsLength = otherTags.values().stream().mapToInt(String::length).sum();
        return 1 + (user.length() + clientId.length() + tagsLength) / 256;
    }
}
