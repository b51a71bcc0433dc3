package io.highwater.cli.local;

import io.highwater.broker.boot.StartRefusedException;
import io.highwater.broker.config.SettingsFile;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;

/** The certificate authority of a secure cluster. It runs keytool, because the JDK has no API to sign certificates. */
public final class ClusterAuthority {
    public static final String ADMIN = "admin";

    private final ClusterFolder folder;

    public ClusterAuthority(ClusterFolder folder) {
        this.folder = folder;
    }

    /** Makes what is missing of the certificates of the authority, the nodes and the admin. */
    void prepare() throws IOException {
        if (!Files.exists(file("ca.pem"))) {
            restrict(Files.createDirectories(folder.security()), "rwx------");
            Files.writeString(file("password"), Uuid.randomUuid() + "\n");
            keytool(
                    "ca",
                    "",
                    "-genkeypair -keyalg EC -dname CN=highwater-cluster-ca -validity 3650 -ext bc:c -ext ku=keyCertSign");
            Files.writeString(file("ca.pem"), keytool("ca", "", "-exportcert -rfc"));
        }
        if (!Files.exists(file("broker.pem"))) {
            certify("broker");
        }
        if (!Files.exists(file(ADMIN + ".properties"))) {
            addUser(ADMIN);
        }
        if (!Files.exists(file("metrics-token"))) {
            Files.writeString(file("prometheus.yml"), scrapeSettings());
            Files.writeString(file("metrics-token"), Uuid.randomUuid() + "\n");
        }
    }

    /** Prometheus looks for the files beside its settings. */
    private String scrapeSettings() {
        return """
            global: {scrape_interval: 15s}
            scrape_configs:
              - job_name: highwater
                scheme: https
                tls_config: {ca_file: ca.pem}
                authorization: {credentials_file: metrics-token}
                static_configs:
                  - targets: [%s]
            """.formatted(folder.ids().stream()
                .map(id -> "'" + ClusterFolder.HOST + ":" + folder.httpPort(id) + "'")
                .collect(Collectors.joining(", ")));
    }

    /** Makes a certificate, and the settings for clients. The name has no space. */
    public void addUser(String name) throws IOException {
        Path store = file(name + ".p12");
        if (Files.exists(store)) {
            throw new StartRefusedException("there is a certificate of " + name + " already: " + store);
        }
        certify(name);
        Files.writeString(file(name + ".properties"), """
            bootstrap.servers=%s
            security.protocol=SSL
            ssl.truststore.type=PEM
            ssl.truststore.location=%s
            ssl.keystore.type=PKCS12
            ssl.keystore.location=%s
            ssl.keystore.password=%s
            """.formatted(
                        folder.bootstrapServers(),
                        SettingsFile.escaped(file("ca.pem").toString()),
                        SettingsFile.escaped(store.toString()),
                        password()));
    }

    public void printUser(String name, PrintStream out) throws IOException {
        Path settings = file(name + ".properties");
        out.printf("%nClients connect as the user %s with these settings, which are also in%n%s:%n%n", name, settings);
        Files.copy(settings, out);
    }

    /** Of all key stores. */
    String password() throws IOException {
        return Files.readString(file("password")).strip();
    }

    /** On Windows, a file keeps the rights of its folder. */
    static void restrict(Path path, String rights) throws IOException {
        if (path.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(rights));
        }
    }

    private void certify(String name) throws IOException {
        keytool(name, "", "-genkeypair -keyalg EC -dname CN=" + name);
        String request = keytool(name, "", "-certreq");
        String certificate = keytool("ca", request, "-gencert -rfc -validity 3650 -ext san=dns:localhost,ip:127.0.0.1");
        keytool(name, certificate + Files.readString(file("ca.pem")), "-importcert -noprompt");
        Files.writeString(file(name + ".pem"), certificate);
    }

    /** The password is in an environment variable, because others can read command lines. */
    private String keytool(String name, String input, String options) throws IOException {
        ProcessBuilder tool = new ProcessBuilder(ToolRun.ofJdk("keytool"), "-J-XX:TieredStopAtLevel=1")
                .directory(folder.security().toFile())
                .redirectError(Redirect.appendTo(file("keytool.log").toFile()));
        String store =
                " -alias " + name + " -keystore " + name + ".p12 -storetype PKCS12 -storepass:env STORE_PASSWORD";
        tool.command().addAll(List.of((options + store).split(" ", -1)));
        tool.environment().put("STORE_PASSWORD", password());
        ToolRun run = ToolRun.of(tool, input);
        if (!run.succeeded()) {
            throw new StartRefusedException("keytool has failed for " + name + " (see " + file("keytool.log") + "): "
                    + run.output().strip());
        }
        return run.output();
    }

    private Path file(String name) {
        return folder.security().resolve(name);
    }
}
