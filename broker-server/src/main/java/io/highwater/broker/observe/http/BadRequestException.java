package io.highwater.broker.observe.http;

/** A request that cannot be answered, with the sentence that says why. */
public final class BadRequestException extends Exception {
    private static final long serialVersionUID = 1L;

    private final int status;
    private final String sentence;

    /** @param sentence what is wrong with the request */
    public BadRequestException(int status, String sentence) {
        super(sentence, null, false, false);
        this.status = status;
        this.sentence = sentence;
    }

    /** The status of the response. */
    public int status() {
        return status;
    }

    /** What is wrong. */
    public String sentence() {
        return sentence;
    }
}
