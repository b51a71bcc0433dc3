/** Backups under load and kills, and their restore. */
package io.highwater.itests.backup;
