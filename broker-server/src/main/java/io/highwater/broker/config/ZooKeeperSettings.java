package io.highwater.broker.config;

import java.util.Map;

/** What a user reads whose settings are those of a Kafka with ZooKeeper. */
final class ZooKeeperSettings {
    static final String CONNECT = "zookeeper.connect";
    static final String IGNORED =
            CONNECT + " is ignored; ZooKeeper is unsupported, so a node without KRaft's settings runs alone";

    private ZooKeeperSettings() {}

    /** Names ZooKeeper first if that is why the given settings are refused. */
    static InvalidSettingException explain(InvalidSettingException refusal, Map<String, String> given) {
        if (!LoneBroker.appliesTo(given)) {
            return refusal;
        }
        return new InvalidSettingException(
                refusal.setting(),
                CONNECT + " is set and process.roles is not: ZooKeeper is unsupported, migrate to KRaft first ("
                        + refusal.getMessage() + ")");
    }
}
