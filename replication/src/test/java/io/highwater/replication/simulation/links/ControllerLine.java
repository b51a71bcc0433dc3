package io.highwater.replication.simulation.links;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Sends requests to the active controller, in their order and until one answers. */
final class ControllerLine {
    private static final long FIRST_BACKOFF_MS = 10;
    private static final long MAX_BACKOFF_MS = 500;

    private final Node node;
    private final Line line;
    private final Deque<Runnable> waiting = new ArrayDeque<>();
    private long backoffMs = FIRST_BACKOFF_MS;

    ControllerLine(Node node) {
        this.node = node;
        this.line = new Line(node, Line.Use.CONTROLLER);
    }

    boolean isBusy() {
        return !waiting.isEmpty();
    }

    /** @param request is made anew for each attempt */
    <T> void ask(Supplier<Line.Request<Optional<T>>> request, Consumer<T> onAnswer) {
        waiting.add(() -> line.<Optional<T>>call(
                node.voter.leader(),
                0,
                request.get(),
                answer -> answer.ifPresentOrElse(
                        value -> {
                            backoffMs = FIRST_BACKOFF_MS;
                            waiting.remove();
                            onAnswer.accept(value);
                            send();
                        },
                        this::retry),
                failure -> retry()));
        send();
    }

    /** A request does not wait for a controller that is no longer the active one. */
    void onTick() {
        if (isBusy() && node.voter.leader() >= 0 && node.voter.leader() != line.target()) {
            backoffMs = FIRST_BACKOFF_MS;
            waiting.element().run();
        }
    }

    private void send() {
        if (isBusy() && !line.isBusy()) {
            if (node.voter.leader() < 0) {
                retry();
            } else {
                waiting.element().run();
            }
        }
    }

    private void retry() {
        node.later(backoffMs, this::send);
        backoffMs = Math.min(MAX_BACKOFF_MS, 2 * backoffMs);
    }
}
