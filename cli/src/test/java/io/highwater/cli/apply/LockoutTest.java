package io.highwater.cli.apply;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LockoutTest {
    private static final String WHOLE = "cluster: {whole: true}\n";

    /**
     * Each ACL is a user, and what it is allowed or, after an exclamation mark, denied on the cluster. The user me runs the
     * command, and all users have a password.
     */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            me alter                  |                            | root     | false | me
            me alter                  | me all                     | root     | false |
            me alter                  | * alter                    | root     | false |
            me alter                  | me alter, me !all          | root     | false | me
            me alter                  | me alter, * !alter         | root     | false | me
            me alter                  |                            | me       | false |
            me alter, old alter       | me alter                   | root     | false |
            me all, node cluster-action | me all                   | root     | false | node
            me all, node all          | me all                     | root     | false | node
            me all, node all          | me all                     | node     | false |
            me all, node all          | me all, node all, node !cluster-action | hidden | false | node
            node all, node describe   | node all                   | me       | false | node
                                      | other all                  | root     | true  | me
                                      | other all                  | me       | true  |
                                      | me all                     |          | true  |
                                      | me alter                   |          | true  | *
            me alter                  |                            | root     | true  |
            """)
    void nobodyLosesWhatANodeOrTheNextRunNeeds(
            String before, String after, String superUser, boolean allowsEveryone, String atRisk) {
        Map<String, String> settings = new HashMap<>(Map.of("allow.everyone.if.no.acl.found", "" + allowsEveryone));
        if (superUser != null && !superUser.equals("hidden")) {
            settings.put("super.users", "User:x; User:" + superUser);
        }
        var brokers = new Contents.Brokers(
                settings, "hidden".equals(superUser) ? Set.of("super.users") : Set.of(), Map.of(), List.of());

        assertThat(risks(WHOLE + acls(after), brokers, before, Set.of()))
                .isEqualTo(atRisk == null ? List.of() : List.of("User:" + atRisk));
    }

    @ParameterizedTest
    @CsvSource({"PLAIN, false, me", "SCRAM-SHA-512, false, me root", "SCRAM-SHA-512, true, app idle me root"})
    void noPasswordGoesThatANodeOrTheNextRunMayLogInWith(String mechanism, boolean hidesSuperUsers, String atRisk) {
        Map<String, String> settings = new HashMap<>(Map.of("sasl.mechanism.inter.broker.protocol", mechanism));
        if (!hidesSuperUsers) {
            settings.put("super.users", "User:root");
        }
        var brokers =
                new Contents.Brokers(settings, hidesSuperUsers ? Set.of("super.users") : Set.of(), Map.of(), List.of());

        assertThat(risks(WHOLE, brokers, "app describe", Set.of("me", "root", "idle", "app")))
                .isEqualTo(
                        Stream.of(atRisk.split(" ")).map(name -> "User:" + name).toList());
    }

    @ParameterizedTest
    @CsvSource({"'', true", "ANONYMOUS cluster-action, false"})
    void theFirstAclDoesNotLockOutNodesWithoutALogin(String after, boolean isRisk) {
        var brokers = brokers(
                "super.users",
                "User:me",
                "inter.broker.listener.name",
                "IN",
                "listener.security.protocol.map",
                "OUT:SSL, IN:PLAINTEXT");

        assertThat(risks(acls("other describe" + (after.isEmpty() ? "" : ", " + after)), brokers, null, Set.of()))
                .isEqualTo(isRisk ? List.of("User:ANONYMOUS") : List.of());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            topic: other                   | 1
            group: pay                     | 1
            topic: payx, pattern: prefixed | 1
            topic: pay                     | 0
            topic: pa, pattern: prefixed   | 0
            topic: '*'                     | 0
            """)
    void aRevokedRightOpensNothingToEveryone(String remaining, int openings) {
        String before = "acls: [{principal: 'User:svc', topic: pay, allow: write}, {principal: 'User:x', " + remaining
                + ", deny: read}]";

        assertThat(lockout("acls: [{principal: 'User:svc'}]", brokers(), before, Set.of())
                        .openings())
                .hasSize(openings);
    }

    @Test
    void aHiddenSettingMayOpenAResource() {
        var kafka = new Contents.Brokers(Map.of(), Set.of("allow.everyone.if.no.acl.found"), Map.of(), List.of());
        String before = "acls: [{principal: 'User:svc', topic: pay, allow: write}]";

        assertThat(lockout("acls: [{principal: 'User:svc'}]", kafka, before, Set.of())
                        .openings())
                .hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"other all, true", "me alter, false"})
    void aHiddenSettingMayBeWhatLetsThisUserIn(String after, boolean isRisk) {
        var kafka = new Contents.Brokers(
                Map.of(), Set.of("allow.everyone.if.no.acl.found", "super.users"), Map.of(), List.of());

        assertThat(risks(acls(after), kafka, null, Set.of())).isEqualTo(isRisk ? List.of("User:me") : List.of());
    }

    @ParameterizedTest
    @CsvSource({"'cluster: {whole: true}', 1", "'acls: []', 0", "its export, 0"})
    void filesOfTheWholeClusterNeedItsUsers(String file, int count) {
        var withoutUsers = new Contents(
                new TreeMap<>(), true, Map.of(), brokers(), new TreeMap<>(), true, Set.of(), Map.of(), null);
        Mistakes mistakes = new Mistakes();

        String text = file.equals("its export") ? ClusterFileWriter.write(withoutUsers, new TreeMap<>(), false) : file;

        var unused = new AccessDifferences(parse(text), withoutUsers, mistakes);

        assertThat(mistakes.lines())
                .hasSize(count)
                .allMatch(line -> line.endsWith("the cluster does not show its users"));
    }

    @Test
    void aListenerThatIsOnlyNamedPlaintextHasLogins() {
        var brokers = brokers(
                "super.users",
                "User:me",
                "inter.broker.listener.name",
                "PLAINTEXT",
                "listener.security.protocol.map",
                "PLAINTEXT:SASL_SSL");

        assertThat(risks(acls("other describe"), brokers, null, Set.of())).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            log.retention.ms                   | -1    | -1    | -1   | 0 | false
            log.retention.ms                   | -1    | -1    | 1000 | 1 | false
            log.retention.ms                   | 1000  | 500   | -1   | 1 | true
            highwater.transaction.flush.enable | false | true  | true | 1 | true
            highwater.election.max.wait.ms     | 0     | 9     | 9    | 1 | true
            """)
    void aDefaultIsComparedWithEachBroker(
            String name, String wanted, String first, String second, int changes, boolean isLoss) {
        var brokers = new Contents.Brokers(
                Map.of(name, first), Set.of(), Map.of(), List.of(Map.of(name, first), Map.of(name, second)));

        assertThat(differences("defaults: {" + name + ": " + wanted + "}", brokers, "acls: []", Set.of()).settings)
                .hasSize(changes)
                .allMatch(change -> (change.loss() != null) == isLoss);
    }

    private static Contents.Brokers brokers(String... pairs) {
        Map<String, String> settings = new HashMap<>(Map.of("allow.everyone.if.no.acl.found", "true"));
        for (int at = 0; at < pairs.length; at += 2) {
            settings.put(pairs[at], pairs[at + 1]);
        }
        return new Contents.Brokers(settings, Set.of(), Map.of(), List.of());
    }

    private static List<String> risks(String file, Contents.Brokers brokers, String acls, Set<String> users) {
        return lockout(file, brokers, acls(acls), users).risks().stream()
                .map(Lockout.Risk::principal)
                .toList();
    }

    private static Lockout lockout(String file, Contents.Brokers brokers, String present, Set<String> users) {
        return new Lockout(differences(file, brokers, present, users), true, "User:me");
    }

    private static Differences differences(String file, Contents.Brokers brokers, String present, Set<String> users) {
        Contents cluster = new Contents(
                new TreeMap<>(),
                true,
                Map.of(),
                brokers,
                new TreeMap<>(),
                true,
                parse(present).acls().stream().map(Item.Acl::binding).collect(Collectors.toSet()),
                Map.of(),
                users.stream().collect(Collectors.toMap(name -> name, name -> 4096)));
        return new Differences(parse(file), cluster, true, new Mistakes());
    }

    private static String acls(String list) {
        return Stream.of(list == null ? new String[0] : list.split(", "))
                .map(each -> each.split(" "))
                .map(each -> "{principal: 'User:%s', cluster: kafka-cluster, %s: %s}"
                        .formatted(each[0], each[1].startsWith("!") ? "deny" : "allow", each[1].replace("!", "")))
                .collect(Collectors.joining(", ", "acls: [", "]"));
    }

    private static ClusterFile parse(String text) {
        return new ClusterFiles().add(text, "f").result();
    }
}
