package io.highwater.cli.apply;

import io.highwater.broker.boot.Reason;
import io.highwater.broker.boot.StartRefusedException;
import io.highwater.cli.apply.ChangeRequests.Refusal;
import io.highwater.cli.apply.Differences.Change;
import io.highwater.cli.balance.BalanceClient;
import io.highwater.cli.client.ClusterConnection;
import io.highwater.scheduling.Clock;
import io.highwater.scheduling.Retry;
import io.highwater.text.Phrases;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.TopicExistsException;

/**
 * One run of {@code apply}. It validates all changes before the first. Each is whole by itself, and the next run finds
 * the rest, so it can be killed at any moment.
 */
public final class Apply {
    /** A dry run has found differences, or a change is not finished. */
    private static final int DIFFERS = 3;

    private static final long POLL_MS = 200;

    /** The flags of the command. */
    public record Options(boolean dryRun, boolean waits, boolean mayDropRecords, boolean mayMoveKeys) {}

    private final ClusterFile file;
    private final Options options;
    private final ClusterConnection connection;
    private final ContentsReader reader;
    private final Admin admin;
    private final PrintStream out;
    private final PrintStream err;

    private Apply(
            ClusterFile file,
            Options options,
            ClusterConnection connection,
            ContentsReader reader,
            Admin admin,
            PrintStream out,
            PrintStream err) {
        this.file = file;
        this.options = options;
        this.connection = connection;
        this.reader = reader;
        this.admin = admin;
        this.out = out;
        this.err = err;
    }

    /** Returns the exit code. */
    public static int run(
            ClusterFile file, Options options, ClusterConnection connection, PrintStream out, PrintStream err)
            throws InterruptedException {
        List<Node> brokers = connection.confirm(err::println).brokers();
        Admin admin = connection.admin();
        try (ContentsReader reader = new ContentsReader(connection, brokers)) {
            return new Apply(file, options, connection, reader, admin, out, err).run();
        } catch (ExecutionException e) {
            throw connection.failure(e);
        } finally {
            admin.close(Duration.ZERO);
        }
    }

    private int run() throws ExecutionException, InterruptedException {
        Differences all = validated();
        DifferencesText.lines(all).forEach(out::println);
        String beyond = DifferencesText.beyond(file, all.cluster, reader.questions.topicNames());
        if (beyond != null) {
            out.println(beyond);
        }
        if (!all.underWay.isEmpty()) {
            out.println("The replication factor of " + Phrases.list(all.underWay) + " is still being changed.");
        }
        if (options.dryRun() || (all.isEmpty() && all.underWay.isEmpty())) {
            out.println(
                    all.isEmpty()
                            ? (all.underWay.isEmpty() ? "No differences." : "No other differences.")
                            : DifferencesText.count(all.count(), "difference") + ". Nothing was changed.");
            return all.isEmpty() && all.underWay.isEmpty() ? 0 : DIFFERS;
        }
        try {
            return change(all);
        } catch (ExecutionException e) {
            throw stopped(connection.failure(e));
        } catch (StartRefusedException | BalanceClient.Failure e) {
            throw stopped(e);
        }
    }

    private Differences validated() throws ExecutionException, InterruptedException {
        Retry.Pauses pauses = polls().begin();
        while (true) {
            Mistakes mistakes = new Mistakes(file.name());
            Mistakes onlyOfChanges = options.dryRun() ? new Mistakes(file.name()) : mistakes;
            Differences all = compare(mistakes);
            boolean isCurrent = new Validation(requests(true), reader.factors, mistakes, onlyOfChanges).check(all);
            if (isCurrent || !pauses.pause()) {
                checkFlags(all, onlyOfChanges);
                mistakes.throwIfAny();
                onlyOfChanges.lines().forEach(line -> err.println("Without --dry-run: " + line));
                return all;
            }
        }
    }

    private void checkFlags(Differences all, Mistakes mistakes) {
        for (Change change : all.settings) {
            if (change.loss() != null && !options.mayDropRecords()) {
                mistakes.add(
                        change.line(),
                        DifferencesText.of(change) + ", which " + DifferencesText.loss(change)
                                + ", needs --allow-dropping-records");
            }
        }
        for (Differences.Count more : options.mayMoveKeys() ? List.<Differences.Count>of() : all.partitions) {
            mistakes.add(
                    more.topic().line(),
                    DifferencesText.ofPartitions(more) + ", which " + DifferencesText.MOVES_KEYS
                            + ", needs --allow-moving-keys");
        }
    }

    /** Quotas and ACLs come last, because they apply to this command too. */
    private int change(Differences all) throws ExecutionException, InterruptedException {
        ChangeRequests requests = requests(false);
        require(requests.create(all.newTopics, (topic, result) -> {}));
        require(requests.alter(
                all.settings.stream().filter(each -> !each.waitsForReplicas()).toList()));
        require(requests.addPartitions(all.partitions));
        reader.factors.request(Validation.byId(all.factors));

        Set<String> moving = new TreeSet<>(all.underWay);
        all.factors.forEach(factor -> moving.add(factor.topic().name()));
        boolean hasMoved = moving.isEmpty() || (options.waits() && reader.factors.await(moving, err));
        List<Change> later =
                all.settings.stream().filter(Change::waitsForReplicas).toList();
        boolean hasReplicas =
                later.isEmpty() || (hasMoved && await(Differences::hasReplicas).hasReplicas());
        if (hasReplicas) {
            require(requests.alter(later));
        }
        require(requests.setQuotas(all.quotas));
        require(requests.createAcls(all.acls));

        int postponed = hasReplicas ? 0 : later.size();
        Differences left = await(now -> now.count() <= postponed);
        if (left.count() > postponed) {
            throw new StartRefusedException("the cluster has taken all changes, but still differs: "
                    + Phrases.list(DifferencesText.lines(left)));
        }
        out.println("Made " + DifferencesText.count(all.count() - postponed, "change") + ".");
        if (!hasMoved) {
            out.println("The replicas of " + Phrases.list(moving)
                    + " are still moving; highwater balance --status shows how far.");
        }
        if (!hasReplicas) {
            out.println("The new min.insync.replicas of "
                    + Phrases.list(
                            later.stream().map(each -> each.topic().name()).toList())
                    + " has to wait until the replicas have moved. Run this command again to set it.");
        }
        return hasReplicas && (hasMoved || !options.waits()) ? 0 : DIFFERS;
    }

    /** Compares until the broker shows this, or the client's timeout is over. What new ACLs hide is no difference. */
    private Differences await(Predicate<Differences> isShown) throws InterruptedException {
        return polls().until(() -> compare(new Mistakes(file.name())), isShown);
    }

    private Retry polls() {
        return Retry.every(POLL_MS, connection.timeoutMs(), Clock.SYSTEM);
    }

    private Differences compare(Mistakes mistakes) throws InterruptedException {
        return new Differences(
                file,
                reader.read(file.topics().stream().map(ClusterFile.Topic::name).toList()),
                mistakes);
    }

    private ChangeRequests requests(boolean validateOnly) {
        return new ChangeRequests(admin, validateOnly, err::println);
    }

    /** A topic exists if the client has repeated its request, or another run was faster. It is compared at the end. */
    private void require(List<Refusal> refusals) {
        Mistakes mistakes = new Mistakes(file.name());
        refusals.stream()
                .filter(refusal -> !(refusal.cause() instanceof TopicExistsException))
                .forEach(refusal -> Validation.note(refusal, mistakes));
        mistakes.throwIfAny();
    }

    private static StartRefusedException stopped(RuntimeException cause) {
        return new StartRefusedException(
                Reason.of(cause) + System.lineSeparator()
                        + "Some changes may have been made. The next run makes the rest.",
                cause);
    }
}
