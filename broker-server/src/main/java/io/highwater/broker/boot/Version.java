package io.highwater.broker.boot;

import java.util.Objects;

/** The version of Highwater. */
public final class Version {
    private Version() {}

    /** The version in the manifest of the jar, or "development" without a jar. */
    public static String own() {
        return Objects.requireNonNullElse(Version.class.getPackage().getImplementationVersion(), "development");
    }
}
