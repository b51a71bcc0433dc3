package io.highwater.controlplane.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.highwater.controlplane.ControlPlaneException;
import io.highwater.controlplane.NodeSettings;
import io.highwater.controlplane.Role;
import io.highwater.controlplane.quorum.StaticConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.VotersRecord;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Every way to format an empty directory, with every kind of settings, and whatever the other controllers are doing. */
class FirstVotersTest {
    private static final String CLUSTER = "oqJlKFK6TrSOJRS4PrJVuw";

    private final Logger log = (Logger) LoggerFactory.getLogger(FormattedDirectories.class);
    private final ListAppender<ILoggingEvent> logged = new ListAppender<>();

    @TempDir
    Path root;

    @BeforeEach
    void listenToTheLog() {
        logged.start();
        log.setLevel(Level.INFO);
        log.addAppender(logged);
    }

    @AfterEach
    void stopListening() {
        log.detachAppender(logged);
        log.setLevel(null);
    }

    private enum Quorum {
        ONE_VOTER,
        THREE_VOTERS,
        NO_SERVERS,
        OWN_SERVER,
        LOCALHOST_SERVER,
        OTHER_SERVER,
        THREE_SERVERS
    }

    private enum Way {
        START,
        START_WITH_FORMAT,
        FORMAT,
        DOCTOR_WITH_FORMAT
    }

    private enum Flag {
        NONE,
        STANDALONE,
        LISTED,
        JOINING
    }

    private enum Others implements OtherControllers {
        SILENT,
        CALLING,
        WITHOUT_LEADER,
        WITH_LEADER;

        @Override
        public Optional<String> findMember() {
            return answer() ? Optional.of("host-2:9093") : Optional.empty();
        }

        @Override
        public boolean haveLeader() {
            return this == WITH_LEADER;
        }

        @Override
        public Optional<String> findCaller() {
            return this == SILENT ? Optional.empty() : Optional.of("host-2");
        }

        boolean answer() {
            return this == WITHOUT_LEADER || this == WITH_LEADER;
        }
    }

    private record Case(
            Set<Role> roles, Quorum quorum, boolean autoJoin, String host, Way way, Flag flag, Others others) {
        boolean isStatic() {
            return quorum == Quorum.ONE_VOTER || quorum == Quorum.THREE_VOTERS;
        }

        boolean namesOthers() {
            return Set.of(Quorum.THREE_VOTERS, Quorum.OTHER_SERVER, Quorum.THREE_SERVERS)
                    .contains(quorum);
        }

        boolean isLone() {
            return !namesOthers() && !autoJoin;
        }

        boolean isPossible() {
            boolean asks = way == Way.FORMAT || way == Way.START_WITH_FORMAT;
            return (way != Way.START || flag == Flag.NONE)
                    && (asks || others == Others.SILENT)
                    && (namesOthers() || !others.answer())
                    && (!isLone() || !host.equals("localhost") || others == Others.SILENT)
                    && (roles.contains(Role.CONTROLLER)
                            || (quorum == Quorum.OTHER_SERVER && !autoJoin && flag == Flag.NONE))
                    && !(isStatic() && autoJoin);
        }
    }

    @Test
    @Tag("long")
    void noSecondClusterBeginsAndALoneNodeStarts() {
        int count = 0;
        for (Set<Role> roles : List.of(Set.of(Role.BROKER), Set.of(Role.CONTROLLER), Set.of(Role.values()))) {
            for (Quorum quorum : Quorum.values()) {
                for (boolean autoJoin : List.of(false, true)) {
                    for (String host : List.of("localhost", "host-1")) {
                        for (Way way : Way.values()) {
                            for (Flag flag : Flag.values()) {
                                for (Others others : Others.values()) {
                                    Case one = new Case(roles, quorum, autoJoin, host, way, flag, others);
                                    if (one.isPossible()) {
                                        check(one, root.resolve("case-" + count++));
                                    }
                                }
                            }
                        }
                    }
                }
            }
        }
        assertThat(count).isGreaterThan(1_000);
    }

    @Test
    void aControllerThatHasLostItsMetadataLogNeedsALeaderOrAFlag() throws IOException {
        int count = 0;
        for (Quorum quorum : Quorum.values()) {
            for (Way way : List.of(Way.FORMAT, Way.START_WITH_FORMAT)) {
                for (Flag flag : Flag.values()) {
                    for (Others others : Others.values()) {
                        for (String host : List.of("localhost", "host-1")) {
                            Case one = new Case(Set.of(Role.values()), quorum, false, host, way, flag, others);
                            if (one.isPossible()) {
                                checkBesideOldDirectory(one, root.resolve("case-" + count++));
                            }
                        }
                    }
                }
            }
        }
        assertThat(count).isGreaterThan(200);
    }

    private static void checkBesideOldDirectory(Case one, Path directory) throws IOException {
        Path data = formatted(directory.resolve("data"));
        Path metadata = directory.resolve("metadata");
        assertThatThrownBy(() -> NodeFormat.check(settings(one, data), CLUSTER))
                .hasMessageContaining("docs/operate/replace-a-disk.md");
        boolean isFirstVoter =
                one.flag == Flag.LISTED || (one.quorum == Quorum.THREE_VOTERS && one.flag != Flag.JOINING);
        boolean mayHaveGrown = one.flag == Flag.NONE && !one.isStatic() && one.isLone() && one.host.equals("host-1");
        boolean isAccepted = isAccepted(one)
                && !mayHaveGrown
                && (!isFirstVoter || one.quorum == Quorum.ONE_VOTER || one.others == Others.WITH_LEADER);

        String refusal = attempt(one, settings(one, metadata, data));

        assertThat(refusal == null).as("%s: %s", one, refusal).isEqualTo(isAccepted);
        if (refusal != null) {
            assertThat(refusal).hasLineCount(1).contains("--no-initial-controllers");
            assertThat(metadata).as("%s", one).doesNotExist();
        }
    }

    @Test
    void theDoctorDoesNotMissALeaderThatItHasNotAskedFor() throws IOException {
        Path data = formatted(root.resolve("data"));
        Case one = new Case(
                Set.of(Role.values()),
                Quorum.THREE_VOTERS,
                false,
                "host-1",
                Way.DOCTOR_WITH_FORMAT,
                Flag.NONE,
                Others.SILENT);
        NodeSettings settings = settings(one, root.resolve("metadata"), data);

        assertThat(attempt(one, settings)).isNull();
        assertThatThrownBy(() ->
                        NodeFormat.format(settings, CLUSTER, null, FirstMetadata.DEFAULT, OtherControllers.NOT_ASKED))
                .hasMessageContaining("no leader");
    }

    private static Path formatted(Path directory) throws IOException {
        Files.writeString(
                Files.createDirectories(directory).resolve("meta.properties"),
                "version=1\nnode.id=1\ncluster.id=" + CLUSTER + "\ndirectory.id=" + Uuid.randomUuid());
        return directory;
    }

    @Test
    void theImageNamesItsVariable() {
        NodeSettings settings = settings(
                new Case(
                        Set.of(Role.values()),
                        Quorum.THREE_SERVERS,
                        false,
                        "host-1",
                        Way.FORMAT,
                        Flag.NONE,
                        Others.SILENT),
                root);
        FirstVoters image =
                new FirstVoters(settings, new StaticConfig(settings.properties()), FirstVoters.Wording.IMAGE);

        assertThatThrownBy(() -> image.choose(null, Others.SILENT, false))
                .hasMessageContainingAll(
                        "HIGHWATER_FIRST_VOTER=1", "HIGHWATER_FIRST_VOTER=none", "controller.quorum.voters")
                .hasMessageNotContaining("--");
    }

    @Test
    void aNewDiskBesideTheMetadataLogBeginsNoQuorum() {
        Case one = new Case(
                Set.of(Role.values()), Quorum.ONE_VOTER, false, "host-1", Way.FORMAT, Flag.NONE, Others.SILENT);
        assertThat(attempt(one, settings(one, root.resolve("metadata")))).isNull();
        logged.list.clear();

        assertThat(attempt(one, settings(one, root.resolve("metadata"), root.resolve("data"))))
                .isNull();

        assertThat(logged.list).isEmpty();
    }

    private void checkNotice(Case one, boolean hasFormatted) {
        boolean isUnasked = one.flag == Flag.NONE || (one.isStatic() && one.flag == Flag.JOINING);
        if (!hasFormatted || !one.roles.contains(Role.CONTROLLER) || !one.isLone() || !isUnasked) {
            assertThat(logged.list).as("%s", one).isEmpty();
            return;
        }
        assertThat(logged.list).as("%s", one).singleElement().satisfies(line -> {
            assertThat(line.getFormattedMessage()).startsWith("Controller 1 begins a new quorum");
            assertThat(line.getFormattedMessage().contains("controller.quorum.bootstrap.servers"))
                    .isEqualTo(line.getLevel().equals(Level.WARN));
            assertThat(line.getLevel())
                    .isEqualTo(one.isStatic() || one.host.equals("localhost") ? Level.INFO : Level.WARN);
        });
    }

    private void check(Case one, Path directory) {
        logged.list.clear();
        String refusal = attempt(one, settings(one, directory));
        checkNotice(one, refusal == null && one.way != Way.DOCTOR_WITH_FORMAT);
        assertThat(refusal == null).as("%s: %s", one, refusal).isEqualTo(isAccepted(one));
        if (refusal != null) {
            assertThat(refusal)
                    .as("%s", one)
                    .hasLineCount(1)
                    .containsAnyOf("--no-initial-controllers", "highwater format");
        }
        if (refusal != null || one.way == Way.DOCTOR_WITH_FORMAT) {
            assertThat(directory).as("%s", one).doesNotExist();
        } else {
            boolean votes = !one.isStatic()
                    && (one.flag == Flag.STANDALONE
                            || one.flag == Flag.LISTED
                            || (one.flag == Flag.NONE && one.isLone()));
            assertThat(hasVoters(directory)).as("%s", one).isEqualTo(votes);
            assertThat(NodeFormat.readOrFormat(settings(one, directory), CLUSTER)
                            .newlyFormatted())
                    .isFalse();
        }
    }

    private static boolean isAccepted(Case one) {
        if (!one.roles.contains(Role.CONTROLLER) || one.flag == Flag.JOINING) {
            return true;
        }
        if (one.way == Way.START) {
            return one.roles.contains(Role.BROKER) && one.isLone() && (one.isStatic() || one.host.equals("localhost"));
        }
        if (one.isStatic() || one.flag == Flag.LISTED) {
            return one.others != Others.WITHOUT_LEADER;
        }
        return (one.flag == Flag.STANDALONE || one.isLone()) ? one.others == Others.SILENT : one.others.answer();
    }

    private static @Nullable String attempt(Case one, NodeSettings settings) {
        InitialVoters voters = switch (one.flag) {
            case NONE -> null;
            case STANDALONE -> InitialVoters.standalone();
            case LISTED ->
                InitialVoters.listed(
                        "1@" + one.host + ":9093:" + Uuid.randomUuid() + ",2@host-2:9093:" + Uuid.randomUuid());
            case JOINING -> InitialVoters.joining();
        };
        try {
            switch (one.way) {
                case START -> NodeFormat.readOrFormat(settings, CLUSTER);
                case START_WITH_FORMAT -> NodeFormat.formatForStart(settings, CLUSTER, voters, one.others);
                case FORMAT -> NodeFormat.format(settings, CLUSTER, voters, FirstMetadata.DEFAULT, one.others);
                case DOCTOR_WITH_FORMAT -> NodeFormat.checkWithFormat(settings, CLUSTER, voters);
            }
            return null;
        } catch (ControlPlaneException refused) {
            return refused.getMessage();
        }
    }

    private static boolean hasVoters(Path directory) {
        List<ApiMessage> records = new ArrayList<>();
        MetadataFile.snapshotsIn(directory.resolve(DirectoryContent.METADATA_LOG))
                .forEach(file -> file.read(0, records::add));
        return records.stream().anyMatch(VotersRecord.class::isInstance);
    }

    private static NodeSettings settings(Case one, Path directory) {
        return settings(one, directory, directory);
    }

    private static NodeSettings settings(Case one, Path metadata, Path directory) {
        String servers = "controller.quorum.bootstrap.servers";
        String own = one.host + ":9093";
        Map<String, String> properties = new HashMap<>(
                switch (one.quorum) {
                    case ONE_VOTER -> Map.of("controller.quorum.voters", "1@" + own);
                    case THREE_VOTERS ->
                        Map.of("controller.quorum.voters", "1@" + own + ",2@host-2:9093,3@host-3:9093");
                    case NO_SERVERS -> Map.<String, String>of();
                    case OWN_SERVER -> Map.of(servers, own);
                    case LOCALHOST_SERVER -> Map.of(servers, "localhost:9093");
                    case OTHER_SERVER -> Map.of(servers, "host-2:9093");
                    case THREE_SERVERS -> Map.of(servers, own + ",host-2:9093,host-3:9093");
                });
        properties.put("controller.quorum.auto.join.enable", Boolean.toString(one.autoJoin));
        NodeSettings.Builder node = NodeSettings.node(1, one.roles.toArray(Role[]::new))
                .logDirectories(directory)
                .metadataLogDirectory(metadata)
                .properties(properties);
        if (one.roles.contains(Role.BROKER)) {
            node.brokerEndpoint(new Endpoint("PLAINTEXT", SecurityProtocol.PLAINTEXT, one.host, 9092));
        }
        if (one.roles.contains(Role.CONTROLLER)) {
            node.controllerEndpoint(new Endpoint("CONTROLLER", SecurityProtocol.PLAINTEXT, one.host, 9093));
        }
        return node.build();
    }
}
