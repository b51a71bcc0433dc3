package io.highwater.replication.simulation.links;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A node's part in the quorum, after Kafka's: followers fetch, a candidate first asks whether it could win, and a leader
 * without a majority resigns. A node that is no voter only fetches.
 */
final class Voter {
    private static final long FETCH_WAIT_MS = 500;
    private static final long FETCH_TIMEOUT_MS = 2_000;
    private static final long RESIGN_MS = 3_000;
    private static final int ELECTION_MS = 1_000;
    private static final long RETRY_MS = 100;
    private static final long TURN_MS = 150;
    private static final long ENDED_WITHIN_MS = 950;

    /** Two refusals, 200 ms apart. */
    private static final int REFUSALS = 3;

    private final Node node;
    private final Line fetches;
    private final Map<Integer, Line> others = new TreeMap<>();
    private final List<Runnable> parked = new ArrayList<>();
    private final Deque<Waiter> waiters = new ArrayDeque<>();
    private final Map<Integer, Long> fetchedAtMs = new HashMap<>();
    private Metadata log;
    private Metadata committed;
    private int term = 1;
    private int votedFor = -1;
    private int leader = -1;
    private boolean hasFetched;
    private int refusals;
    private long standAtMs;
    private long majorityAtMs;
    private long hasControllerUntilMs;
    private @Nullable Contact contact;

    /** The last response of another leader. */
    record Contact(int id, long atMs, boolean hasEnded) {}

    private record Waiter(long offset, Consumer<Boolean> onEnd) {}

    private record Answer(int term, int leader, boolean isYes, Metadata log, Metadata committed) {}

    Voter(Node node, @Nullable Voter before) {
        this.node = node;
        this.fetches = new Line(node, Line.Use.QUORUM);
        this.log = before == null ? node.world.committed() : before.log;
        this.committed = before == null ? log : before.committed;
        this.standAtMs = node.nowMs() + FETCH_TIMEOUT_MS;
        if (before == null) {
            leader = node.world.voters.get(0);
            hasControllerUntilMs = standAtMs;
            majorityAtMs = node.nowMs();
        } else {
            term = before.term;
            votedFor = before.votedFor;
            leader = node.world.voters.size() == 1 ? before.leader : -1;
        }
        node.world.voters.stream()
                .filter(id -> id != node.id)
                .forEach(id -> others.put(id, new Line(node, Line.Use.QUORUM)));
    }

    void start() {
        fetch();
    }

    /** As far as this node knows; -1 if there is none. */
    int leader() {
        return leader;
    }

    boolean isActive() {
        return leader == node.id && committed.term() == term;
    }

    boolean hasController() {
        return isActive() || node.nowMs() < hasControllerUntilMs;
    }

    @Nullable
    Contact contact() {
        return contact;
    }

    Metadata committed() {
        return committed;
    }

    /** With what is not committed yet. */
    Metadata latest() {
        return log;
    }

    /** Appends if that changes anything, and tells whether the whole log has been committed. */
    void write(Metadata next, Consumer<Boolean> onEnd) {
        boolean isNews = next.offset() > log.offset();
        log = next;
        waiters.add(new Waiter(next.offset(), onEnd));
        commit(others.isEmpty() ? log : committed);
        if (isNews) {
            wake();
        }
    }

    void onTick() {
        long nowMs = node.nowMs();
        if (others.isEmpty() || node.world.voters.size() == 1) {
            return;
        }
        if (leader != node.id) {
            if (nowMs >= standAtMs) {
                hasFetched = false;
                standAtMs = nowMs + ELECTION_MS + node.world.random.nextInt(ELECTION_MS);
                askForVotes(true);
            }
        } else if (nowMs - majorityAtMs >= RESIGN_MS) {
            resign();
        } else {
            announce();
        }
    }

    void resign() {
        node.world.say("controller %d resigns", node.id);
        int ofTerm = term;
        follow(term, -1);
        standAtMs = node.nowMs() + ELECTION_MS + node.world.random.nextInt(ELECTION_MS);
        others.keySet().forEach(id -> tell(id, other -> other.onLeaderGone(ofTerm, node.id), answer -> {}));
    }

    private boolean onLeaderGone(int ofTerm, int goneId) {
        if (ofTerm == term) {
            hasFetched = false;
            long turn = others.keySet().stream()
                    .filter(id -> id < node.id && id != goneId)
                    .count();
            standAtMs = node.nowMs() + turn * (node.world.isEarly ? TURN_MS : ELECTION_MS);
        }
        return true;
    }

    private void announce() {
        int ofTerm = term;
        others.forEach((id, line) -> {
            if (!line.isBusy() && node.nowMs() - fetchedAtMs.getOrDefault(id, 0L) > ELECTION_MS) {
                tell(id, other -> other.observe(ofTerm, node.id), answer -> {});
            }
        });
    }

    private void askForVotes(boolean isTrial) {
        int ofTerm = term;
        Metadata own = log;
        for (int id : others.keySet()) {
            tell(id, other -> other.vote(node.id, ofTerm, own, isTrial), answer -> {
                if (answer.isYes() && term == ofTerm && leader != node.id && !hasFetched) {
                    onVote(isTrial);
                }
            });
        }
    }

    /** Of three voters, one more is a majority. */
    private void onVote(boolean isTrial) {
        if (isTrial) {
            follow(term + 1, -1);
            votedFor = node.id;
            askForVotes(false);
            return;
        }
        node.world.say("controller %d is elected", node.id);
        follow(term, node.id);
        majorityAtMs = node.nowMs();
        fetchedAtMs.clear();
        log = log.inTerm(term);
        int ofTerm = term;
        others.keySet().forEach(id -> tell(id, other -> other.observe(ofTerm, node.id), answer -> {}));
    }

    private boolean vote(int candidate, int ofTerm, Metadata itsLog, boolean isTrial) {
        observe(ofTerm, -1);
        if (ofTerm < term || itsLog.isBehind(log) || leader == node.id || hasFetched) {
            return false;
        }
        if (!isTrial && leader < 0 && votedFor < 0) {
            votedFor = candidate;
        }
        return isTrial || votedFor == candidate;
    }

    private void tell(int id, Predicate<Voter> request, Consumer<Answer> onAnswer) {
        Objects.requireNonNull(others.get(id))
                .<Answer>call(
                        id,
                        FETCH_WAIT_MS,
                        (server, on, reply) -> reply.accept(server.voter.answer(request.test(server.voter))),
                        answer -> {
                            observe(answer.term(), answer.leader());
                            onAnswer.accept(answer);
                        },
                        failure -> {});
    }

    private Answer answer(boolean isYes) {
        return new Answer(term, leader, isYes, log, committed);
    }

    private boolean observe(int ofTerm, int itsLeader) {
        int other = itsLeader == node.id ? -1 : itsLeader;
        if (ofTerm > term || (ofTerm == term && leader < 0 && other >= 0)) {
            follow(ofTerm, other);
        }
        return true;
    }

    private void follow(int newTerm, int newLeader) {
        votedFor = newTerm == term ? votedFor : -1;
        term = newTerm;
        leader = newLeader;
        hasFetched = false;
        standAtMs =
                node.nowMs() + (leader < 0 ? ELECTION_MS + node.world.random.nextInt(ELECTION_MS) : FETCH_TIMEOUT_MS);
        while (!waiters.isEmpty()) {
            waiters.remove().onEnd().accept(false);
        }
        wake();
        fetches.close();
        fetch();
    }

    private void fetch() {
        if (leader < 0 || leader == node.id || fetches.isBusy()) {
            return;
        }
        Answer own = answer(true);
        fetches.<Answer>call(
                leader,
                FETCH_WAIT_MS,
                (server, on, reply) -> server.voter.onFetch(node.id, own, reply),
                this::onFetched,
                this::onFetchFailed);
    }

    private void onFetched(Answer answer) {
        refusals = 0;
        observe(answer.term(), answer.leader());
        if (!answer.isYes() || answer.term() != term) {
            node.later(RETRY_MS, this::fetch);
            return;
        }
        hasFetched = true;
        standAtMs = node.nowMs() + FETCH_TIMEOUT_MS;
        hasControllerUntilMs = answer.committed().term() == term ? standAtMs : 0;
        contact = new Contact(leader, node.nowMs(), false);
        log = answer.log();
        commit(answer.committed());
        fetch();
    }

    private void onFetchFailed(Line.Failure failure) {
        if (contact != null && contact.id() == leader && node.nowMs() - contact.atMs() < ENDED_WITHIN_MS) {
            contact = new Contact(leader, contact.atMs(), true);
        }
        refusals = failure == Line.Failure.REFUSED ? refusals + 1 : 0;
        if (refusals == REFUSALS && hasFetched && node.world.isEarly) {
            onLeaderGone(term, leader);
        }
        node.later(failure == Line.Failure.REFUSED ? RETRY_MS : RETRY_MS / 5, this::fetch);
    }

    private void onFetch(int id, Answer its, Consumer<Answer> reply) {
        observe(its.term(), -1);
        if (leader != node.id || its.term() != term) {
            reply.accept(answer(false));
            return;
        }
        majorityAtMs = node.nowMs();
        fetchedAtMs.put(id, majorityAtMs);
        if (its.log().term() == term) {
            commit(its.log());
        }
        Runnable respond = () -> reply.accept(answer(leader == node.id));
        if (its.log().isBehind(log) || its.committed().isBehind(committed)) {
            respond.run();
            return;
        }
        parked.add(respond);
        node.later(FETCH_WAIT_MS, () -> {
            if (parked.remove(respond)) {
                respond.run();
            }
        });
    }

    private void commit(Metadata upTo) {
        if (committed.isBehind(upTo)) {
            committed = upTo;
            node.world.onCommitted(upTo);
            wake();
            if (node.id != 0) {
                node.later(0, node.broker()::onMetadata);
            }
        }
        while (!waiters.isEmpty() && waiters.element().offset() <= committed.offset()) {
            waiters.remove().onEnd().accept(true);
        }
    }

    private void wake() {
        List<Runnable> waiting = List.copyOf(parked);
        parked.clear();
        waiting.forEach(Runnable::run);
    }
}
