package io.highwater.broker.observe.http;

import io.highwater.broker.config.HttpConfig;
import io.vertx.core.http.Cookie;
import io.vertx.core.http.CookieSameSite;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Refuses requests without the token. It comes in a header, or in the cookie that a browser gets once it has opened the
 * page with the token; health needs none. A POST from a page of another site is refused, since the browser would send
 * the cookie with it. Event loops.
 */
final class HttpGuard {
    private static final String COOKIE = "highwater-token";
    private static final Set<String> OPEN = Set.of("/healthz", "/readyz", InSyncRoute.PATH);
    private static final int SEE_OTHER = 303;
    private static final int UNAUTHORIZED = 401;
    private static final int FORBIDDEN = 403;

    private final HttpSecurity security;
    private final HostNames names;
    private volatile boolean isOnLoopback = true;
    private volatile @Nullable MetricsToken metricsToken;

    HttpGuard(HttpSecurity security) {
        this.security = security;
        this.names = new HostNames(security.hostNames());
    }

    /** @param address an IP address */
    void listensOn(String address) {
        isOnLoopback = HttpConfig.isLoopback(address);
    }

    void admitScrapesWith(MetricsToken token) {
        metricsToken = token;
    }

    private boolean isScrapeWithToken(HttpServerRequest request) {
        MetricsToken token = metricsToken;
        return token != null
                && request.path().equals(MetricsRoute.PATH)
                && token.isIn(request.getHeader("Authorization"));
    }

    /** Scrapes and probes from other machines use names that only their own network knows. */
    private boolean takesAnyName(HttpServerRequest request) {
        return !isOnLoopback && (isForEverybody(request) || request.path().equals(MetricsRoute.PATH));
    }

    /** Whether a request needs no user: it asks for health, or it has shown a token. */
    boolean needsNoUser(HttpServerRequest request) {
        return security.token() != null || isForEverybody(request) || isScrapeWithToken(request);
    }

    /** Whether a request asks for health, which shows no right. */
    static boolean isForEverybody(HttpServerRequest request) {
        return OPEN.contains(request.path());
    }

    /** True if the request may go on; otherwise it has been answered. */
    boolean admits(HttpServerRequest request) {
        if (isScrapeWithToken(request)) {
            return true;
        }
        if (security.isOpen() && !takesAnyName(request) && !names.contain(request.getHeader("Host"))) {
            Answers.error(
                    request,
                    FORBIDDEN,
                    "this node does not know " + request.getHeader("Host") + " as one of its names:"
                            + " use its IP address, or add the name to highwater.http.allowed.hosts");
            return false;
        }
        if ((request.method().equals(HttpMethod.POST) && !isFromHere(request)) || isForeignSearch(request)) {
            Answers.error(request, FORBIDDEN, "this page is of another site");
            return false;
        }
        if (security.token() == null || isForEverybody(request)) {
            return true;
        }
        if (security.isRight(request.getHeader("Authorization"))) {
            return true;
        }
        Cookie cookie = request.getCookie(COOKIE);
        if (cookie != null && security.isCookie(cookie.getValue())) {
            return true;
        }
        if (request.path().equals("/") && security.isToken(request.getParam("token"))) {
            welcome(request);
            return false;
        }
        request.response().putHeader("WWW-Authenticate", "Bearer");
        Answers.error(
                request,
                UNAUTHORIZED,
                "this needs the header Authorization: Bearer TOKEN with the value of highwater.http.token;"
                        + " a browser opens /?token=TOKEN once");
        return false;
    }

    /** Moves the token from the address line into a cookie. */
    private void welcome(HttpServerRequest request) {
        request.response()
                .addCookie(Cookie.cookie(COOKIE, security.asCookie())
                        .setHttpOnly(true)
                        .setPath("/")
                        .setSecure(request.isSSL())
                        .setSameSite(CookieSameSite.STRICT))
                .putHeader("Location", "/")
                .setStatusCode(SEE_OTHER)
                .end()
                .onFailure(Answers::wentAway);
    }

    /** A page of another site cannot read the answer, but its duration would tell whether a text is in a record. */
    private static boolean isForeignSearch(HttpServerRequest request) {
        String site = request.getHeader("Sec-Fetch-Site");
        return site != null && site.endsWith("-site") && request.path().startsWith(HttpRights.RECORDS);
    }

    private static boolean isFromHere(HttpServerRequest request) {
        String origin = request.getHeader("Origin");
        String host = request.getHeader("Host");
        return origin == null || (host != null && origin.endsWith("://" + host));
    }
}
