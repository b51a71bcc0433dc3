package io.highwater.broker.observe.http;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServerRequest;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Reads the bodies of questions from other brokers. Only bytes that have arrived count: a client that announces a long
 * body and sends nothing takes no room. When all bodies together are too long, the connection of the oldest unfinished
 * one is closed. Any thread.
 */
final class QuestionReader {
    /** One question is no longer than this. */
    static final int MOST_BYTES = 4 << 20;

    /** Of all questions that are arriving or being answered. */
    static final int MOST_BYTES_TOGETHER = 4 * MOST_BYTES;

    /** The longest time that a question may take to arrive. */
    private static final long MOST_MS = 10_000;

    /** The oldest first. Guarded by this. */
    private final Set<Question> arriving = new LinkedHashSet<>();

    /** Of the questions that are arriving or being answered. Guarded by this. */
    private int bytesTogether;

    /** One question; its room is free again once it is {@link #answered}. */
    static final class Question {
        private final HttpConnection connection;
        private final Buffer body = Buffer.buffer();

        /** Guarded by the reader. */
        private int bytes;

        Question(HttpConnection connection) {
            this.connection = connection;
        }

        String text() {
            return body.toString();
        }
    }

    /** On the request's event loop. Fails if the question does not arrive. */
    Future<Question> read(Vertx vertx, HttpServerRequest request) {
        Question question = new Question(request.connection());
        synchronized (this) {
            arriving.add(question);
        }
        long timer = vertx.setTimer(MOST_MS, late -> request.connection().close());
        request.handler(piece -> {
            if (makeRoom(question, piece.length())) {
                question.body.appendBuffer(piece);
            }
        });
        return request.end().map(question).onComplete(read -> {
            vertx.cancelTimer(timer);
            arrived(question);
            if (read.failed()) {
                answered(question);
            }
        });
    }

    synchronized void answered(Question question) {
        bytesTogether -= question.bytes;
        question.bytes = 0;
    }

    private synchronized void arrived(Question question) {
        arriving.remove(question);
    }

    /** False if the question has been given up. */
    private synchronized boolean makeRoom(Question question, int bytes) {
        if (!arriving.contains(question)) {
            return false;
        }
        question.bytes += bytes;
        bytesTogether += bytes;
        while (bytesTogether > MOST_BYTES_TOGETHER && !arriving.isEmpty()) {
            Question oldest = arriving.iterator().next();
            arriving.remove(oldest);
            answered(oldest);
            oldest.connection.close().onFailure(Answers::wentAway);
        }
        return arriving.contains(question);
    }
}
