package io.highwater.itests.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.config.SettingTable;
import io.highwater.cli.CommandRun;
import io.highwater.controlplane.TopicDefinition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.coordinator.group.GroupConfig;
import org.apache.kafka.streams.StreamsConfig;
import org.junit.jupiter.api.Test;

/** Whatever a page names must exist. */
class ManualNamesTest {
    /** Those that run no single class of Kafka's. */
    private static final Set<String> SCRIPTS = Set.of("kafka-server-start", "kafka-storage", "kafka-run-class");

    private static final String DOTTED = "[a-z][a-z0-9]*(?:\\.[a-z0-9]+)+";

    private static final Pattern PACKAGE =
            Pattern.compile("(broker|controlplane|coordination|replication|storage|testkit|tiering|wire)\\..*");

    /** Files, loggers, hosts, and the properties of Linux, of Java, of frameworks and of Kubernetes. */
    private static final Pattern NO_SETTING = Pattern.compile(
            "(io|org|java|net|networkaddress|quarkus|spring|image|spec)\\..*|.*\\.(properties|json|txt|md|js|ya?ml|xml|pem|p12|sh"
                    + "|jar|log|metadata|logger|service|version|tmp|internal|mjs|jsa|com|kafka|local)|backup\\.restore|aux\\.x");

    /** Settings of S3, of plugins and of schema registries, of Kafka's libraries, and of Kafka before 4.0. */
    private static final List<String> OTHER_NAMES =
            List.of(("aws.access.key.id aws.secret.access.key aws.secret.session.token"
                            + " s3.api.call.timeout s3.path.style.access.enabled s3.sse.kms.key.id s3.storage.class key.prefix"
                            + " custom.metadata.fields.include"
                            + " schema.registry.url basic.auth.user.info basic.auth.credentials.source bearer.auth.token"
                            + " bearer.auth.credentials.source bearer.auth.logical.cluster bearer.auth.identity.pool.id"
                            + " http.connect.timeout.ms http.read.timeout.ms schema.registry.ssl.truststore.location"
                            + " schema.registry.ssl.truststore.type highwater.schema.registry.basic.auth.user.info"
                            + " highwater.schema.registry.shared.subjects"
                            + " rsm.config.storage.aws.access.key.id rsm.config.storage.aws.secret.access.key"
                            + " highwater.backup.config.storage.aws.access.key.id"
                            + " highwater.backup.config.storage.aws.secret.access.key"
                            + " rsm.config.address rlmm.config.remote.log.metadata.topic.replication.factor super.users"
                            + " allow.everyone.if.no.acl.found metrics.jmx.include kafka.metrics.reporters kafka.bootstrap.servers message.format.version"
                            + " message.downconversion.enable message.timestamp.difference.max.ms")
                    .split(" ", -1));

    @Test
    void eachSettingExists() throws IOException {
        Set<String> known = new HashSet<>();
        Stream.of(SettingTable.BROKER, SettingTable.CLIENT_METRICS)
                .forEach(table -> table.all().forEach(setting -> known.add(setting.name())));
        known.addAll(TopicDefinition.SETTINGS.names());
        known.addAll(GroupConfig.configNames());
        known.addAll(ProducerConfig.configNames());
        known.addAll(ConsumerConfig.configNames());
        known.add(StreamsConfig.STATE_DIR_CONFIG);
        known.add(StreamsConfig.COMMIT_INTERVAL_MS_CONFIG);
        known.add("replication.factor"); // a key in the file of apply
        known.addAll(OTHER_NAMES);

        for (ManualPage page : ManualPage.all()) {
            assertThat(page.names("(?:`|--add-config '?|--config |--set |(?m:^))(" + DOTTED
                            + ")(?:=|(?<=`[a-z0-9.]{1,99})`)"))
                    .as("%s", page.path())
                    .filteredOn(name -> !page.path().endsWith("recipes.md")
                            || !PACKAGE.matcher(name).matches())
                    .filteredOn(name -> !NO_SETTING.matcher(name).matches() && !name.startsWith("listener.name."))
                    .isSubsetOf(known);
        }
    }

    @Test
    void eachToolIsOneOfKafkas() throws IOException {
        String launcher = ManualPage.of("bin/commands.txt").text();
        for (ManualPage page : ManualPage.all()) {
            assertThat(page.names("\\b(kafka-[a-z-]+)\\.sh\\b"))
                    .as("%s", page.path())
                    .allMatch(tool -> launcher.contains(" " + tool + "\n") || SCRIPTS.contains(tool));
        }
    }

    @Test
    void theListOfToolsHasExactlyThoseThatArePackaged() {
        Set<String> packaged = new HashSet<>(ManualPage.of("bin/commands.txt").names(" (kafka-[\\w-]+)"));
        packaged.addAll(SCRIPTS);

        assertThat(ManualPage.of("docs/reference/command-line.md").names("`(kafka-[\\w-]+)\\.sh`"))
                .containsExactlyInAnyOrderElementsOf(packaged);
    }

    @Test
    void snippetsAndSamplesHaveTheVersionOfTheBuild() throws IOException {
        Set<String> version = ManualPage.of("pom.xml").names("<revision>(.+)</revision>");
        List<ManualPage> pages = new ArrayList<>(ManualPage.all());
        Stream.of(
                        "junit/pom.xml",
                        "junit/build.gradle.kts",
                        "micronaut/pom.xml",
                        "quarkus/pom.xml",
                        "spring-boot/pom.xml")
                .forEach(file -> pages.add(ManualPage.of("samples/" + file)));

        assertThat(pages.stream()
                        .flatMap(page -> page
                                .names(
                                        "highwater(?:-(?:testkit|spring-kafka-test)(?:</artifactId>\\s*<version>|:)|-chart-|[-_])(\\d+\\.\\d+\\.\\d+(?:-SNAPSHOT)?)")
                                .stream())
                        .distinct())
                .containsExactlyElementsOf(version);
    }

    @Test
    void eachCommandOfHighwaterIsInItsHelp() throws IOException {
        String help = CommandRun.of("--help").out();
        String tools = ManualPage.of("bin/commands.txt").text();
        for (ManualPage page : ManualPage.all()) {
            assertThat(page.names("(?m)(?:^|`|\\$ )(?:bin/)?highwater ([a-z][a-z-]+)"))
                    .as("%s", page.path())
                    .allMatch(command -> help.contains("\n  " + command + " ") || tools.contains(" " + command + "\n"));
        }
    }

    @Test
    void theTableOfAlertsHasExactlyThoseOfTheRules() {
        Set<String> alerts = ManualPage.of("grafana/alerts/highwater.rules.yml").names("- alert: (\\w+)");
        String page = ManualPage.of("docs/troubleshoot/alerts.md").text();
        ManualPage table =
                new ManualPage(Path.of("alerts"), page.substring(page.indexOf("| Alert | First step |") + 9));

        assertThat(table.names("(?m)(?:^\\| |\\G, )([A-Z][a-z]+[A-Z]\\w+)"))
                .containsExactlyInAnyOrderElementsOf(alerts);
    }

    @Test
    void eachAlertThatAPageNamesExists() throws IOException {
        Set<String> alerts = ManualPage.of("grafana/alerts/highwater.rules.yml").names("- alert: (\\w+)");
        for (ManualPage page : ManualPage.all()) {
            assertThat(page.names("alert\\s+`(\\w+)`")).as("%s", page.path()).isSubsetOf(alerts);
        }
    }

    @Test
    void eachTestThatThePagesOnDurabilityNameExists() throws IOException {
        Set<String> tests = new HashSet<>();
        for (String module : List.of(
                "storage", "replication", "broker-server", "console", "cli", "itests", "testkit", "coordination")) {
            try (Stream<Path> files = Files.walk(Path.of("..", module, "src/test/java"))) {
                files.forEach(file -> tests.add(file.getFileName().toString().replace(".java", "")));
            }
        }

        for (String page : List.of(
                "docs/concepts/trust.md",
                "docs/concepts/durability.md",
                "docs/adr/0002-append-by-write-read-by-mapping.md")) {
            assertThat(ManualPage.of(page).names("`(\\w+(?:Test|IT))`"))
                    .as(page)
                    .isNotEmpty()
                    .isSubsetOf(tests);
        }
    }
}
