package io.highwater.broker.observe.http;

import io.highwater.broker.config.BrokerConfig;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/**
 * What the settings say about the visitors of the HTTP port.
 *
 * @param clientsLogIn whether a listener may ask who its clients are. Then nobody reads records without a name
 * @param isLoginRequired whether a visitor without a login gets only the health checks, whatever the ACLs say
 * @param takesCertificates whether a client certificate is a login
 */
public record HttpRules(
        boolean hasAuthorizer, boolean clientsLogIn, boolean isLoginRequired, boolean takesCertificates) {
    public static HttpRules of(BrokerConfig config) {
        return new HttpRules(
                config.http().hasAuthorizer(),
                config.listeners().stream().anyMatch(each -> each.protocol() != SecurityProtocol.PLAINTEXT),
                config.http().isLoginRequired(),
                config.http().takesCertificates());
    }

    /** The rules after a change of dynamic settings. These only get stricter, because an open listener keeps its own. */
    public HttpRules with(BrokerConfig changed) {
        HttpRules now = of(changed);
        return new HttpRules(
                hasAuthorizer,
                clientsLogIn || now.clientsLogIn,
                isLoginRequired || now.isLoginRequired,
                takesCertificates);
    }

    /** If not, everybody may ask everything. */
    public boolean knowsUsers() {
        return hasAuthorizer || isLoginRequired;
    }
}
