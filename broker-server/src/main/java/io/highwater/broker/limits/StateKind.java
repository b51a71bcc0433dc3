package io.highwater.broker.limits;

import java.util.Locale;

/** What clients create, and a broker keeps on its heap. */
public enum StateKind {
    PARTITIONS("delete topics"),
    GROUPS("delete groups"),
    PRODUCERS("lower producer.id.expiration.ms"),
    TRANSACTIONAL_IDS("lower transactional.id.expiration.ms");

    private final String remedy;

    StateKind(String remedy) {
        this.remedy = remedy;
    }

    String remedy() {
        return remedy;
    }

    String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Such as "groups". */
    public String inWords() {
        return label().replace('_', ' ');
    }
}
