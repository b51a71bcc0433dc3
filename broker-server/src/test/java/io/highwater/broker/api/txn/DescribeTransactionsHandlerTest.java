package io.highwater.broker.api.txn;

import static io.highwater.broker.api.TestCluster.topic;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.highwater.broker.api.Requests;
import io.highwater.broker.api.groups.CoordinatorTopics;
import io.highwater.broker.api.groups.OneStatePartition;
import io.highwater.broker.coordinator.txn.OpenTransactionsQuery;
import io.highwater.broker.coordinator.txn.OutcomeQuery;
import io.highwater.controlplane.ImageBuilder;
import io.highwater.controlplane.access.Access;
import io.highwater.controlplane.access.Authorizer;
import io.highwater.coordination.txn.Orphan;
import io.highwater.coordination.txn.TransactionCoordination;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TransactionState;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Brokers ask the real coordinator by producer id. It leads partition 0 of its state topic, in memory. */
class DescribeTransactionsHandlerTest {
    private static final String ID = "transfers";
    private static final long PRODUCER = 7;

    private final TransactionCoordination transactions = new TransactionCoordination(
            Map.of(),
            new OneStatePartition(),
            marker -> CompletableFuture.completedFuture(Map.of()),
            () -> PRODUCER,
            () -> (short) 2);

    @BeforeEach
    void begin() {
        CoordinatorTopics.publish(
                new ImageBuilder().topic(topic("__transaction_state", 1, 1)).build(), transactions);
        transactions.onElections(Map.of(0, 0));
        InitProducerIdRequestData init =
                new InitProducerIdRequestData().setTransactionalId(ID).setTransactionTimeoutMs(600_000);
        await().until(() -> transactions.initProducerId(init, (short) 5).join().errorCode() == Errors.NONE.code());
        transactions
                .addOffsets(ID, PRODUCER, (short) 0, new TopicPartition("orders", 0), (short) 3)
                .join();
    }

    @AfterEach
    void close() {
        transactions.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aBrokerLearnsOfTheProducersThatItNames(boolean confirms) {
        var known = ask(new OpenTransactionsQuery(Set.of(0), Set.of(PRODUCER, 8L), confirms));
        var unknown = ask(new OpenTransactionsQuery(Set.of(0), Set.of(8L), confirms));

        assertThat(known).matches(OpenTransactionsQuery::isComplete);
        assertThat(known.transactionStates())
                .extracting(TransactionState::transactionalId)
                .containsExactly(ID);
        assertThat(unknown).matches(OpenTransactionsQuery::isComplete);
        assertThat(unknown.transactionStates()).isEmpty();
    }

    @Test
    void aPartitionThatIsNotLoadedHereMakesTheResponseIncomplete() {
        assertThat(OpenTransactionsQuery.isComplete(ask(new OpenTransactionsQuery(Set.of(0, 1), Set.of(8L), false))))
                .isFalse();
    }

    @Test
    void eachIdGetsItsOwnAnswerInTheOrderOfTheRequest() {
        List<String> ids = List.of("unknown", "secret", ID, "");
        Access secret = Access.toTransactions(AclOperation.DESCRIBE, "secret");

        var response = ask(
                new DescribeTransactionsRequestData().setTransactionalIds(ids),
                Requests.allowing(access -> !access.equals(secret)));

        assertThat(response.transactionStates())
                .extracting(TransactionState::transactionalId)
                .isEqualTo(ids);
        assertThat(response.transactionStates())
                .extracting(state -> Errors.forCode(state.errorCode()))
                .containsExactly(
                        Errors.TRANSACTIONAL_ID_NOT_FOUND,
                        Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
                        Errors.NONE,
                        Errors.INVALID_REQUEST);
    }

    @Test
    void aClientLearnsNothing() {
        var response = ask(
                new OpenTransactionsQuery(Set.of(0), Set.of(PRODUCER), true).toRequest(),
                Requests.allowing(access -> access.operation() != AclOperation.CLUSTER_ACTION));

        assertThat(OpenTransactionsQuery.isComplete(response)).isFalse();
        assertThat(response.transactionStates()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"true, 0, PrepareAbort", "true, 1, Ongoing", "false, 0, Ongoing"})
    void onlyABrokersQuestionAboutAnOrphanOfTheOpenTransactionAbortsIt(boolean isBroker, short epoch, String state) {
        OutcomeQuery query =
                new OutcomeQuery(Set.of(0), List.of(new Orphan(new TopicPartition("lost", 0), PRODUCER, epoch, 0)));

        ask(
                query.toRequest(),
                Requests.allowing(access -> isBroker || access.operation() != AclOperation.CLUSTER_ACTION));

        assertThat(transactions.describe(ID).join().transactionState()).isEqualTo(state);
    }

    @Test
    void outcomesWaitForACoordinatorThatLoadsButNotForOneThatDoesNotKnowTheQuestion() {
        OutcomeQuery query =
                new OutcomeQuery(Set.of(0, 1), List.of(new Orphan(new TopicPartition("lost", 0), 8, (short) 0, 0)));

        assertThat(query.outcomesIn(ask(query.toRequest(), Authorizer.ALLOWS_EVERYTHING))
                        .failed())
                .isTrue();
        assertThat(query.outcomesIn(new DescribeTransactionsResponseData()).await())
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"10000, 0", "10000, 4", "10000, 6", "10000, 12", "10001, 0", "10001, 3", "10001, 5", "10001, 27"})
    void aMalformedQueryIsRefused(int tag, int bytes) {
        DescribeTransactionsRequestData body = new DescribeTransactionsRequestData();
        body.unknownTaggedFields().add(new RawTaggedField(tag, new byte[bytes]));

        assertThatThrownBy(() -> ask(body, Authorizer.ALLOWS_EVERYTHING)).isInstanceOf(InvalidRequestException.class);
    }

    private DescribeTransactionsResponseData ask(OpenTransactionsQuery query) {
        return ask(query.toRequest(), Authorizer.ALLOWS_EVERYTHING);
    }

    private DescribeTransactionsResponseData ask(DescribeTransactionsRequestData body, Authorizer authorizer) {
        return (DescribeTransactionsResponseData) Objects.requireNonNull(new DescribeTransactionsHandler(transactions)
                .handle(Requests.request(ApiKeys.DESCRIBE_TRANSACTIONS, 0, body, authorizer), body)
                .await());
    }
}
