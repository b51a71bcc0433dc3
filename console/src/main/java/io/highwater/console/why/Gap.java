package io.highwater.console.why;

import java.util.List;

/**
 * Why an answer lacks facts of one broker.
 *
 * @param predicate of a sentence about the broker
 */
record Gap(int broker, Kind kind, String predicate) {
    enum Kind {
        /** It was asked, and no answer came. The predicate has its address. */
        UNANSWERED,

        /** The predicate is the same for any broker. */
        OTHER
    }

    String sentence() {
        return "This answer may be incomplete. Broker " + broker + " " + predicate + ".";
    }

    /** The first one, and the brokers of the others. */
    static String sentence(List<Gap> alike) {
        Gap first = alike.get(0);
        if (alike.size() == 1) {
            return first.sentence();
        }
        String others =
                Sentences.brokers(alike.stream().skip(1).map(Gap::broker).toList());
        return first.sentence()
                + switch (first.kind) {
                    case UNANSWERED -> " No answer came from " + others + " either.";

                    case OTHER -> " The same holds for " + others + ".";
                };
    }
}
