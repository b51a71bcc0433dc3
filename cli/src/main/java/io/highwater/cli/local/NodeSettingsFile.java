package io.highwater.cli.local;

import io.highwater.broker.config.ReplicationDefaults;
import io.highwater.broker.config.SettingsFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Writes the first server.properties of a node. */
final class NodeSettingsFile {
    private NodeSettingsFile() {}

    /** The further lines come last, and so win. */
    static void writeIfMissing(ClusterFolder folder, int id, List<String> further) throws IOException {
        Path file = folder.node(id).resolve(ClusterFolder.SETTINGS);
        if (Files.exists(file)) {
            return;
        }
        StringBuilder text = new StringBuilder(usual(folder, id));
        Files.createDirectories(folder.node(id));
        if (folder.isSecure()) {
            text.append(secure(new ClusterAuthority(folder).password()));
            ClusterAuthority.restrict(Files.createFile(file), "rw-------");
        }
        further.forEach(line -> text.append(inAscii(line)));
        Files.writeString(file, text);
    }

    private static String inAscii(String line) {
        if (StandardCharsets.US_ASCII.newEncoder().canEncode(line)) {
            return line + "\n";
        }
        String[] pair = line.split("=", 2);
        return SettingsFile.write(Map.of(pair[0].strip(), SettingsFile.value(pair[0], pair[1])));
    }

    private static String usual(ClusterFolder folder, int id) {
        String replication = ReplicationDefaults.of(folder.nodes()).entrySet().stream()
                .map(setting -> setting.getKey() + "=" + setting.getValue())
                .collect(Collectors.joining("\n"));
        String voters = folder.ids().stream()
                .map(voter -> voter + "@" + folder.controllerAddress(voter))
                .collect(Collectors.joining(","));
        return """
            # Node %1$s of %2$s, written by highwater cluster up. You can edit this file; changes apply from the node's next start.
            # Relative paths are relative to this folder, because highwater cluster starts the node here.
            process.roles=broker,controller
            node.id=%1$s
            controller.quorum.voters=%3$s
            controller.listener.names=CONTROLLER
            listeners=%4$s://%5$s,CONTROLLER://%6$s
            listener.security.protocol.map=%4$s:%4$s,CONTROLLER:%4$s
            inter.broker.listener.name=%4$s
            log.dirs=data
            group.initial.rebalance.delay.ms=0
            %7$s
            highwater.cluster.id=%8$s
            highwater.http.port=%9$s
            """.formatted(
                        id,
                        folder.nodes(),
                        voters,
                        folder.isSecure() ? "SSL" : "PLAINTEXT",
                        folder.address(id),
                        folder.controllerAddress(id),
                        replication,
                        folder.clusterId(),
                        folder.httpPort(id));
    }

    private static String secure(String password) {
        return """

            # Everybody needs a certificate of ../security/ca.pem. CN=alice is the user alice, who may do nothing until an ACL says so.
            ssl.client.auth=required
            ssl.truststore.type=PEM
            ssl.truststore.location=../security/ca.pem
            ssl.keystore.type=PKCS12
            ssl.keystore.location=../security/broker.p12
            ssl.keystore.password=%s
            ssl.principal.mapping.rules=RULE:^CN=([^,]+)$/$1/,DEFAULT
            authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
            super.users=User:admin;User:broker
            highwater.http.metrics.token.file=../security/metrics-token
            """.formatted(password);
    }
}
