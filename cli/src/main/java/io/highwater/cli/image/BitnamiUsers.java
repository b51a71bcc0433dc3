package io.highwater.cli.image;

import io.highwater.broker.config.InvalidSettingException;
import io.highwater.broker.config.Listeners;
import io.highwater.broker.config.Quorum;
import io.highwater.controlplane.Hosts;
import io.highwater.controlplane.access.PublicPassword;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Makes JAAS entries and first SCRAM users from the variables of Bitnami's image. No user gets that image's public
 * password by default: see {@link #withPassword}.
 */
final class BitnamiUsers {
    /** All that name users or their passwords. */
    static final String VARIABLES = "KAFKA_(CLIENT|BROKER|INTER_BROKER|CONTROLLER)_(USER|PASSWORD)S?";

    static final String JAAS = "sasl.jaas.config";

    private static final String MECHANISMS = "sasl.enabled.mechanisms";
    private static final String DEFAULT_MECHANISMS = "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512";
    private static final String BROKER_MECHANISM = "sasl.mechanism.inter.broker.protocol";
    private static final String CONTROLLER_MECHANISM = "sasl.mechanism.controller.protocol";

    private enum Role {
        CLIENT("user", "KAFKA_CLIENT_PASSWORDS", "KAFKA_(CLIENT|BROKER)_(USER|PASSWORD)S?"),
        INTER_BROKER("user", "KAFKA_INTER_BROKER_PASSWORD", "KAFKA_INTER_BROKER_(USER|PASSWORD)"),
        CONTROLLER("controller_user", "KAFKA_CONTROLLER_PASSWORD", "KAFKA_CONTROLLER_(USER|PASSWORD)");

        private final String defaultUser;
        private final String passwordVariable;
        private final String variables;

        Role(String defaultUser, String passwordVariable, String variables) {
            this.defaultUser = defaultUser;
            this.passwordVariable = passwordVariable;
            this.variables = variables;
        }
    }

    /** @param password empty if no variable has one */
    private record User(String name, String password) {}

    private final ImageVariables variables;
    private final DraftSettings settings;
    private final Map<Role, List<User>> named = new EnumMap<>(Role.class);
    private final Map<String, String> givenPasswords = new HashMap<>();
    private final Map<String, FirstUser> firstUsers = new LinkedHashMap<>();
    private final Set<Role> used = EnumSet.noneOf(Role.class);
    private final Set<String> warnings = new LinkedHashSet<>();
    private final String unknownPassword = UUID.randomUUID().toString();

    private BitnamiUsers(ImageVariables variables, DraftSettings settings) {
        this.variables = variables;
        this.settings = settings;
        named.put(Role.CLIENT, clients());
        for (Role role : List.of(Role.INTER_BROKER, Role.CONTROLLER)) {
            String name = variables.get("KAFKA_" + role + "_USER");
            named.put(
                    role,
                    List.of(new User(name.isEmpty() ? role.defaultUser : name, variables.get(role.passwordVariable))));
        }
        named.values().stream()
                .flatMap(List::stream)
                .filter(user -> !user.password().isEmpty())
                .forEach(user -> givenPasswords.putIfAbsent(user.name(), user.password()));
    }

    /**
     * Adds what the listeners with SASL lack, and returns the SCRAM users.
     *
     * @param hasLoginFile whether the JVM has a JAAS file, which then has the entries
     */
    static List<FirstUser> apply(ImageVariables variables, DraftSettings settings, boolean hasLoginFile) {
        List<String> listeners = settings.protocols().entrySet().stream()
                .filter(each -> DraftSettings.isSasl(each.getValue()))
                .map(Map.Entry::getKey)
                .toList();
        boolean storesUsersOfBrokers = settings.get(DraftSettings.ROLES).equals("controller")
                && Listeners.upper(settings.get(Listeners.PROTOCOL_MAP)).contains(":SASL_");
        if (listeners.isEmpty() && !storesUsersOfBrokers) {
            variables.nameIgnored(VARIABLES, "no listener uses SASL");
            return List.of();
        }
        BitnamiUsers users = new BitnamiUsers(variables, settings);
        listeners.forEach(listener -> users.secure(listener, hasLoginFile));
        users.addGivenScramUsers();
        users.warnings.forEach(variables::note);
        for (Role role : Role.values()) {
            if (!users.used.contains(role)) {
                variables.nameIgnored(role.variables, "no listener of this node takes its users from it");
            }
        }
        return List.copyOf(users.firstUsers.values());
    }

    /** The names under which an earlier start may have stored the public password. */
    static List<String> possibleNames(ImageVariables variables) {
        return Stream.concat(
                        Stream.of(Role.values()).map(role -> role.defaultUser),
                        words(variables, variables.named("KAFKA_(CLIENT|BROKER|INTER_BROKER|CONTROLLER)_USERS?"))
                                .stream())
                .distinct()
                .toList();
    }

    /** The users to whom a variable gives the public password. */
    static List<String> withPublicPassword(ImageVariables variables, DraftSettings settings) {
        if (!words(variables, variables.named("KAFKA_(CLIENT|BROKER|INTER_BROKER|CONTROLLER)_PASSWORDS?"))
                .contains(PublicPassword.TEXT)) {
            return List.of();
        }
        return new BitnamiUsers(variables, settings)
                .named.values().stream()
                        .flatMap(List::stream)
                        .filter(user -> user.password().equals(PublicPassword.TEXT))
                        .map(User::name)
                        .toList();
    }

    /** Older images have one user in KAFKA_BROKER_USER or KAFKA_CLIENT_USER. */
    private List<User> clients() {
        List<String> userVariables = variables.named("KAFKA_(BROKER_USER|CLIENT_USERS?)");
        List<String> passwordVariables = variables.named("KAFKA_(BROKER_PASSWORD|CLIENT_PASSWORDS?)");
        List<String> names =
                userVariables.isEmpty() ? List.of(Role.CLIENT.defaultUser) : words(variables, userVariables);
        List<String> passwords = passwordVariables.isEmpty() ? List.of("") : words(variables, passwordVariables);
        if (names.size() != passwords.size()) {
            String users = userVariables.isEmpty() ? "KAFKA_CLIENT_USERS" : String.join(" with ", userVariables);
            throw new InvalidSettingException(
                    users,
                    users + " has " + names.size() + " entries, but "
                            + (passwordVariables.isEmpty()
                                    ? Role.CLIENT.passwordVariable
                                    : String.join(" with ", passwordVariables))
                            + " has " + passwords.size() + "; commas, semicolons and spaces separate them");
        }
        List<User> clients = new ArrayList<>();
        for (int at = 0; at < names.size(); at++) {
            clients.add(new User(names.get(at), passwords.get(at)));
        }
        return clients;
    }

    private static List<String> words(ImageVariables variables, List<String> names) {
        return names.stream()
                .flatMap(name -> Arrays.stream(variables.get(name).split("[,; \n]")))
                .filter(word -> !word.isEmpty())
                .toList();
    }

    private void secure(String listener, boolean hasLoginFile) {
        String prefix = Listeners.prefixOf(listener);
        Role role = Role.CLIENT;
        if (settings.namesIn(Listeners.CONTROLLER_NAMES).contains(listener)) {
            role = Role.CONTROLLER;
            usePlainForRandomPassword(listener, hasLoginFile);
            String mechanisms = settings.get(CONTROLLER_MECHANISM, MECHANISMS);
            settings.setDefault(prefix + MECHANISMS, mechanisms.isEmpty() ? "GSSAPI" : mechanisms);
        } else if (listener.equalsIgnoreCase(
                settings.get("inter.broker.listener.name", "security.inter.broker.protocol"))) {
            role = Role.INTER_BROKER;
        }
        settings.setDefault(MECHANISMS, DEFAULT_MECHANISMS);
        // A listener with an entry of its own adds no default client. Those of other listeners count there with SCRAM.
        boolean hasClients = role != Role.CONTROLLER
                && (!settings.hasLoginEntry(listener)
                        || !variables.named(Role.CLIENT.variables).isEmpty());
        for (String mechanism : Listeners.entries(settings.get(prefix + MECHANISMS, MECHANISMS))) {
            String setting = prefix + mechanism.toLowerCase(Locale.ROOT) + "." + JAAS;
            if ((mechanism.equals("PLAIN") || isScram(mechanism)) && !hasLoginFile && !settings.has(setting)) {
                List<Role> roles = new ArrayList<>(hasClients ? List.of(Role.CLIENT) : List.of());
                if (role == Role.CONTROLLER
                        || (role == Role.INTER_BROKER && mechanism.equals(settings.get(BROKER_MECHANISM)))) {
                    roles.add(role);
                }
                settings.setDefault(setting, entry(mechanism, roles));
            }
        }
    }

    /** A random password changes with each start, but SCRAM would need the stored one. */
    private void usePlainForRandomPassword(String listener, boolean hasLoginFile) {
        if (isScram(settings.get(CONTROLLER_MECHANISM))
                && !hasLoginFile
                && !settings.hasLoginEntry(listener)
                && use(Role.CONTROLLER).get(0).password().equals(unknownPassword)) {
            settings.set(CONTROLLER_MECHANISM, "PLAIN");
            settings.set(Listeners.prefixOf(listener) + MECHANISMS, "PLAIN");
            warnings.add("this node logs in to its own controller with PLAIN, because SCRAM needs "
                    + Role.CONTROLLER.passwordVariable);
        }
    }

    private String entry(String mechanism, List<Role> roles) {
        StringBuilder entry = new StringBuilder("org.apache.kafka.common.security.")
                .append(isScram(mechanism) ? "scram.ScramLoginModule" : "plain.PlainLoginModule")
                .append(" required");
        for (Role role : roles) {
            for (User user : use(role)) {
                if (role != Role.CLIENT) {
                    entry.append(" username=" + quoted(user.name()) + " password=" + quoted(user.password()));
                }
                if (isScram(mechanism)) {
                    store(mechanism, user);
                } else {
                    entry.append(" " + quoted("user_" + user.name()) + "=" + quoted(user.password()));
                }
            }
        }
        return entry + ";";
    }

    /** Users with a password of their own exist also where the JAAS entries are the user's, or those of other nodes. */
    private void addGivenScramUsers() {
        named.forEach((role, users) -> {
            String mechanisms = switch (role) {
                case CLIENT -> settings.has(MECHANISMS) ? settings.get(MECHANISMS) : DEFAULT_MECHANISMS;
                case INTER_BROKER -> settings.get(BROKER_MECHANISM);
                case CONTROLLER -> settings.get(CONTROLLER_MECHANISM);
            };
            for (String mechanism : Listeners.entries(mechanisms)) {
                if (isScram(mechanism)
                        && users.stream().noneMatch(user -> user.password().isEmpty())) {
                    use(role).forEach(user -> store(mechanism, user));
                }
            }
        });
    }

    private void store(String mechanism, User user) {
        if (!user.password().equals(unknownPassword)) {
            firstUsers.put(mechanism + " " + user.name(), new FirstUser(mechanism, user.name(), user.password()));
        }
    }

    private List<User> use(Role role) {
        used.add(role);
        List<User> users = named.getOrDefault(role, List.of()).stream()
                .map(user -> withPassword(user, role))
                .toList();
        users.stream()
                .filter(user -> user.password().equals(PublicPassword.TEXT))
                .forEach(user -> warnings.add("warning: the user '" + user.name()
                        + "' has the default password, which is public: set your own in " + role.passwordVariable));
        return users;
    }

    /** A user who has a password in one variable has it in other roles too. Only a lone node can make one up. */
    private User withPassword(User user, Role role) {
        String given = user.password().isEmpty() ? givenPasswords.get(user.name()) : user.password();
        if (given != null) {
            return new User(user.name(), given);
        }
        if (!isAlone()) {
            throw new InvalidSettingException(
                    role.passwordVariable,
                    role.passwordVariable + " is missing: the user '" + user.name()
                            + "' needs the same password on all nodes. If the cluster has run without that variable,"
                            + " its password is the public one, " + PublicPassword.TEXT
                            + ": set that, and then change it");
        }
        warnings.add((role == Role.CLIENT ? "warning: no client" : "no other node") + " can log in as '" + user.name()
                + "', who has a random password: " + role.passwordVariable + " is not set");
        return new User(user.name(), unknownPassword);
    }

    /** Whether the settings show no other node. */
    private boolean isAlone() {
        List<String> quorum = Listeners.entries(settings.get(Quorum.VOTERS, Quorum.BOOTSTRAP_SERVERS));
        if (!settings.has(DraftSettings.ROLES)) {
            return quorum.isEmpty();
        }
        return Listeners.entries(settings.get(DraftSettings.ROLES)).containsAll(List.of("broker", "controller"))
                && quorum.size() <= 1
                && quorum.stream().allMatch(this::isThisNode)
                && Stream.of("default.replication.factor", "offsets.topic.replication.factor")
                        .allMatch(name -> settings.get(name).matches("1?"));
    }

    /** @param controller an entry of the voters, or of the bootstrap servers */
    private boolean isThisNode(String controller) {
        return controller.startsWith(settings.get("node.id", "broker.id") + "@")
                || Hosts.isLocalhost(Hosts.withoutPort(controller))
                || (settings.get(Listeners.LISTENERS) + "," + settings.get(Listeners.ADVERTISED))
                        .contains("://" + controller);
    }

    private static boolean isScram(String mechanism) {
        return mechanism.startsWith("SCRAM-");
    }

    private static String quoted(String text) {
        return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }
}
