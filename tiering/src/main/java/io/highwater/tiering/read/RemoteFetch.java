package io.highwater.tiering.read;

/**
 * A request to read from the remote part of a log.
 *
 * @param upperBound only batches below this offset; with {@code withAborted} at most the last stable offset
 * @param maxBytes the first batch may exceed it
 * @param withAborted for {@code read_committed}
 * @param isOptional whether the reader waits for another partition too, so that this download can be put off
 */
public record RemoteFetch(long offset, long upperBound, int maxBytes, boolean withAborted, boolean isOptional) {}
