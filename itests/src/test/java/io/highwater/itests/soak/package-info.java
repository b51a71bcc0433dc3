/**
 * Three brokers, mostly in their own processes, under load and faults, with a check of all records that were acknowledged and
 * read.
 */
@NullMarked
package io.highwater.itests.soak;

import org.jspecify.annotations.NullMarked;
