package io.highwater.broker.security;

import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;

/** TLS by BoringSSL, which needs less CPU than the JDK's. For listeners that {@link BoringSslRules} allow. */
final class BoringSslContexts {
    private BoringSslContexts() {}

    /**
     * A context that offers no protocol and no suite that the JDK would not.
     *
     * @param jdk an engine of the JDK with the listener's settings
     * @throws SSLException if BoringSSL cannot be used; the message says why
     */
    static SslContext like(SSLEngine jdk, ListenerStores stores, boolean forbidsSha1) throws SSLException {
        if (!OpenSsl.isAvailable()) {
            throw new SSLException("its library is not available here");
        }
        if (!stores.hasReadableKeys()) {
            throw new SSLException("the private key cannot leave its store");
        }
        List<String> suites = Arrays.stream(jdk.getEnabledCipherSuites())
                .filter(OpenSsl::isCipherSuiteAvailable)
                .toList();
        if (suites.stream().noneMatch(suite -> suite.contains("_WITH_"))) {
            // Netty would fall back to a list of its own.
            throw new SSLException("it has none of the enabled suites of TLS 1.2");
        }
        return SslContextBuilder.forServer(forbidsSha1 ? new Sha2KeyManager(stores.keyManager()) : stores.keyManager())
                .sslProvider(SslProvider.OPENSSL)
                .protocols(jdk.getEnabledProtocols())
                .ciphers(suites)
                .build();
    }
}
