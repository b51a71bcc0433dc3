package io.highwater.broker.replicas.recovery;

import io.highwater.broker.inspection.journal.Journal;
import io.highwater.broker.inspection.journal.JournalEntry;
import io.highwater.broker.partition.Partition;
import io.highwater.storage.damage.Damage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Adds findings to the journal and the log. */
public final class DamageEventLog implements DamageListener {
    private static final Logger LOG = LoggerFactory.getLogger(DamageEventLog.class);

    private final Journal journal;

    /** For the journal of this broker. */
    public DamageEventLog(Journal journal) {
        this.journal = journal;
    }

    @Override
    public void onDamageFound(Partition partition, Damage damage) {
        String text = "Found " + damage;
        journal.add(
                JournalEntry.Kind.DAMAGE_FOUND,
                partition.topicPartition(),
                partition.role().leaderEpoch(),
                text);
        LOG.error(
                "[{}] {} in {}",
                partition.topicPartition(),
                text,
                partition.log().directory());
    }
}
