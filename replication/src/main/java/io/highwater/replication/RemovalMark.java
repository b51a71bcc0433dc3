package io.highwater.replication;

/**
 * What a leader tells its followers about the compaction of its log. Kafka has no such mark.
 *
 * @param removedBelow the log may lack tombstones and transaction markers below this offset, and none from it on
 * @param cleanBelow the log has no record that a tombstone or an abort marker below this offset has made void
 */
public record RemovalMark(long removedBelow, long cleanBelow) {}
