package io.highwater.broker.observe.http;

import io.highwater.broker.security.CertificateKeys;
import io.highwater.broker.security.ListenerStores;
import io.highwater.broker.security.TlsEngines;
import io.highwater.broker.security.TlsLimits;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import io.vertx.core.net.TrustOptions;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.X509KeyManager;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;

/**
 * Token, certificates and names of a node's HTTP side, and how it shows other nodes who it is.
 *
 * @param token what each request has to bring; null if nothing ({@code highwater.http.token})
 * @param certificate PEM file of the certificate chain; null for plain HTTP ({@code highwater.http.tls.certificate})
 * @param key PEM file of its private key; null for plain HTTP ({@code highwater.http.tls.key})
 * @param trust PEM file of the authorities to trust for other brokers; null for those in the certificate's file ({@code
 *     highwater.http.tls.trust})
 * @param hostNames this node's names besides those of the loopback interface, {@code *} for any; of no meaning unless
 *     {@link #isOpen}
 * @param listener the certificates of the listener for other nodes, as it has them now; null without encryption.
 *     They hold where there are none of the above, and this node shows them to others
 * @param ownLogin by which other nodes know this one; null if it has no password
 * @param limits the protocols and suites of that listener
 */
public record HttpSecurity(
        @Nullable String token,
        @Nullable String certificate,
        @Nullable String key,
        @Nullable String trust,
        Set<String> hostNames,
        @Nullable Supplier<ListenerStores> listener,
        @Nullable OwnLogin ownLogin,
        TlsLimits limits) {
    /** No token, plain HTTP. */
    public static final HttpSecurity NONE = new HttpSecurity(null, null, null, null, Set.of());

    /**
     * The name and password of this node.
     *
     * @param header the value of Authorization
     * @param isPublic whether logins at the listener show the password to the network, so that plain HTTP may, too
     */
    public record OwnLogin(String header, boolean isPublic) {}

    /** With the default protocols and suites. */
    public HttpSecurity(
            @Nullable String token,
            @Nullable String certificate,
            @Nullable String key,
            @Nullable String trust,
            Set<String> hostNames,
            @Nullable Supplier<ListenerStores> listener,
            @Nullable OwnLogin ownLogin) {
        this(token, certificate, key, trust, hostNames, listener, ownLogin, TlsLimits.NONE);
    }

    /** Without anything from a listener. */
    public HttpSecurity(
            @Nullable String token,
            @Nullable String certificate,
            @Nullable String key,
            @Nullable String trust,
            Set<String> hostNames) {
        this(token, certificate, key, trust, hostNames, null, null);
    }

    private static final String BEARER = "Bearer ";
    private static final long MAX_RENEWAL_SECONDS = 60;

    /**
     * Whether there is neither a token nor a certificate of its own: then only {@link HostNames} keep out a page whose
     * name leads to this node.
     */
    boolean isOpen() {
        return token == null && certificate == null;
    }

    /** Whether that is the value of an Authorization header with the right token. */
    boolean isRight(@Nullable String authorization) {
        return authorization != null && authorization.startsWith(BEARER) && isToken(authorization.substring(7));
    }

    /** Whether that is the token. Takes the same time however much of it is right. */
    boolean isToken(@Nullable String given) {
        return token != null
                && given != null
                && MessageDigest.isEqual(
                        token.getBytes(StandardCharsets.UTF_8), given.getBytes(StandardCharsets.UTF_8));
    }

    /** The token, encoded so that a cookie can hold it; empty if there is none. */
    String asCookie() {
        return token == null
                ? ""
                : Base64.getUrlEncoder().withoutPadding().encodeToString(token.getBytes(StandardCharsets.UTF_8));
    }

    /** Whether that is a cookie with the token. */
    boolean isCookie(String given) {
        return token != null
                && MessageDigest.isEqual(
                        asCookie().getBytes(StandardCharsets.UTF_8), given.getBytes(StandardCharsets.UTF_8));
    }

    /** The files with certificates of its own. */
    public List<Path> files() {
        return Stream.of(certificate, key, trust)
                .filter(Objects::nonNull)
                .map(Path::of)
                .toList();
    }

    /** Reads files. */
    void secure(HttpServerOptions server) {
        TlsEngines.refuseRenegotiation();
        if (certificate != null && key != null) {
            server.setSsl(true)
                    .setKeyCertOptions(
                            new PemKeyCertOptions().addCertPath(certificate).addKeyPath(key));
        }
        if (listener != null) {
            ListenerStores stores = listener.get();
            if (!server.isSsl()) {
                server.setSsl(true).setKeyCertOptions(KeyCertOptions.wrap(stores.keyManager()));
            }
            // A client without a certificate may have a password, or only ask for health.
            server.setTrustOptions(TrustOptions.wrap(stores.trustManager())).setClientAuth(ClientAuth.REQUEST);
        }
        if (server.isSsl()) {
            limits.applyTo(server);
        }
    }

    /**
     * Checks a certificate of its own, before it is used.
     *
     * @param isReplacement whether there is an old one, which is better than one that is not valid now
     * @return that certificate with its chain; empty if there is none
     * @throws ConfigException if clients would refuse it
     */
    List<X509Certificate> check(HttpServerOptions server, Vertx vertx, boolean isReplacement) {
        if (certificate == null) {
            return List.of();
        }
        try {
            List<X509Certificate> chains = new ArrayList<>();
            X509KeyManager keys = (X509KeyManager)
                    server.getKeyCertOptions().getKeyManagerFactory(vertx).getKeyManagers()[0];
            for (String type : List.of("RSA", "EC", "EdDSA")) {
                String[] names = keys.getServerAliases(type, null);
                for (String name : names == null ? new String[0] : names) {
                    X509Certificate own = keys.getCertificateChain(name)[0];
                    if (isReplacement) {
                        own.checkValidity();
                    }
                    CertificateKeys.requirePair(keys.getPrivateKey(name), own);
                    chains.addAll(List.of(keys.getCertificateChain(name)));
                }
            }
            return List.copyOf(chains);
        } catch (ConfigException refused) {
            throw refused;
        } catch (Exception unusable) { // Vert.x declares no other type
            throw new ConfigException(certificate + " cannot be used: " + unusable.getMessage());
        }
    }

    /** Reads files. */
    void secure(HttpClientOptions client) {
        limits.applyTo(client);
        String trusted = trust == null ? certificate : trust;
        if (listener != null) {
            ListenerStores stores = listener.get();
            client.setTrustOptions(TrustOptions.wrap(stores.trustManager()));
            if (!stores.certificates().isEmpty()) {
                client.setKeyCertOptions(KeyCertOptions.wrap(stores.keyManager()));
            }
        }
        if (trusted != null) {
            client.setTrustOptions(new PemTrustOptions().addCertPath(trusted));
        }
    }

    /** @throws ConfigException if Vert.x keeps the old certificates */
    static void awaitRenewal(Future<Boolean> renewal) {
        try {
            renewal.await(MAX_RENEWAL_SECONDS, TimeUnit.SECONDS);
        } catch (Exception e) { // it throws the failure as it is, also a checked one
            throw new ConfigException("HTTP cannot use them: " + e);
        }
    }

    /**
     * The header by which another node knows this one; null if there is none.
     *
     * @param isEncrypted whether the other node has HTTPS
     */
    @Nullable
    String authorization(boolean isEncrypted) {
        if (token != null) {
            return BEARER + token;
        }
        return ownLogin != null && (isEncrypted || ownLogin.isPublic) ? ownLogin.header : null;
    }
}
