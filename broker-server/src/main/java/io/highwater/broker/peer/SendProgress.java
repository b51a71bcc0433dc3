package io.highwater.broker.peer;

import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;

/**
 * How far the socket of a channel is with what was written to it. If two are equal, the other end has read nothing in
 * between, or too little for the system to ask for more.
 *
 * @param message the identity of the one that is being sent
 * @param sentBytes of that message
 */
public record SendProgress(int message, long sentBytes, long unsentBytes) {
    /** On the event loop of the channel. */
    public static SendProgress of(Channel channel) {
        ChannelOutboundBuffer unsent = channel.unsafe().outboundBuffer();
        return unsent == null
                ? new SendProgress(0, 0, 0)
                : new SendProgress(
                        System.identityHashCode(unsent.current()),
                        unsent.currentProgress(),
                        unsent.totalPendingWriteBytes());
    }
}
