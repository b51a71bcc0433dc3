package io.highwater.coordination.history;

/** The kinds of group. */
public enum GroupProtocol {
    CLASSIC,
    CONSUMER,
    STREAMS,
    SHARE
}
