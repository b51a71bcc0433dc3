package io.highwater.broker.interleaving.schedule;

/** A thread stops before its nth visit of a place, counted from the start of its turn. */
public record Stop(String place, int visit) {
    public static Stop parse(String text) {
        int at = text.lastIndexOf('@');
        return new Stop(text.substring(0, at), Integer.parseInt(text.substring(at + 1)));
    }

    @Override
    public String toString() {
        return place + "@" + visit;
    }
}
