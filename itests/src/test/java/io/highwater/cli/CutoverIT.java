package io.highwater.cli;

import static io.highwater.cli.StoredTopics.record;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.harness.OwnThread;
import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.Ports;
import io.highwater.testkit.HeldRequests;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code cutover} between two clusters. */
@Tag("long")
class CutoverIT extends TwoClusters {
    @Test
    @Tag("gate")
    void aMoveFollowsTopicsPartitionsSettingsAndGroupsUntilItsCutover() throws Exception {
        from.cluster.createTopic(topic, 1);
        from.transact(topic, List.of("aborted"), List.of("a", "b"));
        commit(from, group, new OffsetAndMetadata(3, Optional.of(0), "note"));
        commit(from, "beyond", new OffsetAndMetadata(99));
        from.admin.alterShareGroupOffsets("workers", Map.of(first, 3L)).all().get();
        int port = Ports.free(1).getFirst();
        follow("--all --metrics 127.0.0.1:" + port);

        eventually().until(() -> committed(to, group), new OffsetAndMetadata(3, "note")::equals);
        eventually().until(() -> committed(to, "beyond"), new OffsetAndMetadata(5)::equals);
        assertThat(to.ownSettings(topic))
                .containsEntry("retention.ms", "-1")
                .containsEntry("max.message.bytes", "3000000");
        assertLocked();

        from.cluster.createTopic("later", 1);
        from.admin
                .createPartitions(Map.of(topic, NewPartitions.increaseTo(2)))
                .all()
                .get();
        from.set(topic, "retention.ms", "9000000");
        from.write(List.of(record("later", 0, null, "k", "c"), record(topic, 1, null, "k", "d")));
        commit(from, group, new OffsetAndMetadata(2));
        eventually()
                .until(() -> to.read(topic).size() == 3
                        && to.read("later").size() == 1
                        && to.ownSettings(topic).get("retention.ms").equals("9000000"));
        eventually().until(() -> committed(to, group).offset() == 2);
        eventually()
                .untilAsserted(() -> assertThat(scrape(port))
                        .contains(
                                "highwater_copy_lag_offsets{topic=\"later\"} 0.0",
                                "highwater_copy_records_total{topic=\"later\"} 1.0",
                                "highwater_copy_lag_seconds{",
                                "highwater_copy_stopped{topic=\"later\"} 0.0"));

        from.transact(topic, List.of("e"), List.of("aborted"));
        commit(from, group, new OffsetAndMetadata(9));
        from.admin.alterShareGroupOffsets("workers", Map.of(first, 6L)).all().get();
        assertThat(run(0, "cutover --all --dry-run --compare-all")).contains("Would open");
        assertThat(run(0, "cutover --all")).contains("Compared the newest 5 records", "Opened later and " + topic);

        assertThat(following.get(1, TimeUnit.MINUTES).exitCode()).isZero();
        assertThat(to.withOffsets(topic)).isEqualTo(from.withOffsets(topic));
        assertThat(committed(to, group).offset()).isEqualTo(9);
        assertThat(to.admin
                        .listShareGroupOffsets(Map.of("workers", new ListShareGroupOffsetsSpec()))
                        .partitionsToOffsetInfo("workers")
                        .get()
                        .get(first)
                        .startOffset())
                .isEqualTo(6);
        to.transact(topic, List.of("new"));
        assertThat(to.read(topic).stream()
                        .filter(each -> each.partition() == 0)
                        .toList()
                        .getLast()
                        .offset())
                .isEqualTo(9);
        assertThat(to.ownSettings(topic)).doesNotContainKey("highwater.move");
    }

    @Test
    void afterItsCutoverNothingOfTheSourceReachesATopic() throws Exception {
        from.cluster.createTopic(topic, 1);
        from.transact(topic, List.of("a", "b"));
        commit(from, group, new OffsetAndMetadata(1));
        try (HeldRequests late = to.cluster
                .requests("OFFSET_COMMIT")
                .fromClient("highwater-follow")
                .hold()) {
            follow(topic);
            late.await(1);
            commit(from, group, new OffsetAndMetadata(3));
            run(0, "cutover " + topic);
        }
        assertThat(following.get(1, TimeUnit.MINUTES).exitCode()).isZero();
        assertThat(committed(to, group).offset()).isEqualTo(3);

        from.write(List.of(record(topic, 0, null, "k", "straggler")));
        commit(from, group, new OffsetAndMetadata(4));
        assertThat(run(0, "copy --follow " + topic)).contains("is cut over");
        assertThat(run(3, "cutover " + topic)).contains("since its cut-over, from offset 3 on");

        assertThat(to.values(topic)).containsExactly("a", "b");
        assertThat(committed(to, group).offset()).isEqualTo(3);
    }

    enum Obstacle {
        AN_OPEN_TRANSACTION("has an open transaction"),
        A_WRITE_DURING_THE_CUTOVER("has not stayed at rest"),
        A_MEMBER_IN_THE_SOURCE("still has members"),
        A_MEMBER_IN_THE_TARGET("is active in the target"),
        RECORDS_DELETED_IN_THE_TARGET("has deleted the offsets 0 to 0");

        final String reason;

        Obstacle(String reason) {
            this.reason = reason;
        }
    }

    @ParameterizedTest
    @EnumSource
    void aCutoverThatCannotVouchForItsTargetsOpensNoneAndTheCopyGoesOn(Obstacle obstacle) throws Exception {
        from.cluster.createTopic(topic, 1);
        from.cluster.createTopic("other", 1);
        from.write(List.of(record(topic, 0, null, "k", "a"), record(topic, 0, null, "k", "b")));
        follow("--all");
        eventually().until(() -> to.read(topic).size() == 2);
        CommandRun refused;
        try (var producer = from.producer(Map.of("transactional.id", topic));
                var member = Clients.consumer(
                        (obstacle == Obstacle.A_MEMBER_IN_THE_SOURCE ? from : to).cluster.bootstrapServers(),
                        Map.of("group.id", group, "enable.auto.commit", "false"));
                HeldRequests lock = to.cluster
                        .requests("INCREMENTAL_ALTER_CONFIGS")
                        .first(1)
                        .hold()) {
            switch (obstacle) {
                case AN_OPEN_TRANSACTION -> {
                    producer.initTransactions();
                    producer.beginTransaction();
                    producer.send(record(topic, 0, null, "k", "open")).get();
                }
                case A_MEMBER_IN_THE_SOURCE, A_MEMBER_IN_THE_TARGET -> {
                    member.subscribe(List.of(topic));
                    eventually()
                            .until(() -> member.poll(Duration.ofMillis(50)) != null
                                    && !member.assignment().isEmpty());
                    if (obstacle == Obstacle.A_MEMBER_IN_THE_SOURCE) {
                        member.commitSync(Map.of(first, new OffsetAndMetadata(1)));
                    } else {
                        commit(from, group, new OffsetAndMetadata(1));
                    }
                }
                case RECORDS_DELETED_IN_THE_TARGET -> to.deleteBefore(topic, 1);
                case A_WRITE_DURING_THE_CUTOVER -> {}
            }
            var cutover = OwnThread.supply(() -> from.run(line("cutover --all --wait 0")));
            eventually().until(() -> cutover.isDone() || lock.count() > 0);
            if (obstacle == Obstacle.A_WRITE_DURING_THE_CUTOVER) {
                from.write(List.of(record(topic, 0, null, "k", "late")));
            }
            to.cluster.endFaults();
            refused = cutover.get();
            if (obstacle == Obstacle.AN_OPEN_TRANSACTION) {
                producer.abortTransaction();
            }
        }

        assertThat(refused.exitCode()).as(refused.toString()).isOne();
        assertThat(refused.err()).contains(obstacle.reason);
        assertThat(to.ownSettings("other")).containsEntry("highwater.move", "follow");
        from.write(List.of(record(topic, 0, null, "k", "next")));
        eventually().until(() -> to.values(topic).contains("next"));
        if (obstacle == Obstacle.A_MEMBER_IN_THE_TARGET) {
            eventually().until(() -> committed(to, group).offset() == 1);
        }
        run(
                obstacle == Obstacle.RECORDS_DELETED_IN_THE_TARGET ? 3 : 0,
                "cutover --all" + (obstacle == Obstacle.RECORDS_DELETED_IN_THE_TARGET ? " --force" : ""));
    }

    @Test
    void aGroupThatHasGoneOnInTheTargetKeepsItsOffsets() throws Exception {
        from.cluster.createTopic(topic, 1);
        from.transact(topic, List.of("a", "b"));
        run(0, "copy " + topic);
        commit(from, group, new OffsetAndMetadata(1));
        commit(to, group, new OffsetAndMetadata(2, Optional.of(0), ""));
        commit(from, "reset", new OffsetAndMetadata(0));
        commit(to, "reset", new OffsetAndMetadata(2));

        assertThat(run(3, "cutover " + topic))
                .contains("The group reset keeps its offset 2", "keep their offsets: " + group + " and reset")
                .doesNotContain("The group " + group);

        assertThat(committed(to, group).offset()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void recordsThatWereDeletedBeforeTheyWereCopiedCountOnlyForAConsumerOfTheTarget(boolean isRead) throws Exception {
        from.cluster.createTopic(topic, 1);
        from.write(List.of(record(topic, 0, null, "k", "a")));
        commit(from, group, new OffsetAndMetadata(1));
        run(0, "copy " + topic);
        from.write(List.of(record(topic, 0, null, "k", "missed"), record(topic, 0, null, "k", "c")));
        from.deleteBefore(topic, 2);
        follow(topic);
        eventually()
                .until(() ->
                        to.values(topic).contains("c") && committed(to, group).offset() == 1);
        if (isRead) {
            commit(to, group, new OffsetAndMetadata(3, Optional.of(0), ""));
        }

        assertThat(run(isRead ? 3 : 0, "cutover " + topic).contains("which lacks records"))
                .isEqualTo(isRead);
    }

    enum Deletion {
        BY_SIZE,
        BY_SIZE_BEFORE_A_GROUP,
        BY_A_USER
    }

    @ParameterizedTest
    @EnumSource
    void aTargetMayBeginLaterOnlyIfItHasItsRetentionBytesAndAllThatGroupsNeed(Deletion deletion) throws Exception {
        from.cluster.createTopic(topic, 1, 1, Map.of("retention.bytes", "1500000"));
        to.cluster.createTopic(topic, 1, 1, Map.of("segment.bytes", "1048576"));
        for (int count = 0; count < (deletion == Deletion.BY_A_USER ? 2 : 5); count++) {
            from.write(List.of(record(topic, 0, null, "k", "v".repeat(600_000))));
        }
        commit(from, group, new OffsetAndMetadata(deletion == Deletion.BY_SIZE_BEFORE_A_GROUP ? 0 : 2));
        follow(topic);
        eventually().until(() -> to.offset(topic, OffsetSpec.latest()) == from.offset(topic, OffsetSpec.latest()));
        if (deletion == Deletion.BY_A_USER) {
            to.deleteBefore(topic, 1);
        }
        eventually().until(() -> to.offset(topic, OffsetSpec.earliest()) > 0);

        assertThat(run(deletion == Deletion.BY_SIZE ? 0 : 1, "cutover " + topic))
                .contains(
                        switch (deletion) {
                            case BY_SIZE -> "Opened";
                            case BY_SIZE_BEFORE_A_GROUP -> "which the group " + group + " has yet to read";
                            case BY_A_USER -> "has deleted the offsets 0 to 0, which the source keeps";
                        });
    }

    @Test
    void aLoginThatMayNotSeeAllGroupsOpensNothingUnlessItIsForced() throws Exception {
        from.cluster.createTopic(topic, 1);
        var hiding = new AclBinding(
                new ResourcePattern(ResourceType.CLUSTER, "kafka-cluster", PatternType.LITERAL),
                new AccessControlEntry("User:ANONYMOUS", "*", AclOperation.DESCRIBE, AclPermissionType.DENY));
        var others = new AclBinding(
                hiding.pattern(), new AccessControlEntry("User:*", "*", AclOperation.ALL, AclPermissionType.ALLOW));
        from.admin.createAcls(List.of(others, hiding)).all().get();
        from.cluster.awaitSameMetadata();
        try {
            assertThat(run(1, "cutover " + topic)).contains("may not see all groups");
            assertThat(run(3, "cutover --force " + topic)).contains("Opened", "Groups may lack their offsets");
        } finally {
            from.admin.deleteAcls(List.of(AclBindingFilter.ANY)).all().get();
        }
    }

    @Test
    void offsetsThatTheTargetRefusesOpenNothing(@TempDir Path folder) throws Exception {
        Path file = Files.writeString(folder.resolve("client.properties"), "client.id=admin");
        from.cluster.createTopic(topic, 1);
        commit(from, group, new OffsetAndMetadata(0));
        try (var _ = to.cluster.requests("OFFSET_COMMIT").fromClient("admin").fail("POLICY_VIOLATION")) {
            assertThat(run(1, "cutover " + topic + " --to-command-config " + file))
                    .contains("the offsets of the group " + group + " cannot be set");
        }
    }

    @Test
    void topicsWhoseJointLockIsRefusedAreLockedOneByOneOrNameTheCause() throws Exception {
        List<String> both = List.of(topic, "other");
        for (String name : both) {
            from.cluster.createTopic(name, 1);
            from.write(List.of(record(name, 0, null, "k", "a")));
        }
        follow("--all");
        eventually().until(() -> to.read(topic).size() + to.read("other").size() == 2);

        to.cluster.requests("INCREMENTAL_ALTER_CONFIGS").first(2).fail("POLICY_VIOLATION");
        assertThat(run(1, "cutover --all")).contains("change the settings of " + topic, "No topic was opened");
        to.cluster.awaitSameMetadata();
        for (String name : both) {
            assertThat(to.ownSettings(name)).containsEntry("highwater.move", "follow");
        }

        to.cluster.requests("INCREMENTAL_ALTER_CONFIGS").first(1).fail("POLICY_VIOLATION");
        assertThat(run(0, "cutover --all")).contains("Opened " + topic + " and other");
    }

    @Test
    void aDryRunBesideAFollowerFindsNoDifferenceInASourceThatIsInUse() throws Exception {
        from.cluster.createTopic(topic, 1);
        follow(topic);
        eventually().until(() -> to.ownSettings(topic).containsKey("highwater.move"));
        var dryRun = OwnThread.supply(() -> from.run(line("cutover --dry-run --compare-all " + topic)));
        try (var producer = from.producer(Map.of())) {
            while (!dryRun.isDone()) {
                producer.send(record(topic, 0, null, "k", "v")).get();
            }
        }

        assertThat(dryRun.get().out())
                .as(dryRun.get().toString())
                .contains("Compared all", "The source is not at rest");
        assertThat(dryRun.get().exitCode()).isEqualTo(3);
    }

    /** Neither the refused records nor the marker of their transaction take an offset. */
    private void assertLocked() throws Exception {
        long end = to.offset(topic, OffsetSpec.latest());
        try (var producer = to.producer(Map.of("transactional.id", "early"))) {
            producer.initTransactions();
            producer.beginTransaction();
            assertThatThrownBy(() ->
                            producer.send(record(topic, 0, null, "k", "early")).get())
                    .hasMessageContaining("target of a move");
            producer.abortTransaction();
        }
        try (var next = to.producer(Map.of("transactional.id", "early"))) {
            next.initTransactions();
        }
        assertThat(to.offset(topic, OffsetSpec.latest())).isEqualTo(end);
    }
}
