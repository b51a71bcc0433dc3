package io.highwater.broker.security;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.config.InvalidSettingException;
import io.highwater.broker.config.ListenerEndpoint;
import io.highwater.controlplane.access.PluginFailure;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.net.ssl.SSLSession;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.CallbackHandler;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslClient;
import javax.security.sasl.SaslException;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.SaslHandshakeRequest;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.KafkaPrincipalBuilder;
import org.apache.kafka.common.security.auth.PlaintextAuthenticationContext;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.auth.SslAuthenticationContext;
import org.apache.kafka.common.security.authenticator.CredentialCache;
import org.apache.kafka.common.security.scram.internals.ScramSaslClientProvider;
import org.apache.kafka.common.security.token.delegation.internals.DelegationTokenCache;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * Finds out who sends an HTTP request: by name and password, or by the certificate of the connection. HTTP knows every
 * user who can log in with PLAIN or SCRAM at one of this node's listeners. Both ends of that login are here, so a plugin
 * for passwords is asked too, and the calls belong on worker threads. Any thread.
 */
public final class HttpLogins implements AutoCloseable {
    private static final short BARE_TOKENS = 0;

    /** So long after a login, the same name and password are not checked again. */
    private static final Duration REMEMBERED_FOR = Duration.ofSeconds(10);

    private static final int MOST_REMEMBERED = 1_000;

    /** One mechanism at one listener. */
    private record Mechanism(SaslLogins listener, String name) {}

    private static final String BASIC = "Basic ";

    private final String listener;
    private final Supplier<KafkaPrincipalBuilder> principals;
    private final CredentialCache users;
    private final DelegationTokenCache tokens;
    private volatile List<Mechanism> mechanisms = List.of();
    private final byte[] salt = new byte[32];

    /** Users who have logged in lately, by {@link #key}. */
    private final Cache<String, KafkaPrincipal> remembered = Caffeine.newBuilder()
            .executor(Runnable::run)
            .maximumSize(MOST_REMEMBERED)
            .expireAfterWrite(REMEMBERED_FOR)
            .build();

    /**
     * Prepares the logins with a password. PLAIN has users of its own at each listener, SCRAM the same at all, unless a
     * plugin knows them.
     *
     * @param listener its rules turn the name in a certificate into that of a user
     */
    public HttpLogins(BrokerConfig config, String listener, CredentialCache users, DelegationTokenCache tokens) {
        this.listener = listener;
        new SecureRandom().nextBytes(salt);
        Map<String, Object> configs = ListenerConfigs.of(config, listener);
        principals = ListenerSecurity.principalBuilders(configs);
        this.users = users;
        this.tokens = tokens;
        Map<ListenerEndpoint, BrokerConfig> all = new LinkedHashMap<>();
        config.listeners().forEach(each -> all.put(each, config));
        // Dynamic settings, which are not read yet, may have removed PLAIN users from the listeners for clients.
        use(
                all,
                each -> config.isControllerListener(each.name())
                        || each.name().equals(config.interBrokerListenerName()));
    }

    /** From now on the users are those of these listeners, each with its settings. After a failure, some are missing. */
    public void use(Map<ListenerEndpoint, BrokerConfig> listeners) {
        use(listeners, each -> true);
    }

    private synchronized void use(
            Map<ListenerEndpoint, BrokerConfig> listeners, Predicate<ListenerEndpoint> takesPlain) {
        List<Mechanism> before = mechanisms;
        List<Mechanism> found = new ArrayList<>();
        try {
            addMechanisms(listeners, takesPlain, found);
        } finally {
            mechanisms = found;
            remembered.invalidateAll();
            closeAll(before);
        }
    }

    private static void closeAll(List<Mechanism> unused) {
        unused.stream().map(Mechanism::listener).distinct().forEach(SaslLogins::close);
    }

    private void addMechanisms(
            Map<ListenerEndpoint, BrokerConfig> listeners,
            Predicate<ListenerEndpoint> takesPlain,
            List<Mechanism> found) {
        Set<String> scram = new HashSet<>();
        for (Map.Entry<ListenerEndpoint, BrokerConfig> entry : listeners.entrySet()) {
            ListenerEndpoint each = entry.getKey();
            if (each.protocol() != SecurityProtocol.SASL_PLAINTEXT && each.protocol() != SecurityProtocol.SASL_SSL) {
                continue;
            }
            Map<String, Object> own = ListenerConfigs.of(entry.getValue(), each.name());
            List<String> wanted = passwordMechanisms(own, scram);
            if (!wanted.isEmpty()) {
                ScramSaslClientProvider.initialize(); // only here, because it loads all security providers
                own.put(BrokerSecurityConfigs.SASL_ENABLED_MECHANISMS_CONFIG, wanted);
                SaslLogins logins = logins(each, own, users, tokens);

                List<String> used = wanted.stream()
                        .filter(name -> !name.equals("PLAIN") || takesPlain.test(each))
                        .toList();
                used.forEach(mechanism -> found.add(new Mechanism(logins, mechanism)));
                if (used.isEmpty()) {
                    logins.close(); // its settings have been checked all the same
                }
            }
        }
    }

    /** @param scram those that other listeners have, with their plugins; new ones are added */
    private static List<String> passwordMechanisms(Map<String, Object> configs, Set<String> scram) {
        List<String> wanted = new ArrayList<>();
        if (configs.get(BrokerSecurityConfigs.SASL_ENABLED_MECHANISMS_CONFIG) instanceof List<?> enabled) {
            for (Object each : enabled) {
                String mechanism = String.valueOf(each);
                Object plugin = configs.get(ListenerName.saslMechanismPrefix(mechanism)
                        + BrokerSecurityConfigs.SASL_SERVER_CALLBACK_HANDLER_CLASS_CONFIG);
                if (mechanism.equals("PLAIN") || (mechanism.startsWith("SCRAM-") && scram.add(mechanism + plugin))) {
                    wanted.add(mechanism);
                }
            }
        }
        return wanted;
    }

    private static SaslLogins logins(
            ListenerEndpoint listener,
            Map<String, Object> configs,
            CredentialCache users,
            DelegationTokenCache tokens) {
        try {
            return SaslLogins.server(listener, configs, users, tokens, (version, software) -> {
                throw new IllegalStateException("nobody asks for versions here");
            });
        } catch (RuntimeException e) {
            throw new InvalidSettingException(
                    "listeners", "listener " + listener + " cannot be secured: " + PluginFailure.reason(e));
        }
    }

    /**
     * Who sends a request.
     *
     * @param session of an encrypted connection, else null
     * @param authorization the header of this name, or null
     * @throws AuthenticationException if nobody has this name and password
     */
    public KafkaPrincipal principal(@Nullable SSLSession session, @Nullable String authorization, InetAddress address)
            throws IOException {
        if (authorization != null && hasPassword(authorization)) {
            String key = key(authorization, address);
            KafkaPrincipal user = remembered.getIfPresent(key);
            if (user == null) {
                List<Mechanism> asked = mechanisms;
                user = logIn(decoded(authorization.substring(BASIC.length())), address);
                remembered.put(key, user);
                if (!asked.equals(mechanisms)) {
                    remembered.invalidate(key); // the users have changed during this login
                }
            }
            return user;
        }
        KafkaPrincipalBuilder builder = principals.get();
        try {
            return builder.build(
                    session == null
                            ? new PlaintextAuthenticationContext(address, listener)
                            : new SslAuthenticationContext(session, address, listener));
        } finally {
            Utils.maybeCloseQuietly(builder, "a principal builder");
        }
    }

    /** Whether {@link #principal} takes the user from this header, and not from the connection. */
    public static boolean hasPassword(@Nullable String authorization) {
        return authorization != null && authorization.startsWith(BASIC);
    }

    /** Whether {@link #principal} has to check a password, which takes a processor some milliseconds. */
    public boolean mustCheckPassword(@Nullable String authorization, InetAddress address) {
        return authorization != null
                && authorization.startsWith(BASIC)
                && remembered.getIfPresent(key(authorization, address)) == null;
    }

    /** A hash, so that no password stays in memory. */
    private String key(String authorization, InetAddress address) {
        try {
            MessageDigest hash = MessageDigest.getInstance("SHA-256");
            hash.update(salt);
            hash.update(address.getAddress());
            return Base64.getEncoder().encodeToString(hash.digest(authorization.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    private static String decoded(String credentials) {
        try {
            return new String(Base64.getDecoder().decode(credentials), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            return "";
        }
    }

    private KafkaPrincipal logIn(String nameAndPassword, InetAddress address) throws IOException {
        int colon = nameAndPassword.indexOf(':');
        for (Mechanism each : colon < 1 || colon == nameAndPassword.length() - 1 ? List.<Mechanism>of() : mechanisms) {
            CallbackHandler user = answers(nameAndPassword.substring(0, colon), nameAndPassword.substring(colon + 1));
            try (SaslExchange server = each.listener.exchange("http", here(), new InetSocketAddress(address, 0))) {
                SaslClient client =
                        Sasl.createSaslClient(new String[] {each.name}, null, "kafka", "localhost", Map.of(), user);
                return converse(client, server, each.name);
            } catch (AuthenticationException | SaslException unknown) {
                // Perhaps another mechanism knows the user.
            }
        }
        throw new SaslAuthenticationException("nobody has this name and password");
    }

    /**
     * The header by which other nodes know this one.
     *
     * @param mechanism of its logins at that listener
     * @return null if it has no password
     */
    public static @Nullable String own(BrokerConfig config, String listener, String mechanism) {
        Map<String, ?> options = JaasContext.loadServerContext(
                        new ListenerName(listener), mechanism, ListenerConfigs.of(config, listener))
                .configurationEntries()
                .get(0)
                .getOptions();
        Object name = options.get("username");
        Object password = options.get("password");
        return name == null || password == null ? null : header(name.toString(), password.toString());
    }

    /** The value of the header Authorization for Basic authentication. */
    public static String header(String name, String password) {
        return BASIC + Base64.getEncoder().encodeToString((name + ":" + password).getBytes(StandardCharsets.UTF_8));
    }

    private static KafkaPrincipal converse(SaslClient client, SaslExchange server, String mechanism)
            throws IOException {
        SaslHandshakeRequestData wanted = new SaslHandshakeRequestData().setMechanism(mechanism);
        server.receive(new SaslHandshakeRequest(wanted, BARE_TOKENS)
                .serializeWithHeader(new RequestHeader(ApiKeys.SASL_HANDSHAKE, BARE_TOKENS, "http", 0)));
        byte[] token = client.evaluateChallenge(new byte[0]);
        while (!server.isComplete()) {
            ByteBuffer answer = ByteBuffer.wrap(server.receive(ByteBuffer.wrap(token)));
            if (!client.isComplete()) {
                byte[] challenge = new byte[answer.getInt()];
                answer.get(challenge);
                token = client.evaluateChallenge(challenge);
            }
        }
        return server.principal();
    }

    private static CallbackHandler answers(String name, String password) {
        return callbacks -> {
            for (Callback callback : callbacks) {
                if (callback instanceof NameCallback asked) {
                    asked.setName(name);
                } else if (callback instanceof PasswordCallback asked) {
                    asked.setPassword(password.toCharArray());
                }
            }
        };
    }

    private static InetSocketAddress here() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    }

    @Override
    public void close() {
        closeAll(mechanisms);
    }
}
