package io.highwater.itests.tiering;

import io.highwater.itests.rig.Ports;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Stands between a broker and its S3 server on loopback. It refuses some requests, or lets all bytes crawl. */
final class FaultyS3Proxy implements AutoCloseable {
    private static final int CHUNK_BYTES = 4096;
    private static final String SLOW_DOWN = "<Error><Code>SlowDown</Code><Message>Later</Message></Error>";
    private static final Pattern LENGTH = Pattern.compile("(?im)^content-length: *(\\d+)");

    private final int serverPort;
    private final int refusedOneIn;
    private final long nanosPerByte;
    private final ServerSocket listener;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();
    private final Map<String, Integer> requestsByMethod = new ConcurrentHashMap<>();
    private final Set<String> refusedMethods = ConcurrentHashMap.newKeySet();

    /**
     * Begins to listen.
     *
     * @param refusedOneIn every so manyth request of each method gets 503
     * @param bytesPerSecond of each connection and direction
     */
    FaultyS3Proxy(URI server, int refusedOneIn, long bytesPerSecond) throws IOException {
        this.serverPort = server.getPort();
        this.refusedOneIn = refusedOneIn;
        this.nanosPerByte = TimeUnit.SECONDS.toNanos(1) / bytesPerSecond;
        listener = new ServerSocket(Ports.free(1).get(0), 50, InetAddress.getLoopbackAddress());
        var unused = threads.submit(this::accept);
    }

    URI endpoint() {
        return URI.create("http://127.0.0.1:" + listener.getLocalPort());
    }

    Set<String> refusedMethods() {
        return Set.copyOf(refusedMethods);
    }

    @Override
    public void close() throws IOException {
        listener.close();
        threads.shutdownNow();
        for (Socket socket : open) {
            socket.close();
        }
    }

    private boolean accept() throws IOException {
        while (true) {
            Socket client = listener.accept();
            open.add(client);
            var unused = threads.submit(() -> serve(client));
        }
    }

    private boolean serve(Socket client) throws IOException {
        try (client;
                Socket server = new Socket(InetAddress.getLoopbackAddress(), serverPort)) {
            client.setTcpNoDelay(true);
            server.setTcpNoDelay(true);
            var unused = threads.submit(() -> pass(server.getInputStream(), client.getOutputStream(), Long.MAX_VALUE));
            InputStream in = new BufferedInputStream(client.getInputStream());
            while (true) {
                String head = headOf(in);
                Matcher length = LENGTH.matcher(head);
                long bodyBytes = length.find() ? Long.parseLong(length.group(1)) : 0;
                String method = head.substring(0, head.indexOf(' '));
                if (requestsByMethod.merge(method, 1, Integer::sum) % refusedOneIn == 0) {
                    refusedMethods.add(method);
                    in.skipNBytes(bodyBytes);
                    write(
                            client,
                            "HTTP/1.1 503 Slow Down\r\nContent-Length: " + SLOW_DOWN.length() + "\r\n\r\n" + SLOW_DOWN);
                } else {
                    write(server, head);
                    pass(in, server.getOutputStream(), bodyBytes);
                }
            }
        }
    }

    private static String headOf(InputStream in) throws IOException {
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n", Math.max(0, head.length() - 4)) < 0) {
            int next = in.read();
            if (next < 0) {
                throw new EOFException();
            }
            head.append((char) next);
        }
        return head.toString();
    }

    private boolean pass(InputStream from, OutputStream to, long sizeBytes) throws IOException {
        byte[] chunk = new byte[CHUNK_BYTES];
        for (long left = sizeBytes; left > 0; ) {
            int count = from.read(chunk, 0, (int) Math.min(left, chunk.length));
            if (count < 0) {
                throw new EOFException();
            }
            LockSupport.parkNanos(count * nanosPerByte);
            to.write(chunk, 0, count);
            left -= count;
        }
        return true;
    }

    private static void write(Socket socket, String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(StandardCharsets.ISO_8859_1));
    }
}
