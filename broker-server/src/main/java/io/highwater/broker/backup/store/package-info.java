/**
 * The format of backups, and what needs only their store: to list, verify and expire them. Waits for the store.
 *
 * <p>{@code BackupHistories} finds the backups that a cluster continues.
 *
 * <p>{@code backups/ID} is the {@code Manifest}. The other objects are named {@code data-TAG/ID.ATTEMPT} and:
 *
 * <ul>
 *   <li>{@code .metadata}: Kafka's metadata records, each after its length in four bytes; a length of 0 ends them.
 *   <li>{@code .catalog}: the {@code BackupCatalog}.
 *   <li>{@code .BROKER.index}: a {@code LogIndex}. {@code .BROKER.N.index} has what a failed attempt leaves to the next.
 *   <li>{@code .BROKER.N.log}: batches of one or several logs, in the format of a segment.
 * </ul>
 *
 * <p>Manifests, catalogs and indexes are JSON. They and the metadata are compressed with gzip.
 */
@NullMarked
package io.highwater.broker.backup.store;

import org.jspecify.annotations.NullMarked;
