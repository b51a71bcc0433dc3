package io.highwater.broker.net;

/**
 * Why a {@link Connection} does not read. Two of these reasons decide what is stored: {@link #UNSTORED_WRITE} and
 * {@link #UNANSWERED_BATCHES}.
 */
enum ReadPause {
    /** The connection has ended. */
    ENDED,

    /** A step of the login is running, or has failed. */
    LOGIN,

    /**
     * A write has arrived, and is not appended yet. A later write must not overtake it, and neither must the end of the
     * stream: a client that has left may never send it again. So requests are served after a half-close, a close or a
     * reset, until a response cannot be sent, as in Kafka.
     */
    UNSTORED_WRITE,

    /**
     * A write without idempotence would be the third unanswered batch of a partition. If the leader stalls and then
     * fails, the producer sends all unanswered batches again, and each is stored twice. The limit is for each partition,
     * because librdkafka sends a request for each, and would otherwise wait for their replication one by one.
     */
    UNANSWERED_BATCHES,

    /**
     * Memory for frames is scarce, and a large write may be such a third batch, which only decoding shows. It would then
     * keep its memory for as long as a follower hangs.
     */
    SCARCE_MEMORY,

    /** The last request waits for a worker, or for the memory to decode it. */
    DECODING,

    /** The next request must see the effects of the earlier ones, or these are too many: {@link ResponseOrder}. */
    EARLIER_REQUESTS,

    /** The client does not read its responses. */
    UNREAD_RESPONSES,

    /** The client is above its quota. */
    QUOTA,

    /** Other connections or clients of the event loop have their turn. */
    TIME_SLICE,

    /** See {@link UnreadResponses}. */
    RESPONSE_MEMORY,

    /** See {@link FrameMemory}. */
    FRAME_MEMORY
}
