package io.highwater.broker.net;

/**
 * Settings of all connections.
 *
 * @param maxRequestBytes {@code socket.request.max.bytes}, the maximum size of a frame, without its length field
 * @param sendBufferBytes {@code socket.send.buffer.bytes}; -1: chosen by the operating system
 * @param receiveBufferBytes {@code socket.receive.buffer.bytes}; -1: chosen by the operating system
 * @param backlog {@code socket.listen.backlog.size}, the maximum number of connections that wait to be accepted
 * @param maxIdleMs {@code connections.max.idle.ms}: an inactive connection is closed after this time; negative: never
 * @param stallMs a connection without progress for so long is closed if others need its memory
 * @param maxLoginMs a client that has not logged in after this time is disconnected
 * @param pipelinesWrites {@code highwater.produce.pipelining.enable}: whether a write may begin before the last is answered
 */
public record SocketSettings(
        int maxRequestBytes,
        int sendBufferBytes,
        int receiveBufferBytes,
        int backlog,
        long maxIdleMs,
        long stallMs,
        long maxLoginMs,
        boolean pipelinesWrites) {
    static final long STALL_MS = 5_000;
    private static final long MAX_LOGIN_MS = 30_000;

    /** Settings with five seconds for a stall, and half a minute for a login. */
    public SocketSettings(
            int maxRequestBytes, int sendBufferBytes, int receiveBufferBytes, int backlog, long maxIdleMs) {
        this(maxRequestBytes, sendBufferBytes, receiveBufferBytes, backlog, maxIdleMs, STALL_MS, MAX_LOGIN_MS, true);
    }

    /** These settings with or without pipelined writes. */
    public SocketSettings withPipelining(boolean enable) {
        return new SocketSettings(
                maxRequestBytes, sendBufferBytes, receiveBufferBytes, backlog, maxIdleMs, stallMs, maxLoginMs, enable);
    }
}
