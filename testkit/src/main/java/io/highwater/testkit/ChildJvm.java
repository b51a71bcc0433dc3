package io.highwater.testkit;

import io.highwater.scheduling.Clock;
import io.highwater.scheduling.Threads;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A process that runs {@link ChildMain}. Its log goes to this JVM's standard error. Any thread. */
final class ChildJvm {
    /** Longer than all limits of a start together. Then the child is killed. */
    private static final long MAX_RESPONSE_MINUTES = 3;

    private final Path directory = Directories.temporary();
    private final Process process;

    /** Of the one request that may be open; it has no words if the child has ended. */
    private volatile CompletableFuture<List<String>> response = new CompletableFuture<>();

    private volatile boolean hasEnded;

    ChildJvm() throws IOException {
        try {
            process = ChildCommand.of(directory).redirectErrorStream(true).start();
        } catch (IOException e) {
            Directories.delete(directory);
            throw e;
        }
        Threads.start("highwater-child-output", this::readOutput);
    }

    boolean isAlive() {
        return !hasEnded && process.isAlive();
    }

    long pid() {
        return process.pid();
    }

    /**
     * Waits for the response, also after an interrupt.
     *
     * @throws IllegalStateException if the child refuses
     * @throws UncheckedIOException if it has ended
     */
    synchronized List<String> ask(String verb, List<String> words) {
        response = new CompletableFuture<>();
        try {
            send(verb, words);
            List<String> said = hasEnded
                    ? List.of()
                    : Clock.SYSTEM
                            .completeOnTimeout(response, List.of(), TimeUnit.MINUTES.toMillis(MAX_RESPONSE_MINUTES))
                            .join();
            if (said.isEmpty()) {
                throw new IOException("no response to " + verb);
            }
            if (!said.get(0).equals(ChildMain.DONE)) {
                throw new IllegalStateException(said.get(1));
            }
            return said.subList(1, said.size());
        } catch (IOException e) {
            process.destroyForcibly();
            throw new UncheckedIOException("the brokers' process " + pid() + " has ended, or did not respond", e);
        }
    }

    /** The stream writes a line as a whole, also if two threads send. */
    private void send(String verb, List<String> words) throws IOException {
        process.getOutputStream().write(ChildLines.of(verb, words));
        process.getOutputStream().flush();
    }

    private void onWords(List<String> words) throws IOException {
        switch (words.get(0)) {
            case ChildMain.HEARTBEATS -> JavaHeartbeats.send(words.get(1));
            case ChildMain.WATCH_MEMBER -> ClosedConsumers.watch(words.get(1), words.get(2));
            case ChildMain.IS_MEMBER_CLOSED -> {
                if (ClosedConsumers.contains(words.get(1))) {
                    send(ChildMain.MEMBER_CLOSED, List.of(words.get(1)));
                }
            }
            default -> response.complete(words);
        }
    }

    private void readOutput() {
        try (BufferedReader output = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                if (line.indexOf(ChildLines.MARK) < 0) {
                    System.err.println(line);
                } else {
                    onWords(ChildLines.words(line));
                }
            }
        } catch (IOException killed) {
            // It is reported below.
        }
        hasEnded = true;
        response.complete(List.of());
        System.err.println("The process " + pid() + " with Highwater's brokers has ended with the status "
                + Threads.awaitExit(process));
        Directories.delete(directory);
    }
}
