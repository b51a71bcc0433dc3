package io.highwater.console.schema;

import com.fasterxml.jackson.databind.JsonNode;
import io.highwater.broker.config.SimilarName;
import io.highwater.text.Phrases;
import java.io.IOException;
import java.util.stream.Stream;

/** Says which field of a value does not fit its schema, and why. It has no stack trace, because unions try their branches. */
final class Misfit extends IOException {
    private static final long serialVersionUID = 1L;

    private String path = "";

    /** @param predicate follows the name of the field */
    Misfit(String predicate) {
        super(predicate);
    }

    static Misfit needs(String what, JsonNode given) {
        return new Misfit("needs " + what + ", not "
                + (given.isContainerNode() ? given.isArray() ? "a list" : "an object" : Phrases.cut(given.toString())));
    }

    /** Of an object that has a field which its schema lacks. */
    static Misfit unknown(String name, Stream<String> known) {
        return new Misfit("is not in the schema"
                        + SimilarName.among(known, name)
                                .map(near -> "; did you mean " + near + "?")
                                .orElse(""))
                .in(name);
    }

    /** The same, seen from the object that has this field. */
    Misfit in(String field) {
        path = "." + Phrases.cut(field) + path;
        return this;
    }

    Misfit at(int index) {
        path = "[" + index + "]" + path;
        return this;
    }

    /** Of two branches that do not fit, the one that has got further is more likely meant. */
    boolean isDeeperThan(Misfit other) {
        return path.length() > other.path.length();
    }

    @Override
    public String getMessage() {
        return (path.isEmpty() ? "it" : "the field " + path.replaceFirst("^\\.", "")) + " " + super.getMessage();
    }

    @Override
    public synchronized Throwable fillInStackTrace() {
        return this;
    }
}
