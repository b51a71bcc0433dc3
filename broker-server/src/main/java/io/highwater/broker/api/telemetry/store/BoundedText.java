package io.highwater.broker.api.telemetry.store;

/**
 * A client's text that ends a match after {@value #MAX_READS} reads. Subscriptions have Java's patterns, as in Kafka, and
 * these can backtrack for years on a text that is made for it. For one match.
 */
final class BoundedText implements CharSequence {
    private static final int MAX_READS = 200_000;

    private final String text;
    private int reads;

    static final class TooManyReadsException extends RuntimeException {
        private static final long serialVersionUID = 1;

        TooManyReadsException() {
            super(null, null, false, false);
        }
    }

    BoundedText(String text) {
        this.text = text;
    }

    @Override
    public char charAt(int index) {
        if (++reads > MAX_READS) {
            throw new TooManyReadsException();
        }
        return text.charAt(index);
    }

    @Override
    public int length() {
        return text.length();
    }

    @Override
    public CharSequence subSequence(int start, int end) {
        return text.subSequence(start, end);
    }

    @Override
    public String toString() {
        return text;
    }
}
