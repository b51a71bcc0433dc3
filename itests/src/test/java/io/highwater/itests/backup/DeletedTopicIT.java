package io.highwater.itests.backup;

import static io.highwater.itests.backup.BackupCommands.errorOf;
import static io.highwater.itests.backup.BackupCommands.resultOf;
import static io.highwater.itests.backup.DeletedTopics.CLICKS;
import static io.highwater.itests.backup.DeletedTopics.ORDERS;
import static io.highwater.itests.backup.DeletedTopics.PRICES;
import static io.highwater.itests.backup.DeletedTopics.contentOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.broker.backup.store.TopicRestoreMark;
import io.highwater.broker.boot.Broker;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.cli.CommandRun;
import io.highwater.harness.OwnThread;
import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.ProcessCluster;
import io.highwater.itests.rig.Program;
import io.highwater.testkit.Fault;
import io.highwater.testkit.HeldRequests;
import io.highwater.testkit.HighwaterTestCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Deleted topics are restored into their own cluster of three brokers, and into a single broker of Kafka. */
@Tag("long")
class DeletedTopicIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @TempDir
    static Path root;

    private static HighwaterTestCluster cluster;
    private static ProcessCluster kafka;
    private static DeletedTopics deleted;

    @BeforeAll
    static void backUpAndDelete() throws Exception {
        kafka = ProcessCluster.in(root.resolve("kafka"))
                .nodes(1, Program.KAFKA)
                .settings(
                        "offsets.topic.replication.factor=1",
                        "offsets.topic.num.partitions=1",
                        "log.retention.ms=1",
                        "log.retention.bytes=1",
                        "log.retention.check.interval.ms=100",
                        "log.initial.task.delay.ms=0",
                        "log.cleaner.backoff.ms=100")
                .build();
        Broker.format(BrokerConfig.load(
                kafka.node(1).settingsFile(), Map.of("highwater.cluster.id", ProcessCluster.CLUSTER_ID)));
        kafka.start();
        cluster = HighwaterTestCluster.builder()
                .brokers(3)
                .config("highwater.backup.store", "file:" + root.resolve("store"))
                .config("log.initial.task.delay.ms", "3600000")
                .config("log.retention.check.interval.ms", "3600000")
                .config("log.cleaner.backoff.ms", "100")
                .config("min.insync.replicas", "1")
                .config("offsets.topic.num.partitions", "3")
                .config("transaction.state.log.num.partitions", "1")
                .config("highwater.http.port", "0")
                .config("create.topic.policy.class.name", NamedLimitPolicy.class.getName())
                .start();
        deleted = new DeletedTopics(cluster);
    }

    @AfterEach
    void endFaultsAndForgetLaterBackups() throws IOException {
        cluster.endFaults();
        try (Stream<Path> manifests = Files.list(root.resolve("store/backups"))) {
            for (Path later :
                    manifests.filter(each -> !each.endsWith(deleted.backupId)).toList()) {
                Files.delete(later);
            }
        }
    }

    @AfterAll
    static void stop() {
        kafka.close();
        cluster.close();
    }

    @ParameterizedTest
    @EnumSource(names = {"HIGHWATER", "KAFKA"})
    void recordsAndGroupsComeBackThroughAKillBesideOtherTraffic(Program program) throws Exception {
        String servers = serversOf(program);
        Admin admin = adminOf(program);
        List<String> command =
                words(program, "--topics orders,prices --groups " + String.join(",", deleted.groupOffsets.keySet()));
        admin.createTopics(List.of(new NewTopic("traffic", 1, (short) 1)
                        .configs(Map.of("retention.ms", "-1", "retention.bytes", "-1"))))
                .all()
                .get();
        if (program == Program.KAFKA) { // which has not had the topics yet
            resultOf(restore(program, "--topics orders,prices"));
            admin.deleteTopics(List.of(ORDERS, PRICES)).all().get();
            await().atMost(TIMEOUT)
                    .until(() -> Collections.disjoint(admin.listTopics().names().get(), List.of(ORDERS, PRICES)));
        }
        AtomicBoolean isDone = new AtomicBoolean();
        CompletableFuture<Integer> traffic = inBackground(() -> writeUntil(servers, isDone));
        CommandRun again;
        try {
            killBeforeWrite(command, 5);
            assertThat(Clients.readAll(servers, ORDERS)).isNotEmpty().hasSizeLessThan((int)
                    deleted.recordsOf(ORDERS).count());
            if (program == Program.HIGHWATER) {
                CommandRun backup = BackupCommands.tryBackup(servers); // it has half of one topic, and lacks the other
                resultOf(backup);
                assertThat(backup.err()).contains("is not complete");
                assertThat(why("topic", ORDERS)).contains("orders is not complete", deleted.backupId);
            }

            again = BackupCommands.run(command);
        } finally {
            isDone.set(true);
        }

        assertThat(resultOf(again).getString("id")).isEqualTo(deleted.backupId);
        assertThat(again.out()).contains("An earlier run has written");
        for (String topic : List.of(ORDERS, PRICES)) {
            assertRestored(program, topic, topic);
            assertThat(contentOf(Clients.readCommitted(servers, topic).stream()))
                    .isEqualTo(contentOf(deleted.recordsOf(topic)));
            assertGroupsGoOn(program, topic);
        }
        int written = traffic.get();
        assertThat(Clients.readAll(servers, "traffic")).isNotEmpty().hasSize(written);
        int replicas = program == Program.KAFKA ? 1 : 2;
        assertThat(Clients.described(admin, ORDERS))
                .hasSize(3)
                .allMatch(each -> each.replicas().size() == replicas);
        awaitSettings(
                program,
                ORDERS,
                withoutCompaction(Map.of(
                        "max.message.bytes",
                        "2000",
                        "min.insync.replicas",
                        "" + replicas,
                        "retention.ms",
                        "-1",
                        "retention.bytes",
                        "-1")));
        assertThat(again.out())
                .contains("--topic orders --add-config retention.ms=60000 --delete-config retention.bytes");
        assertThat(resultOf(BackupCommands.run(command))).isEqualTo(resultOf(again));
        assertRestored(program, PRICES, PRICES);
    }

    @ParameterizedTest
    @EnumSource(names = {"HIGHWATER", "KAFKA"})
    void noSettingRefusesChangesOrDeletesARecordOfAnyCodec(Program program) {
        resultOf(restore(program, "--topics stamped," + String.join(",", DeletedTopics.STRICT_SETTINGS.keySet())));

        assertRestored(program, DeletedTopics.STAMPED, DeletedTopics.STAMPED);
        DeletedTopics.STRICT_SETTINGS.forEach((name, value) -> {
            assertRestored(program, name, name);
            Map<String, String> wanted = new HashMap<>(Map.of(name, value, "segment.ms", "" + Long.MAX_VALUE));
            wanted.putAll(value.equals("compact") ? Map.of() : Map.of("retention.ms", "-1", "retention.bytes", "-1"));
            awaitSettings(program, name, withoutCompaction(wanted));
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"HIGHWATER", "KAFKA"})
    void aTopicThatExistsIsUsedOnlyIfItIsNewAndNotWider(Program program) throws Exception {
        Map<String, String> own =
                Map.of("message.timestamp.type", "LogAppendTime", "retention.ms", "-1", "retention.bytes", "-1");
        for (int partitions : List.of(1, 3, 4)) {
            for (String state : List.of("new", "written", "emptied")) {
                String name = state + partitions;
                adminOf(program)
                        .createTopics(List.of(new NewTopic(name, partitions, (short) 1).configs(own)))
                        .all()
                        .get();
                awaitSettings(program, name, own);
                if (!state.equals("new")) {
                    Clients.write(
                            serversOf(program),
                            List.of(new ProducerRecord<>(name, partitions - 1, "other", "record")),
                            Map.of());
                }
                if (state.equals("emptied")) {
                    adminOf(program)
                            .deleteRecords(
                                    Map.of(new TopicPartition(name, partitions - 1), RecordsToDelete.beforeOffset(1)))
                            .all()
                            .get();
                }

                CommandRun run = restore(program, deleted.backupId + " --topics orders --as " + name);

                if (partitions <= 3 && state.equals("new")) {
                    resultOf(run);
                    assertRestored(program, ORDERS, name);
                } else {
                    assertThat(errorOf(run))
                            .contains(
                                    partitions > 3 ? "has 4 partitions" : "other records",
                                    "if you need none of the records");
                    awaitSettings(program, name, own);
                }
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"HIGHWATER", "KAFKA"})
    void twoRunsAtOnceWriteEachRecordOnce(Program program) throws Exception {
        CompletableFuture<CommandRun> other = inBackground(() -> restore(program, "--topics clicks --as twice"));

        resultOf(restore(program, "--topics clicks --as twice"));

        resultOf(other.get());
        assertRestored(program, CLICKS, "twice");
    }

    enum Meanwhile {
        ANOTHER_RUN_OVERTAKES,
        THE_LEADER_MOVES,
        THE_LEADER_RESTARTS,
        A_RESPONSE_IS_LOST,
        A_CLIENT_WRITES
    }

    @ParameterizedTest
    @EnumSource
    void aWriteOnItsWayMakesNoDuplicate(Meanwhile event) throws Exception {
        String name = event.name();
        String options = "--topics clicks --as " + name;
        HeldRequests held = cluster.requests("PRODUCE").onTopic(name).nth(3).hold();
        CompletableFuture<CommandRun> run = inBackground(() -> restore(Program.HIGHWATER, options));
        held.await(1);

        switch (event) {
            case ANOTHER_RUN_OVERTAKES -> resultOf(restore(Program.HIGHWATER, options));
            case THE_LEADER_MOVES -> cluster.moveLeader(name, 0);
            case THE_LEADER_RESTARTS -> cluster.leaderOf(name, 0).restart();
            case A_RESPONSE_IS_LOST ->
                cluster.requests("PRODUCE").onTopic(name).first(1).loseResponse();
            case A_CLIENT_WRITES -> Clients.writeNumbered(cluster.bootstrapServers(), name, 0, 1, Map.of());
        }
        held.close();

        if (event == Meanwhile.A_CLIENT_WRITES) {
            assertThat(errorOf(run.get())).contains("another client writes");
            assertThat(errorOf(restore(Program.HIGHWATER, options))).contains("other records");
        } else {
            resultOf(run.get());
            assertRestored(Program.HIGHWATER, CLICKS, name);
        }
    }

    @Test
    void aWriteThatGetsNoAnswerIsGivenUpWhenItsLeaderIsReplaced() throws Exception {
        Path client = Files.writeString(root.resolve("client.properties"), "request.timeout.ms=2000");
        HeldRequests held =
                cluster.requests("PRODUCE").onTopic("unanswered").nth(3).hold();
        CompletableFuture<CommandRun> run = inBackground(() ->
                restore(Program.HIGHWATER, "--topics clicks --as unanswered --wait 3600 --command-config " + client));
        held.await(1);

        cluster.moveLeader("unanswered", 0);

        resultOf(run.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
        held.close();
        assertRestored(Program.HIGHWATER, CLICKS, "unanswered");
    }

    @Test
    void aSecondRunWaitsForABatchThatIsStoredAndNotCommitted() throws Exception {
        String options = "--topics clicks --as uncommitted";
        cluster.createTopic("uncommitted", List.of(List.of(1, 2)), Map.of("min.insync.replicas", "2"));
        HeldRequests write =
                cluster.requests("PRODUCE").onTopic("uncommitted").nth(1).hold();
        CompletableFuture<CommandRun> first = inBackground(() -> restore(Program.HIGHWATER, options));
        write.await(1);
        try (HeldRequests fetches =
                cluster.broker(1).requests("FETCH").fromBroker(2).hold()) {
            fetches.await(1);
            write.close();
            await().atMost(TIMEOUT).until(() -> cluster.state("uncommitted", 0).logEndOffset(1) > 0);

            assertThat(errorOf(restore(Program.HIGHWATER, options + " --wait 0 --dry-run")))
                    .contains("has not committed offset");
        }

        resultOf(first.get());
        assertRestored(Program.HIGHWATER, CLICKS, "uncommitted");
    }

    @Test
    void aDryRunMeetsThePolicyThatTheRealRunMeets() throws Exception {
        Map<String, String> refusals = Map.of(
                "--topics compression.type --as capped-large", "refuses max.message.bytes",
                "--topics prices --as no.retention.ms", "refuses retention.ms");
        refusals.forEach((options, refusal) -> {
            assertThat(errorOf(restore(Program.HIGHWATER, options + " --dry-run")))
                    .contains(refusal);
            assertThat(errorOf(restore(Program.HIGHWATER, options))).contains(refusal);
        });
        assertThat(Clients.admin(cluster).listTopics().names().get()).doesNotContain("capped-large");

        resultOf(restore(Program.HIGHWATER, "--topics stamped --as capped-small"));
        CommandRun unmarked = restore(Program.HIGHWATER, "--topics stamped --as no." + TopicRestoreMark.SETTING);

        resultOf(unmarked);
        assertThat(unmarked.out()).contains("neither why nor --finish");
    }

    @ParameterizedTest
    @EnumSource(names = {"HIGHWATER", "KAFKA"})
    void finishGivesRetentionBackToWhatIsWholeAndAsTheRestoreHasLeftIt(Program program) throws Exception {
        String source = "kept-" + program;
        Map<String, String> own = Map.of("retention.ms", "86400000");
        Map<String, String> off = Map.of("retention.ms", "-1", "retention.bytes", "-1");
        Admin admin = adminOf(program);
        cluster.createTopic(source, 1, 1, own);
        Clients.writeNumbered(cluster.bootstrapServers(), source, 0, 1, Map.of());
        String id = BackupCommands.backUp(cluster.bootstrapServers());
        String options = id + " --topics " + source + " --as ";
        for (String name : List.of("whole", "changed", "gone", "anew")) {
            resultOf(restore(program, options + name));
        }
        if (program == Program.KAFKA) {
            killBeforeWrite(words(program, options + "half"), 1);
        } else {
            Fault refusal = cluster.requests("PRODUCE").onTopic("half").fail("TOPIC_AUTHORIZATION_FAILED");
            try (refusal) {
                assertThat(errorOf(restore(program, options + "half"))).contains("cannot write to half-0");
            }
        }
        admin.incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.TOPIC, "changed"),
                        List.of(new AlterConfigOp(new ConfigEntry("retention.ms", "5"), AlterConfigOp.OpType.SET))))
                .all()
                .get();
        admin.deleteTopics(List.of("gone", "anew")).all().get();
        admin.createTopics(List.of(new NewTopic("anew", 1, (short) 1).configs(off)))
                .all()
                .get();
        awaitMetadata(program);
        if (program == Program.HIGHWATER) {
            assertThat(why("topic", "whole")).contains("whole is not finished", "restore --finish --topics whole ");
            assertThat(why("topic", "anew")).doesNotContain("restore");
            assertThat(why()).contains("half is not complete", "is not finished: retention");
            String withHalf = BackupCommands.backUp(cluster.bootstrapServers());
            assertThat(restore(program, withHalf + " --topics half --as again --dry-run")
                            .err())
                    .contains("this backup has half as an incomplete restore had left it");
        }
        List<String> finish = List.of("restore", id, "--finish", "--all", "--bootstrap-server", serversOf(program));

        CommandRun first = BackupCommands.run(finish);

        assertThat(first.exitCode()).isOne();
        // Other tests leave restored topics, and the id of a backup that they have deleted can come again.
        assertThat(first.out())
                .contains("\"changed\"", "\"whole\"", "half is not complete", id)
                .doesNotContain("\"gone\"", "\"anew\"", "\"half\"");
        awaitSettings(program, "whole", own);
        awaitSettings(program, "changed", Map.of("retention.ms", "5"));
        awaitSettings(program, "anew", off);

        resultOf(restore(program, options + "half"));
        awaitMetadata(program);
        assertThat(resultOf(BackupCommands.run(finish)).getJsonArray("changedTopics"))
                .containsExactly("half");
        awaitSettings(program, "half", own);
        if (program == Program.HIGHWATER) {
            cluster.awaitSameMetadata();
            assertThat(why("topic", "half")).doesNotContain("The restore of");
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"HIGHWATER", "KAFKA"})
    void finishLeavesTheRestoreOfAnotherTopicAlone(Program program) throws Exception {
        String source = "shared-" + program;
        Map<String, String> own = Map.of("retention.ms", "86400000");
        cluster.createTopic(source, 1, 1, own);
        String id = BackupCommands.backUp(cluster.bootstrapServers());
        String options = id + " --topics " + source + " --as ";
        assertThat(CommandRun.of(words(program, options + "mine").toArray(String[]::new))
                        .out())
                .contains("restore --finish --topics mine ");
        resultOf(restore(program, options + "theirs"));
        awaitMetadata(program);

        CommandRun unclear = finish(program, id);

        assertThat(unclear.exitCode()).isOne();
        assertThat(unclear.out()).contains("\"changedTopics\":[]", "mine", "theirs", "--topics", "--all");
        assertThat(resultOf(finish(program, "--topics", "mine")).getJsonArray("changedTopics"))
                .containsExactly("mine");
        awaitSettings(program, "mine", own);
        awaitMetadata(program);
        CommandRun again = finish(program, "--topics", "mine");
        assertThat(resultOf(again).getJsonArray("changedTopics")).isEmpty();
        assertThat(again.err()).contains("Nothing is left to finish for mine");
        CommandRun typo = finish(program, "--topics", "thiers");
        assertThat(typo.exitCode()).isOne();
        assertThat(typo.out()).contains("no topic thiers");
        CommandRun otherBackup = finish(program, "20200101T000000Z-1a2b3c4d", "--topics", "theirs");
        assertThat(otherBackup.exitCode()).isOne();
        assertThat(otherBackup.out()).contains("theirs was restored from another backup");
        assertThat(resultOf(finish(program, "--topics", "theirs")).getJsonArray("changedTopics"))
                .containsExactly("theirs");
    }

    private static CommandRun finish(Program program, String... options) {
        return BackupCommands.run(Stream.concat(
                        Stream.of("restore", "--finish", "--bootstrap-server", serversOf(program)), Stream.of(options))
                .toList());
    }

    @Test
    void aClusterThatFailsEndsItAfterTheWait() {
        cluster.requests("PRODUCE").onTopic("failing").fail("NOT_ENOUGH_REPLICAS");

        CommandRun run = restore(Program.HIGHWATER, "--topics clicks --as failing --wait 0");

        assertThat(errorOf(run)).contains("cannot write to failing-0", "--wait has ended");
        assertThat(run.err()).contains("failing is not complete", deleted.backupId);
    }

    @Test
    void untilLeavesOutLaterRecordsAndNoOtherChoiceContinuesIt() throws Exception {
        long untilMs = DeletedTopics.OLD_MS + 98;

        resultOf(restore(
                Program.HIGHWATER,
                "--topics clicks --as early --groups at-306 --until " + Instant.ofEpochMilli(untilMs)));

        assertThat(errorOf(restore(Program.HIGHWATER, "--topics clicks --as early")))
                .contains("repeat its backup id and options");
        assertThat(contentOf(Clients.readAll(cluster.bootstrapServers(), "early").stream()))
                .hasSize(99)
                .isEqualTo(contentOf(deleted.recordsOf(CLICKS).filter(each -> each.timestamp() <= untilMs)));
        assertThat(committed(Program.HIGHWATER, "at-306", "early").offset()).isEqualTo(99);
    }

    @Test
    void aDryRunAndMistakesCreateNothing() throws Exception {
        String options = "--topics clicks --as never";
        assertThat(resultOf(restore(Program.HIGHWATER, options + " --dry-run")).fieldNames())
                .containsExactly("plan");
        assertThat(errorOf(restore(Program.HIGHWATER, options + " --groups typo")))
                .contains("no committed offset", "typo");
        assertThat(errorOf(restore(Program.HIGHWATER, "--topics never"))).contains("no backup has never");
        assertThat(errorOf(restore(Program.HIGHWATER, options + " 20200101T000000Z-1a2b3c4d")))
                .contains("has no backup");
        for (int i = 0; i < 2; i++) {
            cluster.createTopic("reused", 1);
            BackupCommands.backUp(cluster.bootstrapServers());
            CommandRun overItself = restore(Program.HIGHWATER, "--topics reused --dry-run");
            assertThat(overItself.out()).contains(i == 0 ? "from before a deletion" : "reused exists");
            Clients.admin(cluster).deleteTopics(List.of("reused")).all().get();
        }
        assertThat(errorOf(restore(Program.HIGHWATER, "--topics reused --as never")))
                .contains("different topics named reused");
        cluster.createTopic("busy", 1);
        try (KafkaConsumer<String, String> member =
                Clients.consumer(cluster.bootstrapServers(), Map.of("group.id", "at-0"))) {
            member.subscribe(List.of("busy"));
            await().atMost(TIMEOUT)
                    .until(() -> member.poll(Duration.ofMillis(50)).isEmpty()
                            && !member.assignment().isEmpty());
            assertThat(errorOf(restore(Program.HIGHWATER, options + " --groups at-0")))
                    .contains("at-0 has members");
        }

        assertThat(Clients.admin(cluster).listTopics().names().get()).doesNotContain("never");
    }

    @Test
    void noTopicComesFromAnOlderBackupBecauseOfAnother() throws Exception {
        List<String> names = List.of("first", "second");
        names.forEach(name -> cluster.createTopic(name, 1));
        for (String name : names) {
            BackupCommands.backUp(cluster.bootstrapServers());
            Clients.admin(cluster).deleteTopics(List.of(name)).all().get();
            await().atMost(TIMEOUT)
                    .until(() ->
                            !Clients.admin(cluster).listTopics().names().get().contains(name));
        }

        assertThat(errorOf(restore(Program.HIGHWATER, "--topics first,second")))
                .contains("different newest backups", "first in 2", "second in 2");
        assertThat(errorOf(restore(Program.HIGHWATER, "--topics first,typo"))).endsWith("no backup has typo");
    }

    @Test
    void aCorruptPieceIsRefusedBeforeAnyChangeOrSkipped() throws Exception {
        String servers = cluster.bootstrapServers();
        cluster.createTopic("frail", 1);
        for (String value : List.of("whole", "to be altered")) {
            Clients.write(servers, List.of(new ProducerRecord<>("frail", value)), Map.of());
            BackupCommands.backUp(servers);
        }
        try (Stream<Path> files = Files.walk(root.resolve("store"))) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(".log")).toList()) {
                Files.writeString(
                        file,
                        Files.readString(file, StandardCharsets.ISO_8859_1).replace("to be altered", "TO BE ALTERED"),
                        StandardCharsets.ISO_8859_1);
            }
        }
        assertThat(errorOf(restore(Program.HIGHWATER, "--topics frail --as rest")))
                .contains("another checksum");
        assertThat(Clients.admin(cluster).listTopics().names().get()).doesNotContain("rest");

        CommandRun run = restore(Program.HIGHWATER, "--topics frail --as rest --skip-corrupt");

        assertThat(resultOf(run).getJsonArray("lost")).hasSize(1);
        assertThat(run.out()).contains("frail-0, offsets 1 to 1");
        assertThat(Clients.readValues(servers, "rest")).containsExactly("whole");
    }

    /** Until the brokers show all earlier changes. */
    private static void awaitMetadata(Program program) throws Exception {
        if (program == Program.HIGHWATER) {
            cluster.awaitSameMetadata();
            return;
        }
        String name = "latest-" + Uuid.randomUuid();
        kafka.admin()
                .createTopics(List.of(new NewTopic(name, 1, (short) 1)))
                .all()
                .get();
        awaitSettings(program, name, Map.of());
    }

    private static String why(String... subject) {
        String url = "--url=http://127.0.0.1:" + cluster.broker(1).httpPort();
        return CommandRun.of(
                        Stream.concat(Stream.of("why", url), Stream.of(subject)).toArray(String[]::new))
                .out();
    }

    /** SIGKILL, for a process of its own. */
    private static void killBeforeWrite(List<String> words, int number) throws Exception {
        Path output = root.resolve("killed.log");
        try (SteppedCommand command =
                new SteppedCommand(words, Map.of("io.highwater.cli.transfer.LaneWriter", Set.of("write")), output)) {
            for (int i = 0; i < number; i++) {
                assertThat(command.step()).as("%s", Files.readString(output)).isTrue();
            }
        }
    }

    private static int writeUntil(String servers, AtomicBoolean isDone) {
        int count = 0;
        try (KafkaProducer<String, String> producer = Clients.producer(servers, Map.of("linger.ms", "100"))) {
            while (!isDone.get()) {
                producer.send(new ProducerRecord<>("traffic", "" + count++)).get();
            }
        } catch (ExecutionException | InterruptedException e) {
            throw new AssertionError(e);
        }
        return count;
    }

    private static void assertRestored(Program program, String topic, String name) {
        assertThat(contentOf(Clients.readAll(serversOf(program), name).stream()))
                .as(name)
                .isNotEmpty()
                .isEqualTo(contentOf(deleted.recordsOf(topic)));
        if (program == Program.HIGHWATER) {
            assertThat(Clients.readAll(serversOf(program), name).stream()
                            .map(each -> each.partition() + "@" + each.offset()))
                    .containsExactlyInAnyOrderElementsOf(deleted.recordsOf(topic)
                            .map(each -> each.partition() + "@" + each.offset())
                            .toList());
        }
    }

    private static void assertGroupsGoOn(Program program, String topic) throws Exception {
        var restored = Clients.readCommitted(serversOf(program), topic).stream()
                .filter(each -> each.partition() == 0)
                .toList();
        for (var group : deleted.groupOffsets.entrySet()) {
            OffsetAndMetadata now = committed(program, group.getKey(), topic);
            assertThat(now.metadata()).isEqualTo("was " + group.getValue());
            TopicPartition first = new TopicPartition(topic, 0);
            long end = adminOf(program)
                    .listOffsets(Map.of(first, OffsetSpec.latest()))
                    .partitionResult(first)
                    .get()
                    .offset();
            assertThat(now.offset()).isBetween(0L, end);
            assertThat(contentOf(restored.stream().filter(each -> each.offset() >= now.offset())))
                    .as("what %s has yet to read of %s", group.getKey(), topic)
                    .isEqualTo(contentOf(deleted.recordsOf(topic)
                            .filter(each -> each.partition() == 0 && each.offset() >= group.getValue())));
        }
    }

    private static OffsetAndMetadata committed(Program program, String group, String topic) throws Exception {
        return Objects.requireNonNull(adminOf(program)
                .listConsumerGroupOffsets(group)
                .partitionsToOffsetAndMetadata()
                .get()
                .get(new TopicPartition(topic, 0)));
    }

    private static Map<String, String> withoutCompaction(Map<String, String> settings) {
        Map<String, String> all = new HashMap<>(settings);
        all.put("min.compaction.lag.ms", "9223372036854775806");
        all.put("max.compaction.lag.ms", "9223372036854775806");
        return all;
    }

    private static void awaitSettings(Program program, String topic, Map<String, String> wanted) {
        List<ConfigResource> resources = List.of(new ConfigResource(ConfigResource.Type.TOPIC, topic));
        await().atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .ignoreException(ExecutionException.class)
                .untilAsserted(() -> {
                    Config config = adminOf(program)
                            .describeConfigs(resources)
                            .all()
                            .get()
                            .values()
                            .iterator()
                            .next();
                    assertThat(config.entries().stream()
                                    .filter(entry -> entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG)
                                    .filter(entry -> !entry.name().equals(TopicRestoreMark.SETTING))
                                    .collect(Collectors.toMap(ConfigEntry::name, ConfigEntry::value)))
                            .isEqualTo(wanted);
                });
    }

    private static <T> CompletableFuture<T> inBackground(Supplier<T> task) {
        return OwnThread.supply(task);
    }

    private static CommandRun restore(Program program, String options) {
        return BackupCommands.run(words(program, options));
    }

    private static List<String> words(Program program, String options) {
        return Stream.concat(
                        Stream.of(
                                "restore",
                                "--bootstrap-server",
                                serversOf(program),
                                "--set",
                                "highwater.backup.store=file:" + root.resolve("store")),
                        Stream.of(options.split(" ")))
                .toList();
    }

    private static String serversOf(Program program) {
        return program == Program.KAFKA ? kafka.servers() : cluster.bootstrapServers();
    }

    private static Admin adminOf(Program program) {
        return program == Program.KAFKA ? kafka.admin() : Clients.admin(cluster);
    }
}
