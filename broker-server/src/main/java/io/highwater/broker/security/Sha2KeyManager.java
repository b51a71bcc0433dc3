package io.highwater.broker.security;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.regex.Pattern;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * Has no key for a client that accepts no signature with SHA-2. BoringSSL would sign its handshake with SHA-1, and has no
 * setting against that. For servers only.
 */
final class Sha2KeyManager extends X509ExtendedKeyManager {
    private static final Pattern SHA2 = Pattern.compile("SHA(256|384|512)with(RSA|EC).*");

    private final X509ExtendedKeyManager keys;

    Sha2KeyManager(X509ExtendedKeyManager keys) {
        this.keys = keys;
    }

    @Override
    public @Nullable String chooseEngineServerAlias(String type, Principal[] issuers, SSLEngine engine) {
        String[] accepted = ((ExtendedSSLSession) engine.getHandshakeSession()).getPeerSupportedSignatureAlgorithms();
        boolean acceptsSha2 = Arrays.stream(accepted)
                .map(SHA2::matcher)
                .anyMatch(signature -> signature.matches() && type.startsWith(signature.group(2)));
        return acceptsSha2 ? keys.chooseEngineServerAlias(type, issuers, engine) : null;
    }

    @Override
    public String[] getServerAliases(String type, Principal[] issuers) {
        return keys.getServerAliases(type, issuers);
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
        return keys.getCertificateChain(alias);
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
        return keys.getPrivateKey(alias);
    }

    @Override
    public @Nullable String chooseServerAlias(String type, Principal[] issuers, Socket socket) {
        return null;
    }

    @Override
    public @Nullable String chooseClientAlias(String[] types, Principal[] issuers, Socket socket) {
        return null;
    }

    @Override
    public String[] getClientAliases(String type, Principal[] issuers) {
        return new String[0];
    }
}
