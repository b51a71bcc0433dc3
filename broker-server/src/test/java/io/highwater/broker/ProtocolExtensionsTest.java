package io.highwater.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.backup.BackupStep;
import io.highwater.broker.cluster.balance.BalanceCommand;
import io.highwater.broker.cluster.balance.plan.BalanceRequests.Drain;
import io.highwater.broker.cluster.balance.state.FactorRequest;
import io.highwater.broker.cluster.balance.state.StoredMoves;
import io.highwater.broker.coordinator.txn.MarkerTimeField;
import io.highwater.broker.coordinator.txn.OpenTransactionsQuery;
import io.highwater.broker.coordinator.txn.OutcomeQuery;
import io.highwater.broker.inspection.BrokerCondition;
import io.highwater.broker.inspection.DirectoryDevice;
import io.highwater.broker.inspection.HealthAnswer;
import io.highwater.broker.inspection.LeaderChangeField;
import io.highwater.broker.inspection.MoveFields;
import io.highwater.broker.inspection.NewReplicasField;
import io.highwater.broker.inspection.RemovalMarkField;
import io.highwater.broker.peer.HealthFields;
import io.highwater.broker.peer.HttpTicketField;
import io.highwater.broker.peer.InterBrokerListenerField;
import io.highwater.controlplane.access.NodeRights;
import io.highwater.coordination.txn.Orphan;
import io.highwater.replication.RemovalMark;
import io.highwater.replication.health.HealthReport;
import io.highwater.replication.health.Reports;
import io.highwater.storage.log.MoveState;
import io.highwater.wire.frame.DamageEndField;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.requests.TransactionResult;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Pins what Highwater adds to Kafka's protocol. Nodes of other releases send and expect these bytes and names, so add
 * cases here, but change none.
 */
class ProtocolExtensionsTest {
    private static final Path PAGE = Path.of("../docs/internals/protocol-extensions.md");
    private static final Pattern TAG_ROW = Pattern.compile("(?m)^\\| (\\d+) \\| `(\\w+)`");
    private static final Pattern TAG_CONSTANT = Pattern.compile("static final int \\w*TAG = (\\w+);");

    @Test
    void thePageListsExactlyTheTagsOfTheCode() throws IOException {
        List<String> listed = TAG_ROW.matcher(Files.readString(PAGE))
                .results()
                .map(row -> row.group(2) + " " + row.group(1))
                .toList();

        assertThat(listed).containsExactlyInAnyOrderElementsOf(tagsInTheCode());
    }

    @Test
    void storedTransactionsKeepTheirTags() throws IOException {
        assertThat(tagsInTheCode()).contains("Renewals 10000", "DoubtedIds 10001", "DoubtedIds 10002");
    }

    @Test
    void theTimeOfAMarkerKeepsItsBytes() {
        WritableTxnMarker marker = new WritableTxnMarker();
        assertThat(MarkerTimeField.read(marker)).isEqualTo(MarkerTimeField.NONE);

        marker.unknownTaggedFields().add(field(10_007, "0000000000000107"));

        assertThat(MarkerTimeField.read(marker)).isEqualTo(263);
        assertThat(marker.unknownTaggedFields()).containsExactly(MarkerTimeField.write(263));
    }

    @ParameterizedTest
    @CsvSource({"NONE, 00", "FOLLOW, 01", "CUTOVER, 02"})
    void placedBatchesKeepTheirBytesAndNames(MoveState state, String bytes) {
        var topic = new ProduceRequestData.TopicProduceData();
        assertThat(MoveFields.placingOf(topic)).isNull();

        MoveFields.addPlacing(topic, state);

        assertThat(topic.unknownTaggedFields()).containsExactly(field(10_011, bytes));
        assertThat(MoveFields.placingOf(topic)).isEqualTo(state);
        assertThat(MoveFields.question().unknownTaggedFields()).containsExactly(field(10_011, ""));
        assertThat(List.of(MoveState.SETTING, MoveFields.FOLLOWING_CLIENT_ID))
                .containsExactly("highwater.move", "highwater-follow");
    }

    @Test
    void theQueryForOpenTransactionsKeepsItsBytes() {
        var query = new OpenTransactionsQuery(Set.of(3), Set.of(7L), true);

        assertThat(query.toRequest().unknownTaggedFields())
                .containsExactly(field(10_000, "01 00000001 00000003 0000000000000007"));
        assertThat(OpenTransactionsQuery.isComplete(responseWith(field(10_000, ""))))
                .isTrue();
    }

    @Test
    void theQueryForOutcomesKeepsItsBytes() {
        var orphan = new Orphan(new TopicPartition("a", 2), 7, (short) 5, 9);
        var query = new OutcomeQuery(Set.of(3), List.of(orphan));

        assertThat(query.toRequest().unknownTaggedFields())
                .containsExactly(
                        field(10_001, "00000001 00000003 0001 61 00000002 0000000000000007 0005 0000000000000009"));
        assertThat(query.outcomesIn(responseWith(field(10_001, "00"))).result()).isEmpty();
        assertThat(query.outcomesIn(responseWith(field(10_001, "01"))).result())
                .containsEntry(orphan, TransactionResult.COMMIT);
        assertThat(query.outcomesIn(responseWith(field(10_001, "02"))).result())
                .containsEntry(orphan, TransactionResult.ABORT);
    }

    @ParameterizedTest
    @CsvSource({"true, false, false, 01", "false, true, false, 02", "false, false, true, 04"})
    void aReportInAHeartbeatKeepsItsBytes(
            boolean isWell, boolean hasHandedOver, boolean hasUnreplicatedWrites, String flags) {
        var report = new HealthReport(isWell, hasHandedOver, hasUnreplicatedWrites, Set.of(3));
        RawTaggedField field = field(10_002, "00000002 " + flags + " 00000001 00000003");

        assertThat(HealthFields.write(new Reports(Map.of(2, report)))).isEqualTo(field);
        assertThat(HealthFields.read(List.of(field), 2)).isEqualTo(report);
    }

    @Test
    void theInterBrokerListenerKeepsItsBytes() {
        RawTaggedField field = field(10_006, "494e");

        assertThat(InterBrokerListenerField.write("IN")).isEqualTo(field);
        assertThat(InterBrokerListenerField.read(List.of(field))).isEqualTo("IN");
    }

    @Test
    void aTicketForHttpKeepsItsBytes() {
        var response = new DescribeClusterResponseData();

        HttpTicketField.addTo(response, "IN");

        assertThat(HttpTicketField.request().unknownTaggedFields()).containsExactly(field(10_020, ""));
        assertThat(HttpTicketField.asksForTicket(HttpTicketField.request(), true))
                .isTrue();
        assertThat(HttpTicketField.asksForTicket(HttpTicketField.requestForPlainHttp(), false))
                .isTrue();
        assertThat(HttpTicketField.asksForTicket(HttpTicketField.requestForPlainHttp(), true))
                .isFalse();
        assertThat(response.unknownTaggedFields()).containsExactly(field(10_020, "494e"));
    }

    @Test
    void theHealthOfABrokerKeepsItsBytesAndNames() {
        var response = new HealthAnswer(BrokerCondition.WELL, Set.of(3)).addTo(new DescribeLogDirsResponseData());

        assertThat(response.unknownTaggedFields()).containsExactly(field(10_003, "00000001 00000003 57454c4c"));
        assertThat(BrokerCondition.values())
                .extracting(Enum::name)
                .contains("WELL", "DISK_HANGS", "DISK_CRAWLS", "DISK_FULL", "CUT_OFF", "HANDED_OVER");
    }

    @Test
    void refusedLoginsKeepTheirBytes() {
        var answer = new HealthAnswer(BrokerCondition.WELL, Set.of(3), Set.of(3));

        assertThat(answer.addTo(new DescribeLogDirsResponseData()).unknownTaggedFields())
                .containsExactly(field(10_003, "00000001 00000003 57454c4c"), field(10_005, "00000001 00000003"));
    }

    @Test
    void theDeviceOfADirectoryKeepsItsBytes() {
        var directory = new DescribeLogDirsResult();

        DirectoryDevice.addTo(directory, 7);

        assertThat(directory.unknownTaggedFields()).containsExactly(field(10_004, "0000000000000007"));
    }

    @Test
    void theEndOfCorruptionKeepsItsBytes() {
        var request = new FetchRequestData();
        var answer = new PartitionData();

        DamageEndField.ask(request);
        DamageEndField.tell(request, answer, 7);

        assertThat(request.unknownTaggedFields()).containsExactly(field(18_519, ""));
        assertThat(answer.unknownTaggedFields()).containsExactly(field(18_519, "0000000000000007"));
    }

    @Test
    void theMarkOfRemovalsKeepsItsBytes() {
        var answer = new PartitionData();
        assertThat(RemovalMarkField.read(answer)).isNull();

        answer.unknownTaggedFields().add(field(10_008, "0000000000000007 0000000000000009 0000000000000005"));

        assertThat(RemovalMarkField.read(answer)).isEqualTo(new RemovalMark(7, 9, 5));
        assertThat(answer.unknownTaggedFields()).containsExactly(RemovalMarkField.write(new RemovalMark(7, 9, 5)));
    }

    @Test
    void theRuleForNewReplicasKeepsItsTag() {
        assertThat(NewReplicasField.addTo(new DescribeLogDirsResponseData()).unknownTaggedFields())
                .containsExactly(field(10_009, ""));
    }

    @Test
    void aChangeOfLeadersKeepsItsBytes() {
        var change = new LeaderChangeField(7, List.of(new TopicPartition("a", 2)));
        RawTaggedField field = field(10_010, "0000000000000007 0001 61 00000002");

        assertThat(change.write()).isEqualTo(field);
        assertThat(LeaderChangeField.read(List.of(field))).isEqualTo(change);
    }

    @Test
    void theBalancerKeepsItsNames() {
        assertThat(new BalanceCommand(BalanceCommand.Kind.DRAIN, 4, new Drain(true, true)).name())
                .isEqualTo("highwater.moves.command.DRAIN.4.unregister.fewer-racks");
        assertThat(BalanceCommand.Kind.values())
                .extracting(Enum::name)
                .contains("STATUS", "CAN_STOP", "PLAN_DRAIN", "PLAN_BALANCE")
                .contains("DRAIN", "BALANCE", "CANCEL_DRAIN", "CANCEL_BALANCE", "PLAN_FACTOR", "FACTOR");
        assertThat(StoredMoves.drain(4)).isEqualTo("highwater.moves.drain.4");
        List<Uuid> ids = List.of(new Uuid(0, 2), new Uuid(0, 3));
        assertThat(BalanceCommand.ofFactor(BalanceCommand.Kind.FACTOR, 3, ids).name())
                .isEqualTo("highwater.moves.command.FACTOR.3:AAAAAAAAAAAAAAAAAAAAAg,AAAAAAAAAAAAAAAAAAAAAw");
        assertThat(new FactorRequest(ids.get(0), 3).name())
                .isEqualTo("highwater.moves.factor.AAAAAAAAAAAAAAAAAAAAAg.3");
        assertThat(StoredMoves.BALANCE).isEqualTo("highwater.moves.balance");
        assertThat(StoredMoves.RUNNER).isEqualTo("highwater.moves.runner");
    }

    @Test
    void aStepOfABackupKeepsItsNames() {
        var step = new BackupStep(BackupStep.Kind.HOLD, "1a2b3c4d", List.of(1), BackupStep.Results.uploaded(7), null);

        assertThat(step.name())
                .startsWith("highwater.backup.step:{")
                .contains("\"kind\":\"HOLD\"", "\"attemptId\":\"1a2b3c4d\"", "\"brokers\":[1]", "\"results\":{");
        assertThat(BackupStep.Kind.values())
                .extracting(Enum::name)
                .contains("OPEN", "HOLD", "NOTE_GROUPS", "NOTE_LOGS", "RELEASE", "METADATA", "UPLOAD", "FINISH", "END");
    }

    @Test
    void theClientIdsOfNodesAreRecognized() {
        assertThat(List.of("broker-1-fetcher-0", "highwater-1-heartbeat"))
                .allMatch(NodeRights.CLIENT_IDS.asMatchPredicate());
    }

    @ParameterizedTest
    @CsvSource({
        "broker.cluster.balance.BalanceCommand, PREFIX, highwater.moves.command.",
        "controlplane.MoveSettings, STORED, highwater.moves.",
        "controlplane.MoveSettings, PREPARED, highwater.moves.prepared.",
        "broker.backup.BackupStep, PREFIX, highwater.backup.step:",
        "broker.config.Listeners, HTTP, HIGHWATER_HTTP",
        "broker.api.RequestRouter, BROKER_CLIENT_IDS, broker-",
        "broker.api.records.DescribeLogDirsHandler, DISK_WATCH, disk-watch",
        "broker.observe.http.LocalRoute, PATH, /api/local"
    })
    void aNameIsUnchangedAndOnThePage(String owner, String constant, String name) throws Exception {
        Field field = Class.forName("io.highwater." + owner).getDeclaredField(constant);
        field.setAccessible(true);

        assertThat(field.get(null)).isEqualTo(name);
        assertThat(PAGE).content().containsPattern("(?m)^\\| `" + Pattern.quote(name) + "[A-Z.-]*`");
    }

    /** The class and the number of each tag. */
    private static List<String> tagsInTheCode() throws IOException {
        List<String> tags = new ArrayList<>();
        for (Path file : JavaSources.under("src/main")) {
            String source = Files.readString(file);
            if (source.contains("new RawTaggedField(")) {
                String owner = file.getFileName().toString().replace(".java", "");
                List<String> own = TAG_CONSTANT
                        .matcher(source)
                        .results()
                        .map(tag -> owner + " " + Integer.decode(tag.group(1).replace("_", "")))
                        .toList();
                assertThat(own).as("constants for the tags of %s", owner).isNotEmpty();
                tags.addAll(own);
            }
        }
        return tags;
    }

    private static RawTaggedField field(int tag, String hex) {
        return new RawTaggedField(tag, HexFormat.of().parseHex(hex.replace(" ", "")));
    }

    private static DescribeTransactionsResponseData responseWith(RawTaggedField field) {
        var response = new DescribeTransactionsResponseData();
        response.unknownTaggedFields().add(field);
        return response;
    }
}
