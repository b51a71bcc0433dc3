package io.highwater.broker.api;

import io.highwater.broker.inspection.journal.ClientAct;
import io.highwater.controlplane.access.Authorizer;
import io.highwater.controlplane.access.Caller;
import io.highwater.controlplane.access.ClientRequest;
import java.util.function.Consumer;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.FetchRequest;

/**
 * A request for a handler.
 *
 * @param api its API
 * @param header API key, version, correlation id and client id as sent; the client id is never null
 * @param body the message. Records in it are slices of the network buffer, valid until the handler's future completes
 *     or {@link #doneWithRecords()} is called, whichever is first
 * @param sizeBytes size on the wire, without the length in front
 * @param client the client that has sent it
 * @param arrivalNanos {@link System#nanoTime()} when its last byte was read
 * @param onDoneWithRecords see {@link #doneWithRecords()}
 * @param whenFollowed takes one idempotent action, and runs it on any thread once the connection's next request waits
 *     for this one. Behind a consumer's fetch, a request that clients repeat by themselves counts only once a second
 * @param whenAbandoned the same, once the connection has ended without the response
 * @param memory what it has of the node's budget
 * @param authorizer see {@link Authorizer#forOneRequest}
 */
public record ApiRequest(
        ApiKeys api,
        RequestHeaderData header,
        ApiMessage body,
        int sizeBytes,
        Client client,
        long arrivalNanos,
        Runnable onDoneWithRecords,
        Consumer<Runnable> whenFollowed,
        Consumer<Runnable> whenAbandoned,
        RequestMemory memory,
        Authorizer authorizer)
        implements ClientRequest {
    /** From this version on, only brokers send AddPartitionsToTxn. */
    private static final int VERIFIES_FROM = 4;

    /** A request that is authorized by the ACLs of this moment. */
    public ApiRequest(
            ApiKeys api,
            RequestHeaderData header,
            ApiMessage body,
            int sizeBytes,
            Client client,
            long arrivalNanos,
            Runnable onDoneWithRecords,
            Consumer<Runnable> whenFollowed,
            Consumer<Runnable> whenAbandoned,
            RequestMemory memory) {
        this(
                api,
                header,
                body,
                sizeBytes,
                client,
                arrivalNanos,
                onDoneWithRecords,
                whenFollowed,
                whenAbandoned,
                memory,
                client.authorizer().forOneRequest());
    }

    /** A request that no other one follows, and whose client stays. */
    public ApiRequest(
            ApiKeys api,
            RequestHeaderData header,
            ApiMessage body,
            int sizeBytes,
            Client client,
            long arrivalNanos,
            Runnable onDoneWithRecords) {
        this(
                api,
                header,
                body,
                sizeBytes,
                client,
                arrivalNanos,
                onDoneWithRecords,
                action -> {},
                action -> {},
                RequestMemory.NONE);
    }

    /** The same request after a wait that its client may make as long as it likes. */
    public ApiRequest withNewestAcls() {
        return new ApiRequest(
                api,
                header,
                body,
                sizeBytes,
                client,
                arrivalNanos,
                onDoneWithRecords,
                whenFollowed,
                whenAbandoned,
                memory);
    }

    @Override
    public short version() {
        return header.requestApiVersion();
    }

    @Override
    public boolean isBetweenNodes() {
        return switch (api) {
            case FETCH -> FetchRequest.isValidBrokerId(FetchRequest.replicaId((FetchRequestData) body));
            case LIST_OFFSETS -> FetchRequest.isValidBrokerId(((ListOffsetsRequestData) body).replicaId());
            case OFFSET_FOR_LEADER_EPOCH ->
                FetchRequest.isValidBrokerId(((OffsetForLeaderEpochRequestData) body).replicaId());
            case ADD_PARTITIONS_TO_TXN -> version() >= VERIFIES_FROM;
            default -> ClientRequest.super.isBetweenNodes();
        };
    }

    @Override
    public Caller caller() {
        return client.caller();
    }

    @Override
    public String clientId() {
        return header.clientId();
    }

    @Override
    public int correlationId() {
        return header.correlationId();
    }

    /**
     * Releases the records in the body, so that their memory can be used for other requests before this one is
     * answered. A Produce request that waits for replicas should call this after the append. Any thread. Idempotent.
     */
    public void doneWithRecords() {
        onDoneWithRecords.run();
    }

    /** As {@link #whenAbandoned}, but never for a write with {@code acks=0}, which its client does not send again. */
    public void whenGivenUp(Runnable action) {
        if (!(body instanceof ProduceRequestData write && write.acks() == 0)) {
            whenAbandoned.accept(action);
        }
    }

    /** Its client, at this wall time. */
    public ClientAct act(long wallMs) {
        return new ClientAct(wallMs, clientId(), client().address().getAddress().getHostAddress());
    }
}
