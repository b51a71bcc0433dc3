package io.highwater.cli.local;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.OutputStream;
import java.io.StringReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;

/** Takes the place of a node, or of the demo's clients: it says that it is ready, and waits. */
public final class StandInNode {
    /** So that a failed test leaves no process for long. */
    private static final int MAX_IDLE_MS = 300_000;

    private StandInNode() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> System.out.println("clean stop")));
        StopFile.watch(() -> System.exit(0));
        if (!List.of(arguments).contains("start")) {
            System.out.println("All clients work.");
            Thread.sleep(MAX_IDLE_MS);
            return;
        }
        Properties settings = new Properties();
        settings.load(new StringReader(Files.readString(Path.of(ClusterFolder.SETTINGS))));
        int port = Integer.parseInt(settings.getProperty("highwater.http.port"));
        try (ServerSocket server = new ServerSocket(port, 10, InetAddress.getLoopbackAddress())) {
            server.setSoTimeout(MAX_IDLE_MS);
            while (true) {
                answer(server.accept());
            }
        }
    }

    private static void answer(Socket socket) {
        try (socket) {
            socket.getOutputStream().write("HTTP/1.0 200 OK\r\nContent-Length: 0\r\n\r\n".getBytes(UTF_8));
            socket.getInputStream().transferTo(OutputStream.nullOutputStream());
        } catch (IOException e) {
            System.out.println(e);
        }
    }
}
