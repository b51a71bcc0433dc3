package io.highwater.controlplane.security;

import io.highwater.controlplane.access.Credentials;
import io.highwater.controlplane.access.PublicPassword;
import io.highwater.controlplane.quorum.Faults;
import io.highwater.controlplane.quorum.StaticConfig;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.token.delegation.internals.DelegationTokenCache;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.ScramImage;
import org.apache.kafka.image.loader.LoaderManifest;
import org.apache.kafka.image.publisher.MetadataPublisher;
import org.apache.kafka.metadata.publisher.DelegationTokenPublisher;
import org.apache.kafka.metadata.publisher.ScramPublisher;
import org.apache.kafka.security.CredentialProvider;
import org.apache.kafka.security.DelegationTokenManager;

/** The SCRAM users and the delegation tokens in the metadata log. */
final class MetadataCredentials {
    private final CredentialProvider users;
    private final DelegationTokenManager tokens;

    /** The latest, to describe them. */
    private volatile ScramImage scram = ScramImage.EMPTY;

    MetadataCredentials(StaticConfig config) {
        DelegationTokenCache tokenCache = new DelegationTokenCache(ScramMechanism.mechanismNames());
        users = new ScramUsers(
                List.copyOf(ScramMechanism.mechanismNames()),
                tokenCache,
                List.of(config.given()
                        .getOrDefault(PublicPassword.REFUSED_FOR, "")
                        .strip()
                        .split("\\s*,\\s*", -1)));
        tokens = new DelegationTokenManager(config.delegationTokens(), tokenCache);
    }

    /** For logins. */
    Credentials caches() {
        return new Credentials(users.credentialCache, users.tokenCache);
    }

    /** Delegation tokens with their passwords. */
    DelegationTokenManager tokens() {
        return tokens;
    }

    /** See {@link io.highwater.controlplane.access.SecurityMetadata#scramUsers}. */
    DescribeUserScramCredentialsResponseData describe(DescribeUserScramCredentialsRequestData names) {
        return scram.describe(names);
    }

    /** Keep the caches up to date. They must come before the publisher that opens the listeners for clients. */
    List<MetadataPublisher> publishers(int nodeId, Faults faults) {
        List<MetadataPublisher> all = new ArrayList<>();
        all.add(new ScramPublisher(nodeId, faults.survivable("SCRAM users"), "node", users));
        all.add(new ScramImages());
        if (tokens.isEnabled()) {
            // Without the secret key, the passwords of tokens are unknown.
            all.add(new DelegationTokenPublisher(nodeId, faults.survivable("delegation tokens"), "node", tokens));
        }
        return all;
    }

    private final class ScramImages implements MetadataPublisher {
        @Override
        public String name() {
            return "highwater-scram-users";
        }

        @Override
        public void onMetadataUpdate(MetadataDelta delta, MetadataImage newImage, LoaderManifest manifest) {
            scram = newImage.scram();
        }

        @Override
        public void close() {}
    }
}
