package io.highwater.broker.peer;

import io.highwater.broker.config.BrokerConfig;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import java.io.IOException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.util.Locale;
import java.util.Objects;
import javax.net.ssl.SSLException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.network.ListenerName;
import org.jspecify.annotations.Nullable;

/** Says why a connection to another broker is not secure, and which setting mends it. */
final class PeerErrors extends ChannelInboundHandlerAdapter {
    private final BrokerConfig config;
    private final String listener;
    private final String host;
    private final RefusingBroker refusing;

    PeerErrors(BrokerConfig config, String listener, String host, RefusingBroker refusing) {
        this.config = config;
        this.listener = listener;
        this.host = host;
        this.refusing = refusing;
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof SslHandshakeCompletionEvent handshake && !handshake.isSuccess()) {
            exceptionCaught(ctx, handshake.cause());
        } else {
            ctx.fireUserEventTriggered(event);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        ctx.fireExceptionCaught(report(cause));
    }

    /** Logs a failure of TLS or of the login, and returns it with its sentence. Returns others as they are. */
    Throwable report(Throwable cause) {
        String sentence = sentence(cause);
        if (sentence != null && !(cause instanceof SslHandshakeTimeoutException)) {
            refusing.onInsecure(sentence);
        }
        return sentence == null ? cause : new IOException(sentence, cause);
    }

    /** Null for an error that has nothing to do with security. */
    @Nullable
    String sentence(Throwable cause) {
        AuthenticationException login = find(AuthenticationException.class, cause);
        if (login != null) {
            String mechanism = Objects.requireNonNull(config.getString("sasl.mechanism.inter.broker.protocol"));
            return "its login failed: " + login.getMessage() + "; the name and password of this broker are in "
                    + setting(mechanism.toLowerCase(Locale.ROOT) + ".sasl.jaas.config");
        }
        if (find(NotSslRecordException.class, cause) != null) {
            return host + " answers without TLS: listener.security.protocol.map must give " + listener
                    + " the same protocol on all brokers";
        }
        SSLException tls = find(SSLException.class, cause);
        return tls == null ? null : ofHandshake(tls);
    }

    private String ofHandshake(SSLException cause) {
        String text = String.valueOf(cause.getMessage());
        if (find(CertificateExpiredException.class, cause) != null) {
            return "the certificate of " + host + " has ended: that broker needs a new one";
        }
        if (find(CertPathBuilderException.class, cause) != null
                || find(CertPathValidatorException.class, cause) != null) {
            return "the certificate of " + host
                    + " is signed by an authority that this broker does not trust: add it to "
                    + setting("ssl.truststore.location");
        }
        CertificateException name = find(CertificateException.class, cause);
        if (name != null) {
            return "the certificate of " + host + " is not valid for this host name (" + name.getMessage()
                    + "): that broker needs one that has it among its alternative names";
        }
        // OpenSSL writes the names of alerts in capitals.
        String alert = text.toLowerCase(Locale.ROOT);
        if (alert.contains("certificate") || alert.contains("unknown_ca")) {
            return host + " refuses the certificate of this broker (" + text + "): it must be valid, in "
                    + setting("ssl.keystore.location") + ", and signed by an authority that " + host + " trusts";
        }
        return "no TLS connection to " + host + ": " + text;
    }

    /** The name under which the setting is given, else that for this listener alone. */
    private String setting(String name) {
        String own = new ListenerName(listener).configPrefix() + name;
        return config.raw().containsKey(name) && !config.raw().containsKey(own) ? name : own;
    }

    private static <T extends Throwable> @Nullable T find(Class<T> type, Throwable cause) {
        for (Throwable each = cause; each != null; each = each.getCause()) {
            if (type.isInstance(each)) {
                return type.cast(each);
            }
        }
        return null;
    }
}
