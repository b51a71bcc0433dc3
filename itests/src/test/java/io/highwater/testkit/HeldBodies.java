package io.highwater.testkit;

/** Lets tests of other packages read a held request. */
public final class HeldBodies {
    private HeldBodies() {}

    public static String oldest(HeldRequests held) {
        return held.bodies().get(0).toString();
    }
}
