package io.highwater.broker.config;

/** Knows which settings of a broker can change while it runs. */
public final class DynamicSettings {
    private DynamicSettings() {}

    /** Whether the setting exists, but can only be changed with a restart. */
    public static boolean isFixed(String name) {
        Setting setting = SettingTable.BROKER.find(name);
        return setting != null && setting.change() == Setting.Change.FIXED;
    }

    /** Whether the setting can only be changed for single brokers, not for all. */
    public static boolean isPerBroker(String name) {
        String base = KnownNames.baseName(name);
        Setting setting = SettingTable.BROKER.find(base);
        boolean ofListener = !base.equals(name);
        return setting != null
                && (setting.change() == Setting.Change.BROKER || (ofListener && !isSharedByListeners(base)));
    }

    /** Whether only the node that has the config provider can check this value. */
    public static boolean hasVariable(String value) {
        return Variables.areIn(value);
    }

    /**
     * Checks a value of a dynamic setting. Unknown names are allowed.
     *
     * @throws InvalidSettingException if the value is invalid, or the setting cannot change
     */
    static void check(String name, String value) {
        if (isFixed(name)) {
            throw new InvalidSettingException(name, name + " cannot change while a broker runs");
        }
        Setting setting = SettingTable.BROKER.find(KnownNames.baseName(name));
        if (setting != null) {
            setting.parse(value);
        }
    }

    private static boolean isSharedByListeners(String base) {
        return base.equals("max.connections")
                || base.equals("max.connection.creation.rate")
                || base.equals("num.network.threads");
    }
}
