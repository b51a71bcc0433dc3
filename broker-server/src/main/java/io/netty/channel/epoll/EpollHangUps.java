package io.netty.channel.epoll;

import io.netty.channel.Channel;
import java.io.IOException;
import java.io.UncheckedIOException;

/** In Netty's package, because the events that a channel waits for can be changed only from there. */
public final class EpollHangUps {
    private EpollHangUps() {}

    /** Whether Linux reports an event again and again until it is handled, as usual. Call this on the event loop. */
    public static void repeatEvents(Channel channel, boolean repeat) throws IOException {
        EpollSocketChannel socket = (EpollSocketChannel) channel;
        if (repeat) {
            socket.clearFlag(Native.EPOLLET);
        } else {
            socket.setFlag(Native.EPOLLET);
        }
    }

    /** Whether the socket has an error, such as a reset. Linux reports it only once. */
    public static boolean takeError(Channel channel) throws IOException {
        return ((EpollSocketChannel) channel).socket.getSoError() != 0;
    }

    /** Sends the end of the stream without the channel's event loop. Any thread. */
    public static void endOutput(Channel channel) throws IOException {
        ((EpollSocketChannel) channel).socket.shutdown(false, true);
    }

    /**
     * Lets the channel notice the end of its input only by reading it, as with NIO. Otherwise, when the client closes,
     * Netty reads all that is left although reading has stopped, and closes the channel: requests with {@code acks=0}
     * would be lost. Call this on the event loop.
     */
    public static void ignore(Channel channel) {
        try {
            EpollSocketChannel socket = (EpollSocketChannel) channel;
            // Linux reports errors anyway. But a channel that once waits for no event is never woken by Netty again.
            socket.setFlag(Native.EPOLLERR);
            socket.clearFlag(Native.EPOLLRDHUP);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
