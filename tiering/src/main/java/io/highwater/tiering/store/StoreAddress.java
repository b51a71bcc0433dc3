package io.highwater.tiering.store;

import java.net.MalformedURLException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;

/** Where the built-in store keeps its objects. An error never repeats the address, which may hold a secret by mistake. */
sealed interface StoreAddress {
    /** The address {@code file:/path}. */
    record Directory(Path root) implements StoreAddress {}

    /**
     * The address {@code s3://bucket/prefix?region=...&endpoint=...}.
     *
     * @param prefix empty, or ends with a slash
     */
    record Bucket(
            String name,
            String prefix,
            @Nullable String region,
            @Nullable URI endpoint) implements StoreAddress {}

    /** Throws a {@link ConfigException} that says what is wrong. */
    static StoreAddress parse(String address) {
        if (address.startsWith("file:")) {
            return directory(address.substring("file:".length()));
        }
        if (address.startsWith("s3://")) {
            return bucket(address.substring("s3://".length()));
        }
        throw invalid("it must be file:/path or s3://bucket/prefix");
    }

    /** The path is taken as it is written, so that spaces need no escape. */
    private static Directory directory(String text) {
        if (text.startsWith("//") && !text.startsWith("///")) {
            throw invalid("a directory has no host; write file:/path");
        }
        try {
            Path path = StoreFiles.pathOfAddress(text);
            if (!path.isAbsolute()) {
                throw invalid("the path after file: must be absolute");
            }
            return new Directory(path.normalize());
        } catch (InvalidPathException e) {
            throw invalid(e.getReason());
        }
    }

    private static Bucket bucket(String text) {
        String[] pathAndQuery = text.split("\\?", 2);
        String[] nameAndPrefix = pathAndQuery[0].split("/", 2);
        if (!Pattern.matches("[A-Za-z0-9][A-Za-z0-9._-]{1,253}[A-Za-z0-9]", nameAndPrefix[0])) {
            throw invalid("after s3:// comes the name of a bucket: at least 3 letters, digits, dots or hyphens."
                    + " A server is given as ?endpoint=https://host:port");
        }
        String region = null;
        URI endpoint = null;
        for (String option : pathAndQuery.length == 1 ? new String[0] : pathAndQuery[1].split("&", -1)) {
            if (option.startsWith("region=") && region == null) {
                region = region(option.substring("region=".length()));
            } else if (option.startsWith("endpoint=") && endpoint == null) {
                endpoint = endpoint(option.substring("endpoint=".length()));
            } else {
                throw invalid("its options are region=... and endpoint=..., each at most once");
            }
        }
        return new Bucket(
                nameAndPrefix[0], prefix(nameAndPrefix.length == 1 ? "" : nameAndPrefix[1]), region, endpoint);
    }

    private static String prefix(String text) {
        String prefix = text.isEmpty() || text.endsWith("/") ? text : text + "/";
        String path = "/" + prefix;
        if (path.contains("//") || path.contains("/./") || path.contains("/../")) {
            throw invalid("no part of the prefix may be empty, '.' or '..'");
        }
        return prefix;
    }

    private static String region(String text) {
        if (!Pattern.matches("[A-Za-z0-9_-]+", text)) {
            throw invalid("the region must be a name such as eu-west-1");
        }
        return text;
    }

    private static URI endpoint(String text) {
        URI uri;
        try {
            uri = new URI(text);
        } catch (URISyntaxException e) {
            throw invalid("the endpoint is no URL: " + e.getReason());
        }
        boolean web = "http".equals(uri.getScheme()) || "https".equals(uri.getScheme());
        if (!web || !hasServer(uri) || uri.getRawQuery() != null) {
            throw invalid("the endpoint must be http://host:port or https://host:port");
        }
        if (uri.getRawAuthority().contains("@")) {
            throw invalid("the endpoint must not hold credentials");
        }
        return uri;
    }

    /** Asks a URL, because a URI has no host and port if the name has an underscore. */
    private static boolean hasServer(URI uri) {
        try {
            URL url = uri.toURL();
            return !url.getHost().isEmpty() && url.getPort() <= 65_535;
        } catch (MalformedURLException e) {
            return false;
        }
    }

    private static ConfigException invalid(String cause) {
        return new ConfigException("Invalid address of the tiered store: " + cause);
    }
}
