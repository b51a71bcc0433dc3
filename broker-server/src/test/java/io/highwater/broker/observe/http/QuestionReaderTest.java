package io.highwater.broker.observe.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class QuestionReaderTest {
    private final Vertx vertx = Vertx.vertx();
    private final QuestionReader questions = new QuestionReader();
    private final List<Socket> sockets = new ArrayList<>();
    private final int port = wait(vertx.createHttpServer()
                    .requestHandler(request -> questions.read(vertx, request).onSuccess(question -> {
                        questions.answered(question);
                        request.response().end();
                    }))
                    .listen(0, "127.0.0.1"))
            .actualPort();

    @AfterEach
    void close() throws IOException {
        for (Socket each : sockets) {
            each.close();
        }
        wait(vertx.close());
    }

    @Test
    void whatIsAnnouncedAndNotSentTakesNoRoom() throws Exception {
        for (int i = 0; i < 8; i++) {
            ask(QuestionReader.MOST_BYTES, 1);
        }

        assertThat(status(ask(QuestionReader.MOST_BYTES, QuestionReader.MOST_BYTES)))
                .isEqualTo("HTTP/1.1 200 OK");
    }

    @Test
    void theOldestUnfinishedQuestionMakesRoomForAnother() throws Exception {
        Socket oldest = ask(QuestionReader.MOST_BYTES, QuestionReader.MOST_BYTES - 1);
        for (int i = 0; i < 3; i++) {
            ask(QuestionReader.MOST_BYTES, QuestionReader.MOST_BYTES - 1);
        }

        Socket another = ask(6, 5); // with it, one byte too many has arrived, in whatever order they are read

        assertThat(oldest.getInputStream().read()).isEqualTo(-1);
        another.getOutputStream().write(0);
        assertThat(status(another)).isEqualTo("HTTP/1.1 200 OK");
    }

    private Socket ask(int announcedBytes, int sentBytes) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(10_000);
        sockets.add(socket);
        socket.getOutputStream()
                .write(("POST / HTTP/1.1\r\nHost: localhost\r\nContent-Length: " + announcedBytes + "\r\n\r\n")
                        .getBytes(US_ASCII));
        socket.getOutputStream().write(new byte[sentBytes]);
        return socket;
    }

    private static String status(Socket socket) throws IOException {
        return new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII)).readLine();
    }

    private static <T> T wait(Future<T> future) {
        return future.toCompletionStage()
                .toCompletableFuture()
                .orTimeout(10, TimeUnit.SECONDS)
                .join();
    }
}
