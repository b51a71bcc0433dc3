package io.highwater.cli.image;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.config.Defaults;
import io.highwater.broker.config.InvalidSettingException;
import io.highwater.broker.config.Kafka3Settings;
import io.highwater.broker.config.Listeners;
import io.highwater.broker.config.Quorum;
import io.highwater.broker.config.ZooKeeperSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.apache.kafka.common.security.authenticator.SaslClientCallbackHandler;

/** Turns the settings of a broker with ZooKeeper into those of a node that is its own controller, for the image. */
public final class LoneBroker {
    private static final String CONTROLLER = "CONTROLLER";
    private static final String AUTHORIZER = DraftSettings.AUTHORIZER;
    private static final String CLIENT_HANDLER = "sasl.client.callback.handler.class";
    private static final int CONTROLLER_PORT = 9093;

    private final Map<String, String> settings;
    private final List<String> notes = new ArrayList<>();

    /**
     * As {@link BrokerConfig#ofGiven}, but the settings of a broker with ZooKeeper give a node that runs alone.
     *
     * @param notes gets what the user should know of that
     */
    public static BrokerConfig configOf(Map<String, String> given, boolean isFromFile, Consumer<String> notes) {
        if (!ZooKeeperSettings.areAmong(given)) {
            return BrokerConfig.ofGiven(given, isFromFile);
        }
        LoneBroker lone = new LoneBroker(given, isFromFile);
        lone.notes.forEach(notes);
        return BrokerConfig.of(Defaults.singleNode(lone.settings));
    }

    /**
     * @param isFromFile whether a file has the settings, and not only the command line
     * @throws InvalidSettingException if they suggest that other brokers share the ZooKeeper
     */
    private LoneBroker(Map<String, String> given, boolean isFromFile) {
        settings = new HashMap<>(given);
        notes.add("this broker runs alone in KRaft mode: it uses no ZooKeeper, and no other broker joins it");
        Optional<String> several = SeveralBrokers.advice(given);
        if (several.isPresent() && (isFromFile || !mayHaveRunAlone(given))) {
            throw new InvalidSettingException(ZooKeeperSettings.CONNECT, several.get());
        }
        several.ifPresent(advice -> notes.add("warning: each broker is a cluster of its own, although " + advice));
        takeValuesOfKafka3();
        addController();
    }

    /** Settings that have started a release must go on to start: those that need no change, or have their own ZooKeeper. */
    private static boolean mayHaveRunAlone(Map<String, String> given) {
        if (given.getOrDefault(ZooKeeperSettings.CONNECT, "").matches("(localhost|127\\.0\\.0\\.1):.*")) {
            return true;
        }
        try {
            var unused = BrokerConfig.of(Defaults.singleNode(given));
            return !given.getOrDefault(AUTHORIZER, "").startsWith("kafka.security.");
        } catch (InvalidSettingException e) {
            return false;
        }
    }

    private void takeValuesOfKafka3() {
        Kafka3Settings.replaceValues(settings, notes::add);
        Kafka3Settings.rename(settings, notes::add);
        copy("broker.id", "node.id");
        // The default of a single node would win over log.dir, and still has to where it has data.
        if (!Files.exists(Path.of(Defaults.DATA_DIRECTORY, "meta.properties"))) {
            copy("log.dir", "log.dirs");
        }
    }

    private void copy(String from, String to) {
        settings.computeIfAbsent(to, absent -> settings.get(from));
    }

    private void addController() {
        String listeners = settings.getOrDefault(Listeners.LISTENERS, "PLAINTEXT://:9092");
        if (settings.containsKey(Listeners.CONTROLLER_NAMES)
                || settings.containsKey(Quorum.VOTERS)
                || settings.containsKey(Quorum.BOOTSTRAP_SERVERS)
                || listeners.matches("(?s)(.*,)?\\s*" + CONTROLLER + ":.*")) {
            return; // the user has described one
        }
        int port = CONTROLLER_PORT;
        while (Pattern.compile(":" + port + "\\b").matcher(listeners).find()) {
            port++;
        }
        boolean isSecured = new DraftSettings(settings).isSecured();
        settings.put(Listeners.LISTENERS, listeners + "," + CONTROLLER + "://127.0.0.1:" + port);
        List<String> protocols = new ArrayList<>(List.of(settings.getOrDefault(
                        Listeners.PROTOCOL_MAP,
                        "PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL")
                .split(",", -1)));
        protocols.removeIf(entry -> entry.isBlank() || entry.strip().startsWith(CONTROLLER + ":"));
        protocols.add(CONTROLLER + (isSecured ? ":SASL_PLAINTEXT" : ":PLAINTEXT"));
        settings.put(Listeners.PROTOCOL_MAP, String.join(",", protocols));
        if (isSecured) {
            addOwnUser();
        }
    }

    /** The broker needs all rights at its controller. Without a login, it would share them with all who reach that port. */
    private void addOwnUser() {
        String user = "node-" + UUID.randomUUID();
        String prefix = Listeners.prefixOf(CONTROLLER);
        settings.put("sasl.mechanism.controller.protocol", "PLAIN");
        settings.put(prefix + "sasl.enabled.mechanisms", "PLAIN");
        settings.put(
                prefix + "plain.sasl.jaas.config",
                "org.apache.kafka.common.security.plain.PlainLoginModule required"
                        + " username=\"%1$s\" password=\"%2$s\" user_%1$s=\"%2$s\";"
                                .formatted(user, UUID.randomUUID()));
        if (settings.containsKey(CLIENT_HANDLER)) { // it is meant for the mechanism between brokers
            settings.put(prefix + CLIENT_HANDLER, SaslClientCallbackHandler.class.getName());
        }
        if (!settings.getOrDefault(AUTHORIZER, "").isBlank()) {
            settings.merge("super.users", "User:" + user, (given, own) -> given + ";" + own);
            notes.add("super.users also has a random user, as which this broker logs in to its own controller");
        }
    }
}
