package io.highwater.testkit;

/** The system properties by which a user turns a part of the kit off. */
final class Switches {
    private Switches() {}

    static boolean isOn(String property) {
        return isOn(property, System.getProperty(property, "true"));
    }

    static boolean isOn(String property, String value) {
        if (!value.equalsIgnoreCase("true") && !value.equalsIgnoreCase("false")) {
            throw new IllegalArgumentException(property + " must be true or false, not '" + value + "'");
        }
        return Boolean.parseBoolean(value);
    }
}
