package io.highwater.replication;

/**
 * What a leader tells its followers about the records that have left its log. Kafka has no such mark.
 *
 * @param removedBelow the log may lack tombstones and transaction markers below this offset, and none from it on
 * @param cleanBelow the log has no record that a tombstone or an abort marker below this offset has made void
 * @param erasedBelow DeleteRecords has deleted the records below this offset, so no quarantine may keep them
 */
public record RemovalMark(long removedBelow, long cleanBelow, long erasedBelow) {}
