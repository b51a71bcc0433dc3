package io.highwater.itests.lifecycle;

import java.util.Set;
import org.apache.kafka.clients.admin.TransactionDescription;

/** Steps of transactional producers. */
final class TransactionSteps {
    private TransactionSteps() {}

    /** Leaves the transaction open. */
    record WriteInTransaction(String id, String topic, int partition, Batch batch) implements Step {
        @Override
        public void run(TestedCluster tested) throws Exception {
            ExpectedLog log = tested.log(topic, partition);
            if (log != null) {
                tested.transactions().write(id, log, batch);
            }
        }
    }

    /** One transaction right after the other; every third is aborted. */
    record RunTransactions(String id, String topic, int partition, Batch batch, int count, boolean withOffsets)
            implements Step {
        @Override
        public void run(TestedCluster tested) throws Exception {
            ExpectedLog log = tested.log(topic, partition);
            if (log != null) {
                Transactions transactions = tested.transactions();
                TransactionDescription before =
                        transactions.describe(Set.of(id)).get(id);
                for (int i = 1; i <= count; i++) {
                    transactions.write(id, log, batch);
                    if (withOffsets) {
                        transactions.endWithOffset(id, i % 3 != 0, log);
                    } else {
                        transactions.end(id, i % 3 != 0);
                    }
                }
                if (before != null && before.producerEpoch() + count >= Short.MAX_VALUE) {
                    tested.coverage().add(Coverage.Event.PRODUCER_EPOCH_LIMIT);
                }
            }
        }
    }

    record EndTransaction(String id, boolean commit) implements Step {
        @Override
        public void run(TestedCluster tested) throws Exception {
            tested.transactions().end(id, commit);
        }
    }

    /** See {@link Transactions#retire}. */
    record RetireProducer(String id, boolean commit) implements Step {
        @Override
        public void run(TestedCluster tested) throws Exception {
            tested.transactions().retire(id, commit);
        }
    }

    /** See {@link Transactions#replace}. */
    record ReplaceProducer(String id) implements Step {
        @Override
        public void run(TestedCluster tested) throws Exception {
            tested.transactions().replace(id);
        }
    }

    /** See {@link Transactions#abandon}. */
    record AbandonTransaction(String id, String topic, int partition, Batch batch) implements Step {
        @Override
        public void run(TestedCluster tested) throws Exception {
            ExpectedLog log = tested.log(topic, partition);
            if (log != null) {
                tested.transactions().abandon(id, log, batch);
            }
        }
    }
}
