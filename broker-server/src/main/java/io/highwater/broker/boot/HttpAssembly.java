package io.highwater.broker.boot;

import io.highwater.broker.api.RequestRouter;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.config.HttpConfig;
import io.highwater.broker.observe.http.HttpEndpoint;
import io.highwater.broker.observe.http.HttpRights;
import io.highwater.broker.observe.http.HttpRules;
import io.highwater.broker.observe.http.HttpSecurity;
import io.highwater.broker.observe.http.HttpSecurity.OwnLogin;
import io.highwater.broker.observe.http.MetricsToken;
import io.highwater.broker.peer.HttpTicketField;
import io.highwater.broker.security.HttpLogins;
import io.highwater.broker.security.ListenerStores;
import io.highwater.broker.security.TlsLimits;
import io.highwater.controlplane.ControlPlane;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.jspecify.annotations.Nullable;

/** Gives HTTP the certificates and the users of the listener on which other nodes call this one. */
final class HttpAssembly {
    private HttpAssembly() {}

    /** @param stores those that a listener has now, by its name */
    static HttpSecurity security(BrokerConfig config, Function<String, ListenerStores> stores) {
        String listener = config.http().securityListener();
        return new HttpSecurity(
                config.getString("highwater.http.token"),
                config.getString("highwater.http.tls.certificate"),
                config.getString("highwater.http.tls.key"),
                config.getString("highwater.http.tls.trust"),
                Node.hostNames(config),
                config.http().hasListenerCertificate() ? () -> stores.apply(listener) : null,
                ownLogin(config, listener),
                config.http().isEncrypted() ? TlsLimits.of(config, listener) : TlsLimits.NONE);
    }

    /** The name and password by which other nodes know this one; null if it has none. */
    static @Nullable OwnLogin ownLogin(BrokerConfig config, String listener) {
        SecurityProtocol protocol = config.listenerProtocols().get(listener);
        String mechanism = String.valueOf(config.getString(
                config.isBroker() ? "sasl.mechanism.inter.broker.protocol" : "sasl.mechanism.controller.protocol"));
        boolean hasLogin = protocol == SecurityProtocol.SASL_PLAINTEXT || protocol == SecurityProtocol.SASL_SSL;
        if (!hasLogin || config.http().port() < 0) {
            return null;
        }
        String header =
                StartRefusedException.unlessSecured(listener, () -> HttpLogins.own(config, listener, mechanism));
        return header == null
                ? null
                : new OwnLogin(header, protocol == SecurityProtocol.SASL_PLAINTEXT && mechanism.equals("PLAIN"));
    }

    /** Null without HTTP. */
    static @Nullable HttpLogins logins(NodeParts node, StartSteps steps) {
        BrokerConfig config = node.config();
        if (config.http().port() < 0) {
            return null;
        }
        ControlPlane controlPlane = node.controlPlane();
        String listener = config.http().securityListener();
        HttpLogins logins = StartRefusedException.unlessSecured(
                listener,
                () -> new HttpLogins(
                        config,
                        listener,
                        controlPlane.credentials().users(),
                        controlPlane.credentials().tokens()));
        steps.done("logins over HTTP", logins::close);
        return logins;
    }

    static HttpRights rights(NodeParts node, HttpLogins logins) {
        ControlPlane controlPlane = node.controlPlane();
        HttpRights rights = new HttpRights(
                node.timers(),
                logins,
                controlPlane.authorizer(),
                () -> controlPlane.image().offset() >= 0,
                node.config().getLong("connection.failed.authentication.delay.ms"),
                HttpRules.of(node.config()));
        node.live().onChange(rights::follow);
        rights.follow(node.live().current());
        return rights;
    }

    /** Adds a ticket to the responses of the listeners, for clients that ask for one. */
    static void addTickets(RequestRouter.Builder routes, BrokerConfig config, HttpRights rights) {
        routes.watch(ApiKeys.DESCRIBE_CLUSTER, (request, response) -> {
            if (response != null
                    && HttpTicketField.asksForTicket(
                            request.body(), config.http().isEncrypted())) {
                String ticket =
                        rights.ticketFor(request, request.client().listener().equals(config.interBrokerListenerName()));
                if (ticket != null) {
                    HttpTicketField.addTo(response, ticket);
                }
            }
        });
    }

    /** Lets the endpoint admit scrapes with the token of a file, if the settings name one. */
    static void addMetricsToken(HttpEndpoint http, NodeParts node) {
        String file = node.config().getString(HttpConfig.METRICS_TOKEN_FILE);
        if (file != null) {
            MetricsToken token = new MetricsToken(Path.of(file));
            http.admitScrapesWith(token);
            node.certificates().onChange(List.of(Path.of(file)), token::renew);
        }
    }

    /** Why HTTP shows records to nobody; null if it shows them. */
    static @Nullable String whyNoRecords(BrokerConfig config) {
        if (!config.getBoolean("highwater.http.records.enable")) {
            return "records are not shown, because highwater.http.records.enable is false";
        }
        HttpRules rules = HttpRules.of(config);
        return !rules.hasAuthorizer() && rules.clientsLogIn()
                ? "records are not shown, because this node has a secured listener, and no authorizer that says who"
                        + " may read them"
                : null;
    }
}
