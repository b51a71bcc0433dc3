package io.highwater.cli.image;

import io.highwater.broker.config.InvalidSettingException;
import io.highwater.broker.config.Listeners;
import io.highwater.broker.config.Quorum;
import io.highwater.broker.config.SettingsFile;
import io.highwater.controlplane.Hosts;
import io.highwater.controlplane.access.PublicPassword;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The defaults of the image bitnami/kafka, and its variables that are no settings. With a settings file it has no defaults. */
final class BitnamiConventions {
    static final String INITIAL_CONTROLLERS = "KAFKA_INITIAL_CONTROLLERS";

    private static final String LOGIN_FILE = "kafka_jaas.conf";
    private static final String ALLOWS_PLAINTEXT = "ALLOW_PLAINTEXT_LISTENER";

    /** Bitnami's older images wrote this file, and compose files still name it. */
    private static final String GENERATED_LOGIN_FILE = "/opt/bitnami/kafka/config/" + LOGIN_FILE;

    private final ImageVariables variables;
    private final ImageFiles files;
    private final DraftSettings settings;
    private @Nullable String loginFile;
    private List<FirstUser> firstUsers = List.of();

    /** The users to whom the user's own JAAS entries give the public password. */
    private final Set<String> withOwnPublicPassword = new HashSet<>();

    /**
     * Completes the settings.
     *
     * @param loginFile the JAAS file that the JVM's options name
     */
    BitnamiConventions(
            ImageVariables variables, DraftSettings settings, @Nullable Path settingsFile, @Nullable String loginFile) {
        this.variables = variables;
        this.files = variables.files();
        this.settings = settings;
        this.loginFile = loginFile;
        refuseWhatWouldStayOpen(settingsFile != null);
        if (variables.isBitnami()) {
            useMountedFiles();
        }
        variables.nameIgnored(
                "KAFKA_CLIENT_(LISTENER|LISTENER_NAME|SASL_MECHANISM)", "no settings files for clients are written");
        warnOfPublicPasswordInOwnEntries();
        refuseStoredPublicPassword();
        boolean hasDefaults = variables.isBitnami() && settingsFile == null;
        if (hasDefaults) {
            defaultReplicas();
            defaultQuorum();
        }
        boolean namesUsers = !variables.named(BitnamiUsers.VARIABLES).isEmpty();
        if (settingsFile == null) {
            forgetGeneratedLoginFile();
        }
        boolean makesLogins = hasDefaults || (settingsFile == null && namesUsers && !hasOwnLogins());
        new BitnamiTls(variables, settings).apply(makesLogins);
        if (makesLogins) {
            firstUsers = BitnamiUsers.apply(variables, settings, this.loginFile != null);
        } else {
            variables.nameIgnored(
                    BitnamiUsers.VARIABLES,
                    settingsFile == null ? "the JAAS entries are your own" : "the settings are in " + settingsFile);
        }
    }

    /** The JAAS file that the JVM is to use. */
    @Nullable
    String loginFile() {
        return loginFile;
    }

    List<FirstUser> firstUsers() {
        return firstUsers;
    }

    private void refuseWhatWouldStayOpen(boolean hasSettingsFile) {
        if (variables.has(ALLOWS_PLAINTEXT)
                && !variables.get(ALLOWS_PLAINTEXT).matches("(?i)1|yes|true")
                && settings.protocols().values().stream()
                        .noneMatch(each -> DraftSettings.isSasl(each) || DraftSettings.isTls(each))) {
            throw new InvalidSettingException(
                    ALLOWS_PLAINTEXT,
                    ALLOWS_PLAINTEXT + " is not yes, but no listener uses TLS or SASL: secure one, or set it to yes");
        }
        // Older images also read these places.
        Path older = files.at(ImageFiles.HOME + "/conf");
        boolean needsLogins = settings.protocols().entrySet().stream()
                .anyMatch(each -> DraftSettings.isSasl(each.getValue()) && !settings.hasLoginEntry(each.getKey()));
        if (needsLogins
                && loginFile == null
                && files.configFile(LOGIN_FILE).isEmpty()
                && Files.exists(older.resolve(LOGIN_FILE))) {
            throw misplaced(older.resolve(LOGIN_FILE));
        }
        for (Path folder : hasSettingsFile
                ? List.<Path>of()
                : List.of(older, files.mountedConfig().resolve("kraft"))) {
            Path file = folder.resolve(ImageFiles.SERVER_PROPERTIES);
            if (Files.exists(file) && isSecured(file)) {
                throw misplaced(file);
            }
        }
    }

    private static boolean isSecured(Path file) {
        try {
            return new DraftSettings(SettingsFile.read(file, Map.of())).isSecured();
        } catch (IOException e) {
            throw new InvalidSettingException(
                    file.toString(), "cannot see whether " + file + " has settings for security: " + e.getMessage());
        }
    }

    private InvalidSettingException misplaced(Path file) {
        return new InvalidSettingException(
                file.toString(),
                file + " has settings for security, but is not read there: mount it in " + files.mountedConfig());
    }

    private void useMountedFiles() {
        try {
            files.linkMountedConfig();
        } catch (IOException e) {
            variables.note("not all of " + files.mountedConfig() + " is linked into " + files.ownConfig() + ": " + e);
        }
        if (loginFile == null) {
            loginFile = files.configFile(LOGIN_FILE).map(Path::toString).orElse(null);
        }
        String[] scripts = files.at("/docker-entrypoint-initdb.d").toFile().list((in, name) -> !name.startsWith("."));
        if (scripts != null && scripts.length > 0) {
            variables.note("/docker-entrypoint-initdb.d is ignored: run its scripts in the container's command,"
                    + " before /etc/kafka/docker/run");
        }
    }

    private void forgetGeneratedLoginFile() {
        if (GENERATED_LOGIN_FILE.equals(loginFile)
                && files.configFile(LOGIN_FILE).isEmpty()
                && !variables.named("KAFKA_(BROKER|CLIENT)_PASSWORDS?").isEmpty()) {
            variables.note(GENERATED_LOGIN_FILE + " does not exist: the users are those of the variables");
            loginFile = null;
        }
    }

    private boolean hasOwnLogins() {
        return loginFile != null
                || settings.all().keySet().stream().anyMatch(name -> name.endsWith("." + BitnamiUsers.JAAS));
    }

    /** Users copy these from the files that Bitnami's image has written. */
    private void warnOfPublicPasswordInOwnEntries() {
        settings.all().forEach((name, value) -> {
            if (name.endsWith(BitnamiUsers.JAAS)) {
                warnOfPublicPassword(name, value);
            }
        });
        Optional.ofNullable(loginFile)
                .map(Path::of)
                .filter(file -> Files.isRegularFile(file) && Files.isReadable(file))
                .ifPresent(file -> warnOfPublicPassword(file.toString(), ImageFiles.content("JAAS", file)));
    }

    private void warnOfPublicPassword(String place, String entries) {
        String isPublic = "\\s*=\\s*[\"']?" + PublicPassword.TEXT + "[\"'\\s;]";
        if (Pattern.compile("(password|user_[^\\s=]+)" + isPublic)
                .matcher(entries)
                .find()) {
            String name = "([^\\s=\"';]+)";
            String username = "username\\s*=\\s*[\"']?" + name;
            for (String form : List.of(
                    "user_" + name + isPublic,
                    username + "[^;]*password" + isPublic,
                    "password" + isPublic + "[^;]*" + username)) {
                Pattern.compile(form)
                        .matcher(entries)
                        .results()
                        .forEach(each -> withOwnPublicPassword.add(each.group(1)));
            }
            variables.note("warning: a user in " + place + " has the default password, which is public");
        }
    }

    /** Earlier releases have stored it for SCRAM users without a password. It counts only for a name that has it in the settings. */
    private void refuseStoredPublicPassword() {
        if (settings.protocols().values().stream().anyMatch(DraftSettings::isSasl)) {
            List<String> refused = new ArrayList<>(BitnamiUsers.possibleNames(variables));
            refused.removeAll(withOwnPublicPassword);
            refused.removeAll(BitnamiUsers.withPublicPassword(variables, settings));
            settings.setDefault(PublicPassword.REFUSED_FOR, String.join(",", refused));
        }
    }

    /** With three controllers or more, internal topics keep their three replicas. */
    private void defaultReplicas() {
        if (Listeners.entries(settings.get(Quorum.VOTERS, Quorum.BOOTSTRAP_SERVERS))
                        .size()
                >= 3) {
            return;
        }
        // A node without roles has this default anyway, and only the user's own value shows that it is meant to be
        // alone.
        if (settings.has(DraftSettings.ROLES)) {
            settings.setDefault("offsets.topic.replication.factor", "1");
        }
        for (String name : List.of("replication.factor", "min.isr")) {
            settings.setDefault("transaction.state.log." + name, "1");
            settings.setDefault("share.coordinator.state.topic." + name, "1");
        }
    }

    /** Without voters and bootstrap servers, the initial controllers are the quorum, or else a controller is alone. */
    private void defaultQuorum() {
        if (settings.has(Quorum.VOTERS) || settings.has(Quorum.BOOTSTRAP_SERVERS)) {
            return;
        }
        if (variables.has(INITIAL_CONTROLLERS)) {
            settings.set(
                    Quorum.BOOTSTRAP_SERVERS,
                    variables.get(INITIAL_CONTROLLERS).replaceAll("\\d+@([^,]*):[^,:]*", "$1"));
            return;
        }
        String name = settings.get(Listeners.CONTROLLER_NAMES).split(",", 2)[0];
        Matcher own = Pattern.compile("(?:^|[,\\s])" + Pattern.quote(name) + "://([^,]*):(\\d+)")
                .matcher(settings.get(Listeners.LISTENERS));
        if (settings.get(DraftSettings.ROLES).contains("controller") && own.find()) {
            if (!settings.has("node.id")) {
                throw new InvalidSettingException("node.id", "KAFKA_CFG_NODE_ID is missing");
            }
            boolean isAny = own.group(1).isEmpty() || Hosts.isWildcard(Hosts.plain(own.group(1)));
            settings.set(
                    Quorum.VOTERS,
                    settings.get("node.id") + "@" + (isAny ? "localhost" : own.group(1)) + ":" + own.group(2));
        }
    }
}
