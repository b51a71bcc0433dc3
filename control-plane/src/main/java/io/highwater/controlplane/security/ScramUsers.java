package io.highwater.controlplane.security;

import io.highwater.controlplane.access.PublicPassword;
import java.util.List;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.token.delegation.internals.DelegationTokenCache;
import org.apache.kafka.security.CredentialProvider;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The stored SCRAM users who can log in: all but those of {@link PublicPassword#REFUSED_FOR} with that password. */
final class ScramUsers extends CredentialProvider {
    private static final Logger LOG = LoggerFactory.getLogger(ScramUsers.class);

    private final List<String> suspects;

    ScramUsers(List<String> mechanisms, DelegationTokenCache tokens, List<String> suspects) {
        super(mechanisms, tokens);
        this.suspects = suspects;
    }

    @Override
    public void updateCredential(ScramMechanism mechanism, String name, ScramCredential credential) {
        if (suspects.contains(name)
                && PublicPassword.matches(mechanism.mechanismName(), credential, PublicPassword.TEXT)) {
            LOG.warn(
                    "the {} user '{}' cannot log in, because its stored password is Bitnami's public one. Change it with"
                            + " kafka-configs.sh. If no other user can do that, first set KAFKA_CLIENT_PASSWORDS to that"
                            + " password",
                    mechanism.mechanismName(),
                    name);
            removeCredentials(mechanism, name);
        } else {
            super.updateCredential(mechanism, name, credential);
        }
    }
}
