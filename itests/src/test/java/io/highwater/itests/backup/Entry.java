package io.highwater.itests.backup;

/**
 * One side of a transfer.
 *
 * @param amount negative for the account that gives
 */
record Entry(String transfer, int account, int amount) {
    /** Reads the beginning of a record's value. */
    static Entry of(String value) {
        String[] words = value.split(" ", -1);
        return new Entry(words[0], Integer.parseInt(words[1]), Integer.parseInt(words[2]));
    }

    String toValue() {
        return transfer + " " + account + " " + amount;
    }
}
