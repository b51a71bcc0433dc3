package io.highwater.broker.config;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.jspecify.annotations.Nullable;

/**
 * Decides which listeners dynamic settings may change. A node registers its addresses, and prepares its calls to other
 * nodes, before it has read these settings. So both stay as the file has them.
 */
public final class ListenerChanges {
    private ListenerChanges() {}

    /** Whether an open listener must be opened anew. New key and truststores reach it without that. */
    public static boolean needsReopening(ListenerEndpoint listener, BrokerConfig before, BrokerConfig after) {
        return !after.listeners().contains(listener)
                || !changedSecurity(listener.name(), before, after).isEmpty();
    }

    /** Whether a setting, with or without a prefix, is part of the security of this listener. */
    public static boolean secures(String setting, ListenerEndpoint listener) {
        String prefix = new ListenerName(listener.name()).configPrefix();
        return setting.startsWith(prefix)
                ? isSecurity(setting.substring(prefix.length()), listener.protocol())
                : SettingTable.BROKER.find(setting) != null && isSecurity(setting, listener.protocol());
    }

    /** @throws InvalidSettingException for a change that only the file can make */
    static void refuse(BrokerConfig file, BrokerConfig then) {
        for (ListenerEndpoint listener : file.listeners()) {
            boolean isRegistered = file.isControllerListener(listener.name())
                    || file.advertisedBrokerListeners().stream()
                            .anyMatch(each -> each.name().equals(listener.name()));
            if (isRegistered && !then.listeners().contains(listener)) {
                throw refusal(Listeners.LISTENERS, "the advertised listener " + listener + " or its protocol");
            }
        }
        List<String> ofNodes = new ArrayList<>(file.controllerListenerNames());
        if (file.isBroker()) {
            ofNodes.add(file.interBrokerListenerName());
        }
        for (String listener : ofNodes) {
            List<String> changed = changedSecurity(listener, file, then);
            if (!changed.isEmpty()) {
                throw refusal(
                        changed.get(0), changed + " of listener " + listener + ", on which nodes call each other,");
            }
        }
    }

    private static InvalidSettingException refusal(String setting, String what) {
        return new InvalidSettingException(
                setting, what + " cannot change while the node runs; change the file and restart");
    }

    private static List<String> changedSecurity(String listener, BrokerConfig before, BrokerConfig after) {
        SecurityProtocol protocol = before.listenerProtocols().get(listener);
        if (protocol != after.listenerProtocols().get(listener)) {
            return List.of(Listeners.PROTOCOL_MAP);
        }
        Map<String, String> old = given(listener, before);
        Map<String, String> now = given(listener, after);
        Set<String> names = new TreeSet<>(old.keySet());
        names.addAll(now.keySet());
        names.removeIf(name -> Objects.equals(old.get(name), now.get(name))
                || !isSecurity(name, protocol)
                || (name.startsWith("sasl.kerberos.") && !mayUseKerberos(listener, before))
                || SslConfigs.RECONFIGURABLE_CONFIGS.contains(name)
                || (name.equals("sasl.mechanism.inter.broker.protocol")
                        && !listener.equals(before.interBrokerListenerName()))
                || Objects.equals(value(name, old), value(name, now)));
        // On SASL_SSL only the listener's own value counts, so it is a change even if it equals the general one.
        String clientAuth = new ListenerName(listener).configPrefix() + "ssl.client.auth";
        if (protocol == SecurityProtocol.SASL_SSL
                && !before.raw()
                        .getOrDefault(clientAuth, "none")
                        .equals(after.raw().getOrDefault(clientAuth, "none"))) {
            names.add("ssl.client.auth");
        }
        return List.copyOf(names);
    }

    /** The settings that hold for a listener, without its prefix. */
    private static Map<String, String> given(String listener, BrokerConfig config) {
        String prefix = new ListenerName(listener).configPrefix();
        Map<String, String> given = new HashMap<>();
        config.raw().forEach((name, text) -> {
            if (name.startsWith(prefix)) {
                given.put(name.substring(prefix.length()), text);
            } else if (SettingTable.BROKER.find(name) != null) {
                given.putIfAbsent(name, text);
            }
        });
        return given;
    }

    private static boolean mayUseKerberos(String listener, BrokerConfig config) {
        return String.valueOf(value("sasl.enabled.mechanisms", given(listener, config)))
                        .contains("GSSAPI")
                || (config.isControllerListener(listener)
                        && "GSSAPI".equals(config.getString("sasl.mechanism.controller.protocol")));
    }

    /** The name may begin with a SASL mechanism. */
    private static boolean isSecurity(String name, @Nullable SecurityProtocol protocol) {
        if (name.startsWith("ssl.")) {
            return (protocol == SecurityProtocol.SSL || protocol == SecurityProtocol.SASL_SSL)
                    && SettingTable.BROKER.find(name) != null;
        }
        if (name.contains("sasl.") || name.endsWith("connections.max.reauth.ms")) {
            return protocol == SecurityProtocol.SASL_PLAINTEXT || protocol == SecurityProtocol.SASL_SSL;
        }
        return name.equals("principal.builder.class");
    }

    private static @Nullable Object value(String name, Map<String, String> given) {
        Setting setting = SettingTable.BROKER.find(name);
        String text = given.get(name);
        if (setting == null) {
            return text;
        }
        return text == null ? setting.defaultValue() : setting.parse(text);
    }
}
