package io.highwater.cli.image;

import static io.highwater.broker.config.Listeners.CLIENT_AUTH;

import io.highwater.broker.config.InvalidSettingException;
import io.highwater.broker.config.Listeners;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Makes the settings for TLS from the certificates and variables of Bitnami's image. */
final class BitnamiTls {
    private static final String TYPE = "KAFKA_TLS_TYPE";
    private static final String PASSWORD = "KAFKA_CERTIFICATE_PASSWORD";
    private static final String TRUST_STORE = "KAFKA_TLS_TRUSTSTORE_FILE";
    private static final String TRUST_LOCATION = "ssl.truststore.location";
    private static final String TRUSTED_CERTIFICATES = "ssl.truststore.certificates";
    private static final List<String> BY_STRICTNESS = List.of("none", "requested", "required");

    private final ImageVariables variables;
    private final DraftSettings settings;

    BitnamiTls(ImageVariables variables, DraftSettings settings) {
        this.variables = variables;
        this.settings = settings;
    }

    /** @param hasDefaults whether Bitnami's defaults hold. Otherwise only variables that make TLS stricter count */
    void apply(boolean hasDefaults) {
        List<String> listeners = settings.protocols().entrySet().stream()
                .filter(each -> DraftSettings.isTls(each.getValue()))
                .map(each -> each.getKey())
                .toList();
        if (listeners.isEmpty()) {
            variables.nameIgnored("KAFKA_TLS_.*|" + PASSWORD, "no listener uses TLS");
            return;
        }
        askForCertificates("KAFKA_TLS_CLIENT_AUTH", CLIENT_AUTH, hasDefaults);
        StringBuilder known = new StringBuilder("KAFKA_TLS_CLIENT_AUTH");
        for (String listener : listeners) {
            String variable = "KAFKA_TLS_" + listener.replaceAll("[^A-Z0-9]", "_") + "_CLIENT_AUTH";
            askForCertificates(variable, Listeners.prefixOf(listener) + CLIENT_AUTH, hasDefaults);
            known.append('|').append(variable);
        }
        variables.nameIgnored("(?!(" + known + ")$)KAFKA_TLS_.*CLIENT_AUTH", "no listener of this name uses TLS");
        if (hasDefaults && (!hasOwnKeyStore() || certificate("kafka.keystore." + extension()) != null)) {
            useMountedStores();
            return;
        }
        // Without a trust store, every certificate of a public authority would be accepted.
        if (variables.has(TRUST_STORE) && !settings.has(TRUST_LOCATION) && !settings.has(TRUSTED_CERTIFICATES)) {
            describeStore("truststore");
            settings.set(TRUST_LOCATION, variables.get(TRUST_STORE));
        } else {
            variables.nameIgnored(PASSWORD + "|" + TYPE + "|" + TRUST_STORE, "the settings name stores of their own");
        }
    }

    /** If the variable and the setting differ, the stricter one counts. */
    private void askForCertificates(String variable, String setting, boolean hasDefaults) {
        if (!variables.has(variable)) {
            return;
        }
        String wish = variables.get(variable);
        if (hasDefaults && !settings.has(setting)) {
            settings.set(setting, wish);
        } else if (strictness(wish) < 0) {
            throw new InvalidSettingException(variable, variable + " is one of " + BY_STRICTNESS + ", not " + wish);
        } else if (strictness(wish) >= strictness(settings.get(setting, CLIENT_AUTH))) {
            settings.set(setting, wish);
        } else {
            variables.nameIgnored(Pattern.quote(variable), "ssl.client.auth is stricter");
        }
    }

    private static int strictness(String clientAuth) {
        return BY_STRICTNESS.indexOf(clientAuth.strip().toLowerCase(Locale.ROOT));
    }

    private boolean hasOwnKeyStore() {
        return settings.all().keySet().stream()
                .anyMatch(name -> name.contains("ssl.keystore.location") || name.contains("ssl.keystore.key"));
    }

    private void useMountedStores() {
        settings.setDefault(CLIENT_AUTH, "required");
        if (variables.has(PASSWORD)) {
            settings.setDefault("ssl.key.password", variables.get(PASSWORD));
        }
        describeStore("keystore");
        describeStore("truststore");
        if (type().equals("JKS")) {
            takeFile("ssl.keystore.location", "kafka.keystore.jks");
        } else if (!settings.has("ssl.keystore.location")) {
            takeFile("ssl.keystore.certificate.chain", "kafka.keystore.pem");
            takeFile("ssl.keystore.key", "kafka.keystore.key");
        }
        if (variables.has(TRUST_STORE)) {
            settings.setDefault(TRUST_LOCATION, variables.get(TRUST_STORE));
            if (!settings.get(TRUST_LOCATION).equals(variables.get(TRUST_STORE).strip())) {
                variables.nameIgnored(TRUST_STORE, TRUST_LOCATION + " names another store");
            }
        } else if (!settings.has(TRUSTED_CERTIFICATES)) {
            takeFile(TRUST_LOCATION, "kafka.truststore." + extension());
        }
    }

    private void describeStore(String store) {
        settings.setDefault("ssl." + store + ".type", type());
        if (type().equals("JKS") && variables.has(PASSWORD)) {
            settings.setDefault("ssl." + store + ".password", variables.get(PASSWORD));
        }
    }

    /** A location gets the path of the file, and another setting its content. */
    private void takeFile(String setting, String name) {
        if (settings.has(setting)) {
            return;
        }
        Path file = certificate(name);
        if (file == null) {
            throw new InvalidSettingException(
                    setting,
                    "a listener uses TLS, but " + name + " is not in "
                            + variables.files().mountedConfig().resolve("certs"));
        }
        if (!Files.isReadable(file)) {
            throw new InvalidSettingException(setting, "the user of this container cannot read " + file);
        }
        settings.set(setting, setting.endsWith(".location") ? file.toString() : ImageFiles.content(setting, file));
    }

    private @Nullable Path certificate(String name) {
        return variables.files().configFile("certs/" + name).orElse(null);
    }

    private String type() {
        String type = variables.has(TYPE) ? Listeners.upper(variables.get(TYPE)) : "JKS";
        if (!type.equals("JKS") && !type.equals("PEM")) {
            throw new InvalidSettingException(TYPE, TYPE + " is JKS or PEM, not '" + variables.get(TYPE) + "'");
        }
        return type;
    }

    private String extension() {
        return type().toLowerCase(Locale.ROOT);
    }
}
