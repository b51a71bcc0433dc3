package io.highwater.cli.apply;

import io.highwater.scheduling.Clock;
import io.highwater.scheduling.Retry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.ApiError;

/**
 * Sends batches of changes, and repeats those that fail for a reason that can pass. Each can be repeated without harm.
 *
 * @param patienceMs for a batch of which nothing passes
 * @param progress gets a line after each of several batches
 */
public record BatchSender(Route route, long patienceMs, Consumer<String> progress) {
    private static final long PAUSE_MS = 500;

    /** The way to the controller. */
    public interface Route {
        /** Returns the response. */
        ApiMessage ask(AbstractRequest.Builder<?> request) throws IOException, InterruptedException;
    }

    /** Sends one request, and returns the outcome of each item in their order. */
    interface Exchange<T> {
        List<ApiError> run(List<T> items) throws IOException, InterruptedException;
    }

    <R> R ask(AbstractRequest.Builder<?> request, Class<R> response) throws IOException, InterruptedException {
        return response.cast(route.ask(request));
    }

    /** A refusal stops no other batch. */
    <T> void send(
            String what,
            List<List<T>> batches,
            boolean validateOnly,
            Exchange<T> exchange,
            BiConsumer<T, ApiError> refused)
            throws IOException, InterruptedException {
        for (int at = 0; at < batches.size(); at++) {
            send(batches.get(at), exchange, refused);
            if (batches.size() > 1) {
                progress.accept((validateOnly ? "checked " : "sent ") + (at + 1) + " of " + batches.size()
                        + " requests for " + what);
            }
        }
    }

    private <T> void send(List<T> batch, Exchange<T> exchange, BiConsumer<T, ApiError> refused)
            throws IOException, InterruptedException {
        Retry retry = Retry.every(PAUSE_MS, patienceMs, Clock.SYSTEM);
        Retry.Pauses pauses = retry.begin();
        for (List<T> left = batch; !left.isEmpty(); ) {
            List<ApiError> errors = exchange.run(left);
            if (errors.stream().anyMatch(ApiError::isSuccess)) { // as under a quota of mutations
                pauses = retry.begin();
            }
            boolean repeats = errors.stream().anyMatch(BatchSender::mayPass) && pauses.pause();
            List<T> again = new ArrayList<>();
            for (int at = 0; at < left.size(); at++) {
                if (repeats && mayPass(errors.get(at))) {
                    again.add(left.get(at));
                } else if (errors.get(at).isFailure()) {
                    refused.accept(left.get(at), errors.get(at));
                }
            }
            left = again;
        }
    }

    private static boolean mayPass(ApiError error) {
        return error.error().exception() instanceof RetriableException;
    }
}
