package io.highwater.console.view;

import io.highwater.broker.inspection.CoordinatedTransaction;
import io.highwater.broker.inspection.InspectionResponse;
import io.highwater.broker.inspection.PartitionName;
import io.highwater.broker.observe.status.CoordinatedTransactions;
import io.highwater.console.view.TransactionsReport.ListedTransaction;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/** Puts together the open transactions that several coordinators know. Pure. */
final class TransactionMerge {
    private TransactionMerge() {}

    static TransactionsReport merge(Map<Integer, InspectionResponse> byCoordinator) {
        boolean more = false;
        List<ListedTransaction> all = new ArrayList<>();
        for (Map.Entry<Integer, InspectionResponse> answer : byCoordinator.entrySet()) {
            List<CoordinatedTransaction> open = answer.getValue().transactions();
            more |= open.size() >= CoordinatedTransactions.MOST;
            open.forEach(each -> all.add(listed(answer.getKey(), each)));
        }
        all.sort(Comparator.comparingLong(ListedTransaction::ageMs)
                .reversed()
                .thenComparing(ListedTransaction::transactionalId));
        // Beyond the limit of one coordinator, the list would lack transactions that are older than its last ones.
        return new TransactionsReport(more, more ? List.copyOf(all.subList(0, CoordinatedTransactions.MOST)) : all);
    }

    private static ListedTransaction listed(int coordinator, CoordinatedTransaction transaction) {
        return new ListedTransaction(
                transaction.id(),
                coordinator,
                transaction.producerId(),
                transaction.producerEpoch(),
                transaction.state(),
                transaction.timeoutMs(),
                transaction.ageMs(),
                transaction.partitions().stream().map(PartitionName::toString).toList());
    }
}
