package io.highwater.cli.apply;

import io.highwater.broker.boot.Reason;
import io.highwater.broker.boot.StartRefusedException;
import io.highwater.cli.apply.Item.Change;
import io.highwater.cli.balance.BalanceClient;
import io.highwater.cli.client.ClusterConnection;
import io.highwater.scheduling.Clock;
import io.highwater.scheduling.Retry;
import io.highwater.text.Phrases;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;

/**
 * One run of {@code apply}. It validates all changes before the first. Each is whole by itself, and the next run finds
 * the rest, so it can be killed at any moment.
 */
public final class Apply {
    /** A dry run has found differences, or some remain. */
    private static final int DIFFERS = 3;

    private static final long POLL_MS = 200;

    /**
     * The flags of the command.
     *
     * @param mayLockOut principals
     */
    public record Options(
            boolean dryRun,
            boolean waits,
            boolean prunes,
            boolean mayDropRecords,
            boolean mayMoveKeys,
            boolean mayOpen,
            Set<String> mayLockOut) {}

    private final ClusterFile file;
    private final Options options;
    private final ClusterConnection connection;
    private final ContentsReader reader;
    private final BatchSender sender;
    private final PrintStream out;
    private final PrintStream err;

    /** Those that this run sets. */
    private final Map<Item.User, String> passwords = new LinkedHashMap<>();

    private boolean keepsPassword;
    private boolean lacksPassword;

    private Apply(
            ClusterFile file,
            Options options,
            ClusterConnection connection,
            ContentsReader reader,
            PrintStream out,
            PrintStream err) {
        this.file = file;
        this.options = options;
        this.connection = connection;
        this.reader = reader;
        this.sender = new BatchSender(
                request -> reader.questions.broker().change(request, connection.timeoutMs()),
                connection.timeoutMs(),
                err::println);
        this.out = out;
        this.err = err;
    }

    /** Returns the exit code. */
    public static int run(
            ClusterFile file, Options options, ClusterConnection connection, PrintStream out, PrintStream err)
            throws InterruptedException {
        file.notes().forEach(err::println);
        ClusterConnection.Cluster cluster = connection.confirm(err::println);
        file.checkCluster(cluster.id());
        try (ContentsReader reader = new ContentsReader(connection, cluster.brokers())) {
            return new Apply(file, options, connection, reader, out, err).run();
        } catch (IOException e) {
            throw new StartRefusedException(Phrases.printable("cannot validate the changes: " + Reason.of(e)), e);
        }
    }

    private int run() throws IOException, InterruptedException {
        Differences all = validated();
        DifferencesText.lines(all).forEach(out::println);
        Optional.ofNullable(DifferencesText.beyond(file, all.cluster, reader.questions.topicNames()))
                .ifPresent(out::println);
        if (!all.underWay.isEmpty()) {
            out.println("The replication factor of " + Phrases.list(all.underWay) + " is still being changed.");
        }
        if (options.dryRun()) {
            if (!all.access.uncompared.isEmpty()) {
                out.println("Passwords are not compared, because no cluster shows them. Each real run sets them.");
            }
            out.println(
                    all.count() > 0
                            ? DifferencesText.count(all.count(), "difference") + ". Nothing was changed."
                            : all.underWay.isEmpty() ? "No differences." : "No other differences.");
            return all.count() == 0 && all.underWay.isEmpty() ? 0 : DIFFERS;
        }
        try {
            return change(all);
        } catch (IOException | StartRefusedException | BalanceClient.Failure e) {
            throw new StartRefusedException(
                    Reason.of(e) + System.lineSeparator()
                            + "Some changes may have been made. The next run makes the rest.",
                    e);
        }
    }

    private Differences validated() throws IOException, InterruptedException {
        Retry.Pauses pauses = polls().begin();
        while (true) {
            Mistakes mistakes = new Mistakes();
            Mistakes onlyOfChanges = options.dryRun() ? new Mistakes() : mistakes;
            Differences all = compare(mistakes);
            boolean isCurrent = new Validation(sender, reader, mistakes, onlyOfChanges).check(all, options.prunes());
            if (isCurrent || !pauses.pause()) {
                Lockout lockout = new Lockout(all, options.prunes(), Lockout.ownPrincipal(connection.config()));
                checkFlags(all, lockout, onlyOfChanges);
                readPasswords(all.access, lockout, onlyOfChanges);
                mistakes.throwIfAny();
                onlyOfChanges.lines().forEach(line -> err.println("Without --dry-run: " + line));
                return all;
            }
        }
    }

    private void checkFlags(Differences all, Lockout lockout, Mistakes mistakes) {
        String dropping = ", needs --allow-dropping-records";
        if (!options.mayDropRecords()) {
            Stream.concat(all.settings.stream(), options.prunes() ? all.surplusSettings.stream() : Stream.empty())
                    .filter(change -> change.loss() != null)
                    .forEach(change -> mistakes.add(change.line(), DifferencesText.of(change) + dropping));
            all.factors.stream()
                    .filter(factor -> factor.to() < factor.now().maxFactor())
                    .forEach(
                            factor -> mistakes.add(factor.topic().line(), DifferencesText.ofFactor(factor) + dropping));
        }
        if (!options.mayMoveKeys()) {
            all.partitions.forEach(more -> mistakes.add(
                    more.topic().line(), DifferencesText.ofPartitions(more) + ", needs --allow-moving-keys"));
        }
        if (!options.mayOpen()) {
            lockout.openings()
                    .forEach(acl -> mistakes.add(
                            acl.line(),
                            "without the ACL " + DifferencesText.of(acl.binding())
                                    + ", allow.everyone.if.no.acl.found=true opens its resource to everyone;"
                                    + " give that another ACL, such as a deny, or add --allow-opening"));
        }
        for (Lockout.Risk risk : lockout.risks()) {
            if (!options.mayLockOut().contains(risk.principal())) {
                mistakes.add(
                        risk.line(),
                        risk.principal() + " " + risk.reason() + ". Keep that in the files, or add --allow-locking-out "
                                + risk.principal());
            }
        }
    }

    /** A dry run needs no secret of a user that exists. */
    private void readPasswords(AccessDifferences access, Lockout lockout, Mistakes mistakes) {
        List<Item.User> users = new ArrayList<>(access.users);
        for (Item.User user : options.dryRun() ? List.<Item.User>of() : access.uncompared) {
            if (!lockout.mayBeNodesLogin(user) || options.mayLockOut().contains(user.principal())) {
                users.add(user);
            } else {
                keepsPassword = true;
                out.println(Phrases.printable(user.line() + ": the password of " + user.name()
                        + " stays as it is, because the nodes may log in with it; --allow-locking-out "
                        + user.principal() + " sets it."));
            }
        }
        for (Item.User user : users) {
            try {
                String password = Objects.requireNonNull(user.password()).read();
                passwords.put(user, password);
                if (Lockout.changesOwnPassword(connection.config(), user, password)
                        && !options.mayLockOut().contains(user.principal())) {
                    mistakes.add(
                            user.line(),
                            user.name() + " runs this command, and would get another password;"
                                    + " if that is meant, add --allow-locking-out " + user.principal());
                }
            } catch (IOException e) {
                String missing = "the password of " + user.name() + " is missing: " + e.getMessage();
                if (access.users.contains(user)) {
                    mistakes.add(user.line(), missing);
                } else { // that must not keep a right from being revoked
                    keepsPassword = true;
                    lacksPassword = true;
                    out.println(
                            Phrases.printable(user.line() + ": " + missing + ". The user keeps the one that it has."));
                }
            }
        }
    }

    private int change(Differences all) throws IOException, InterruptedException {
        ChangeRequests requests = new ChangeRequests(sender, false);
        List<Change> later =
                all.settings.stream().filter(Change::waitsForReplicas).toList();
        require(requests.create(all.newTopics));
        for (List<Change> step : inSafeOrder(
                all.settings.stream().filter(each -> !each.waitsForReplicas()).toList())) {
            require(requests.alter(step));
        }
        require(requests.addPartitions(all.partitions));
        reader.factors.request(Validation.byId(all.factors));
        Set<String> moving = new TreeSet<>(all.underWay);
        all.factors.forEach(factor -> moving.add(factor.topic().name()));

        boolean hasMoved = moving.isEmpty() || (options.waits() && reader.factors.await(moving, err));
        boolean hasReplicas =
                later.isEmpty() || (hasMoved && await(Differences::hasReplicas).hasReplicas());
        if (hasReplicas) {
            require(requests.alter(later));
        }
        changeAccess(all, requests);
        int postponed = hasReplicas ? 0 : later.size();
        int made = toMake(all) - postponed;
        Differences left = made == 0 && moving.isEmpty() ? all : await(now -> toMake(now) <= postponed);
        if (toMake(left) > postponed) {
            throw new StartRefusedException("the cluster has taken all changes, but still differs: "
                    + Phrases.list(DifferencesText.lines(left)));
        }
        report(all, made, left);
        if (!hasMoved) {
            out.println("The replicas of " + Phrases.list(moving)
                    + " are still moving; highwater balance --status shows how far.");
        }
        if (!hasReplicas) {
            out.println("The new min.insync.replicas of "
                    + Phrases.list(
                            later.stream().map(each -> each.resource().name()).toList())
                    + " has to wait until the replicas have moved. Run this command again to set it.");
        }
        return left.count() == 0 && !lacksPassword && (hasMoved || !options.waits()) ? 0 : DIFFERS;
    }

    /** A topic gets its own values before a default changes, and returns to a default after that, so none is wrong in between. */
    private static List<List<Change>> inSafeOrder(List<Change> changes) {
        Set<String> inherited = changes.stream()
                .filter(change -> change.resource().isDefault())
                .map(change -> String.valueOf(SettingValues.inheritedFrom(change.name())))
                .collect(Collectors.toSet());
        return List.copyOf(changes.stream()
                .collect(Collectors.groupingBy(
                        change -> change.resource().isDefault()
                                ? 1
                                : change.to() == null && inherited.contains(change.name()) ? 2 : 0,
                        TreeMap::new,
                        Collectors.toList()))
                .values());
    }

    /** This comes last, because it applies to this command too. A right that replaces another comes before that goes. */
    private void changeAccess(Differences all, ChangeRequests requests) throws IOException, InterruptedException {
        AccessDifferences access = all.access;
        Map<String, Integer> iterations = Objects.requireNonNullElse(all.cluster.users(), Map.of());
        List<Item> handled = new ArrayList<>(options.prunes() ? all.surplus() : List.of());
        handled.addAll(access.acls);
        handled.addAll(access.users);
        if (!handled.isEmpty()
                && all.cluster.brokers() != null
                && all.cluster.brokers().areHighwater()
                && reader.questions.may(AclOperation.ALTER_CONFIGS)) {
            remember(handled, requests);
        }
        if (options.prunes()) {
            require(requests.alter(all.surplusSettings));
            require(requests.alterQuotas(access.surplusQuotas, true));
            require(requests.alterUsers(access.surplusUsers, null, iterations));
        }
        require(requests.alterQuotas(access.quotas, false));
        require(requests.alterUsers(List.copyOf(passwords.keySet()), passwords, iterations));
        require(requests.createAcls(access.acls));
        require(requests.deleteAcls(options.prunes() ? access.surplusAcls : List.of()));
    }

    /** So that no start brings them back from an older file, whatever has removed them. */
    private void remember(List<Item> items, ChangeRequests requests) throws IOException, InterruptedException {
        List<RefusedItems> refusals = requests.alter(PreparedItems.adding(items));
        if (!refusals.isEmpty() && refusals.getFirst().error().is(Errors.INVALID_REQUEST)) {
            err.println(
                    "A broker before 0.11 cannot note these changes, so give all nodes the new files before they restart.");
        } else {
            require(refusals);
        }
    }

    private void report(Differences all, int made, Differences left) {
        int renewed = passwords.size() - all.access.users.size();
        if (renewed > 0) {
            out.println("Set " + DifferencesText.count(renewed, "password") + " again, because no cluster shows them.");
        }
        if (made > 0 || left.count() == 0) {
            out.println(
                    made > 0 || !all.underWay.isEmpty()
                            ? "Made " + DifferencesText.count(made, "change") + "."
                            : keepsPassword ? "No other differences." : "No differences.");
        }
        if (!left.surplus().isEmpty()) {
            out.println("The cluster still has what is marked with -. Add it to the files, or remove it with --prune.");
        }
        if (!left.access.withoutPassword.isEmpty()) {
            out.println("The cluster still lacks the users that have no password in the files.");
        }
    }

    private int toMake(Differences all) {
        return all.changes() + (options.prunes() ? all.surplus().size() : 0);
    }

    /** Compares until the broker shows this, or the client's timeout is over. What new ACLs hide is no difference. */
    private Differences await(Predicate<Differences> isShown) throws InterruptedException {
        return polls().until(() -> compare(new Mistakes()), isShown);
    }

    private Retry polls() {
        return Retry.every(POLL_MS, connection.timeoutMs(), Clock.SYSTEM);
    }

    private Differences compare(Mistakes mistakes) throws InterruptedException {
        Set<String> groups = new TreeSet<>(file.groups().keySet());
        FileLine whole = file.owned().whole();
        if (whole != null) {
            List<String> listed = reader.questions.groupsWithSettings();
            if (listed == null) {
                mistakes.add(
                        whole,
                        "the groups with settings cannot be listed; that needs DescribeConfigs on the cluster,"
                                + " and Kafka 4.1 or later");
            } else {
                groups.addAll(listed);
            }
        }
        return new Differences(
                file,
                reader.read(
                        file.topics().stream().map(Item.Topic::name).toList(),
                        groups,
                        !file.defaults().byName().isEmpty()),
                options.prunes(),
                mistakes);
    }

    /** A topic exists if a request was repeated, or another run was faster. It is compared at the end. */
    private static void require(List<RefusedItems> refusals) {
        Mistakes mistakes = new Mistakes();
        refusals.stream()
                .filter(refusal -> !refusal.error().is(Errors.TOPIC_ALREADY_EXISTS))
                .forEach(refusal -> refusal.addTo(mistakes));
        mistakes.throwIfAny();
    }
}
