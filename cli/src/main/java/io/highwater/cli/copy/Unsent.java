package io.highwater.cli.copy;

/** Why the original of a dead letter is not sent. */
enum Unsent {
    TOPIC_DELETED("gone, because the topic was deleted"),
    REPLACED("gone, because the topic was created again or has lost records"),
    EXPIRED("gone, because retention has deleted them"),
    COMPACTED("gone, because compaction has removed them or their transaction was aborted"),
    UNDECIDED("behind an open transaction; run the command again when it has ended"),
    OUTDATED("held back, because they would replace a newer value in a compacted topic; --force sends them"),
    NEWER_THAN_LETTER("held back, because they are newer than their letters, so the topic may have been created again;"
            + " --force sends them"),
    REFUSED("held back, because the topic now refuses their timestamp, their size, or a record without a key");

    final String reason;

    Unsent(String reason) {
        this.reason = reason;
    }
}
