import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Authenticator;
import java.net.PasswordAuthentication;
import java.net.URI;
import java.net.URLConnection;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.Locale;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** Downloads and unpacks Maven for {@code mvnw}. Arguments: URL, SHA-256, folder. The folder appears whole or not at all. */
final class InstallMaven {
    private static final int TIMEOUT_MS = 30_000;
    private static final int MAX_ARCHIVE_BYTES = 64 << 20;
    private static final int EXIT_DOWNLOAD_FAILED = 3;

    public static void main(String[] arguments) throws NoSuchAlgorithmException {
        Path folder = Path.of(arguments[2]).toAbsolutePath().normalize();
        try {
            install(arguments[0], arguments[1], folder);
        } catch (IOException e) {
            exit(1, "cannot write to " + folder + " (" + e + "); MAVEN_USER_HOME sets another place");
        }
    }

    private static void install(String url, String checksum, Path folder) throws IOException, NoSuchAlgorithmException {
        Files.createDirectories(folder.getParent());
        Path lockFile = Path.of(folder + ".lock");
        try (FileChannel lock = FileChannel.open(lockFile, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            if (lock.tryLock() == null) {
                say("waiting for another process that downloads Maven");
                lock.lock();
            }
            if (Files.isExecutable(folder.resolve("bin/mvn"))) {
                return;
            }
            byte[] archive = download(url);
            String actual = HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(archive));
            if (!actual.equalsIgnoreCase(checksum)) {
                exit(1, "the download is not used: its SHA-256 is " + actual + ", but distributionSha256Sum is " + checksum);
            }
            Path partial = Path.of(folder + ".partial");
            delete(partial);
            unpack(archive, partial);
            delete(folder);
            Files.move(partial, folder, StandardCopyOption.ATOMIC_MOVE);
        }
    }

    private static byte[] download(String url) {
        say("downloading " + withoutLogin(url));
        try {
            URI source = URI.create(url);
            URLConnection connection = source.toURL().openConnection();
            useLogins(source, useProxy(source));
            connection.setConnectTimeout(TIMEOUT_MS);
            connection.setReadTimeout(TIMEOUT_MS);
            try (InputStream in = connection.getInputStream()) {
                byte[] archive = in.readNBytes(MAX_ARCHIVE_BYTES);
                if (archive.length < connection.getContentLengthLong()) {
                    throw new IOException("got " + archive.length + " of " + connection.getContentLengthLong() + " bytes");
                }
                return archive;
            }
        } catch (IOException | IllegalArgumentException e) {
            exit(
                    EXIT_DOWNLOAD_FAILED,
                    "cannot download Maven (" + withoutLogin(e.toString())
                            + "); https_proxy sets a proxy, MVNW_REPOURL another repository");
            throw new AssertionError(e);
        }
    }

    /** Applies the usual variables, unless Java's own properties name a proxy. Returns the proxy's login, or null. */
    private static String useProxy(URI source) {
        String scheme = source.getScheme();
        String address = variable(scheme + "_proxy");
        if (address.isEmpty() || System.getProperty(scheme + ".proxyHost") != null) {
            String user = System.getProperty(scheme + ".proxyUser");
            return user == null ? null : user + ":" + System.getProperty(scheme + ".proxyPassword", "");
        }
        URI proxy = URI.create(address.contains("://") ? address : "http://" + address);
        if (proxy.getHost() == null) {
            throw new IllegalArgumentException(scheme + "_proxy is not of the form http://HOST:PORT");
        }
        System.setProperty(scheme + ".proxyHost", proxy.getHost());
        System.setProperty(scheme + ".proxyPort", String.valueOf(proxy.getPort() < 0 ? 80 : proxy.getPort()));
        // An entry of no_proxy also stands for its subdomains.
        System.setProperty("http.nonProxyHosts", variable("no_proxy").replaceAll("[, ]*\\.?([^, ]+)", "$1|*.$1|"));
        return proxy.getUserInfo();
    }

    private static void useLogins(URI source, String proxyLogin) {
        String user = variable("MVNW_USERNAME");
        String repositoryLogin = user.isEmpty() ? source.getUserInfo() : user + ":" + variable("MVNW_PASSWORD");
        Authenticator.setDefault(new Authenticator() {
            @Override
            protected PasswordAuthentication getPasswordAuthentication() {
                boolean proxy = getRequestorType() == RequestorType.PROXY;
                String login = proxy ? proxyLogin : repositoryLogin;
                // After a redirect, another host may be asking.
                if (login == null || !(proxy || getRequestingHost().equalsIgnoreCase(source.getHost()))) {
                    return null;
                }
                String[] parts = login.split(":", 2);
                return new PasswordAuthentication(parts[0], (parts.length > 1 ? parts[1] : "").toCharArray());
            }
        });
    }

    /** Leaves out the archive's top folder. */
    private static void unpack(byte[] archive, Path folder) throws IOException {
        try (ZipInputStream zip = new ZipInputStream(new ByteArrayInputStream(archive))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path file = folder.resolve(entry.getName().replaceFirst("[^/]*/", "")).normalize();
                if (!file.startsWith(folder)) {
                    throw new IOException("the archive has a file outside its folder: " + entry.getName());
                }
                if (!entry.isDirectory()) {
                    Files.createDirectories(file.getParent());
                    Files.copy(zip, file);
                }
            }
        }
        if (!folder.resolve("bin/mvn").toFile().setExecutable(true, false)) {
            throw new IOException("bin/mvn is not in the archive, or cannot be made executable");
        }
    }

    private static void delete(Path folder) throws IOException {
        if (Files.exists(folder)) {
            try (Stream<Path> files = Files.walk(folder)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }

    private static String variable(String name) {
        return System.getenv().getOrDefault(name, System.getenv().getOrDefault(name.toUpperCase(Locale.ROOT), ""));
    }

    private static String withoutLogin(String text) {
        return text.replaceAll("//[^/]*@", "//");
    }

    private static void say(String message) {
        System.err.println("mvnw: " + message);
    }

    private static void exit(int status, String message) {
        say(message);
        System.exit(status);
    }
}
