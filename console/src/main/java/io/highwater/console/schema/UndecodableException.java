package io.highwater.console.schema;

import io.highwater.text.Phrases;
import java.io.IOException;
import java.net.UnknownHostException;

/** Says in a clause why a part cannot be decoded. It has no stack trace, because it may come for each record. */
class UndecodableException extends IOException {
    private static final long serialVersionUID = 1L;

    UndecodableException(String reason) {
        super(reason);
    }

    /** Of a library's failure. */
    static String causeOf(Throwable failure) {
        return Phrases.cut(
                failure instanceof UnknownHostException || failure.getMessage() == null
                        ? failure.toString()
                        : failure.getMessage());
    }

    @Override
    public synchronized Throwable fillInStackTrace() {
        return this;
    }

    /** The registry has not said whether it has the schema. */
    static final class NoAnswer extends UndecodableException {
        private static final long serialVersionUID = 1L;

        NoAnswer(String reason) {
            super(reason);
        }
    }

    /** The registry has said that it does not have it. */
    static final class Absent extends UndecodableException {
        private static final long serialVersionUID = 1L;

        Absent(String what) {
            super("the schema registry has no " + what);
        }
    }
}
