package io.highwater.broker.config;

import java.util.Map;

/** What a user reads whose settings are those of a Kafka with ZooKeeper. */
public final class ZooKeeperSettings {
    public static final String CONNECT = "zookeeper.connect";
    static final String IGNORED =
            CONNECT + " is ignored; ZooKeeper is unsupported, so a node without KRaft's settings runs alone";

    private ZooKeeperSettings() {}

    /** Whether these settings are those of a broker with ZooKeeper. */
    public static boolean areAmong(Map<String, String> given) {
        return given.containsKey(CONNECT) && !given.containsKey("process.roles");
    }

    /** Names ZooKeeper first if that is why the given settings are refused. */
    static InvalidSettingException explain(InvalidSettingException refusal, Map<String, String> given) {
        if (!areAmong(given)) {
            return refusal;
        }
        return new InvalidSettingException(
                refusal.setting(),
                CONNECT + " is set and process.roles is not: ZooKeeper is unsupported, migrate to KRaft first ("
                        + refusal.getMessage() + ")");
    }
}
