package io.highwater.console.view;

import static io.highwater.broker.inspection.Sight.only;

import io.highwater.broker.inspection.EventReport;
import io.highwater.broker.inspection.LeaderState.BlockingTransaction;
import io.highwater.broker.inspection.PartitionName;
import io.highwater.broker.inspection.Sight;
import io.highwater.broker.inspection.journal.JournalEntry;
import io.highwater.console.view.GroupsReport.GroupState;
import io.highwater.console.view.TransactionsReport.ListedTransaction;
import java.util.List;

/** Takes out of each report what a user may not see. The totals of the cluster still count everything. */
record VisibleReports(Sight sight) {
    /** The same object if nothing is hidden. It fails for a kind of report that it does not know. */
    @SuppressWarnings("unchecked") // each case keeps its type
    <T extends Record> Covered<T> of(Covered<T> whole) {
        Record shown = sight.isWhole()
                ? whole.body()
                : switch ((Record) whole.body()) {
                    case ClusterReport all ->
                        all.with(only(all.topics(), each -> sight.ofTopic(each.name())).stream()
                                .map(each -> sight.ofSettings(each.name()) ? each : each.withoutSettings())
                                .toList());
                    case TopicReport all ->
                        new TopicReport(all.name(), all.partitionCount(), all.more(), partitions(all.partitions()));
                    case ClusterView.Partitions all -> new ClusterView.Partitions(partitions(all.partitions()));
                    case PartitionReport one -> partition(one);
                    case EventsReport all ->
                        new EventsReport(all.next(), all.more(), only(all.events(), this::isShown));
                    case ClusterView.Changes all ->
                        new ClusterView.Changes(only(all.changes(), each -> sight.ofTopic(each.topic())));
                    case GroupsReport all -> groups(all);
                    case TransactionsReport all ->
                        new TransactionsReport(
                                all.more(),
                                only(all.transactions(), each -> sight.ofTransaction(each.transactionalId())).stream()
                                        .map(this::transaction)
                                        .toList());
                    case UsageReport all ->
                        new UsageReport(
                                all.complete(),
                                all.brokers(),
                                all.more(),
                                only(all.topics(), each -> sight.ofTopic(each.name())));
                    case LintReport all ->
                        new LintReport(
                                all.warnings(),
                                all.more(),
                                only(all.findings(), each -> each.topic() == null || sight.ofSettings(each.topic())));
                    default ->
                        throw new IllegalArgumentException("nobody has decided who may see a "
                                + whole.body().getClass());
                };
        return sight.hidden() == 0
                ? whole
                : new Covered<>((T) shown, whole.coverage().seenBy(sight));
    }

    private boolean isShown(EventReport event) {
        return event.topic().isEmpty()
                || (event.kind().equals(JournalEntry.Kind.LATE_TRANSACTION.name())
                        ? sight.ofProducers(event.topic())
                        : sight.ofTopic(event.topic()));
    }

    private List<PartitionReport> partitions(List<PartitionReport> all) {
        return all.stream().map(this::partition).toList();
    }

    private PartitionReport partition(PartitionReport whole) {
        if (!sight.ofTopic(whole.topic())) {
            return PartitionReport.missing(
                    new PartitionName(whole.topic(), whole.partition()), "this user may not describe its topic");
        }
        BlockingTransaction open = whole.openTransaction();
        return whole.with(
                sight.ofSettings(whole.topic()) ? whole.minInsyncReplicas() : -1,
                whole.replicas(),
                open == null || sight.ofProducers(whole.topic())
                        ? open
                        : new BlockingTransaction(-1, (short) -1, open.firstOffset(), open.idleMs()),
                whole.pendingAlterPartition());
    }

    private GroupsReport groups(GroupsReport all) {
        List<GroupState> shown = only(all.groups(), each -> sight.ofGroup(each.id())).stream()
                .map(this::group)
                .toList();
        return new GroupsReport(
                all.more(), all.complete(), all.total() - all.groups().size() + shown.size(), shown);
    }

    /** A lag that lacks a topic is not known. */
    private GroupState group(GroupState whole) {
        if (GroupMerge.readsOnly(whole, sight::ofTopic)) {
            return whole;
        }
        return new GroupState(
                whole.id(),
                whole.type(),
                whole.state(),
                whole.members(),
                whole.coordinator(),
                -1,
                0,
                only(whole.partitions(), each -> sight.ofTopic(each.topic())),
                whole.assigned().stream().map(each -> each.seenBy(sight)).toList());
    }

    private ListedTransaction transaction(ListedTransaction whole) {
        return new ListedTransaction(
                whole.transactionalId(),
                whole.coordinator(),
                whole.producerId(),
                whole.producerEpoch(),
                whole.state(),
                whole.timeoutMs(),
                whole.ageMs(),
                only(whole.partitions(), each -> sight.ofTopic(each.substring(0, each.lastIndexOf('-')))));
    }
}
