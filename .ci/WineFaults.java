import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;

/** Shows without Highwater the faults of Wine 8 that its tests meet: {@code wine java.exe .ci/WineFaults.java}. */
@SuppressWarnings("DefaultPackage")
final class WineFaults {
    private WineFaults() {}

    public static void main(String[] arguments) throws Exception {
        deleteOpenFile();
        acceptAfterReset();
        readAfterReset();
        writeToFullSocket();
        closeUnderWriter();
        ExecutorService threads = Executors.newCachedThreadPool();
        for (Future<Boolean> each :
                threads.invokeAll(Collections.<Callable<Boolean>>nCopies(4, WineFaults::closeSelectors))) {
            each.get();
        }
        threads.shutdown();
        System.out.println("closing selectors has not crashed the JVM");
    }

    private static void deleteOpenFile() throws IOException {
        Path file = Files.createTempFile("open", "");
        FileChannel open = FileChannel.open(file);
        Files.delete(file);
        System.out.println("a deleted file that is open keeps its name: " + Files.exists(file));
        open.close();
    }

    private static void acceptAfterReset() throws IOException {
        try (ServerSocketChannel server = listen()) {
            try (SocketChannel client = SocketChannel.open(server.getLocalAddress())) {
                client.socket().setSoLinger(true, 0);
            }
            server.accept().close();
        } catch (IOException e) {
            System.out.println("after a client's reset: " + e);
        }
    }

    private static void readAfterReset() throws IOException {
        try (ServerSocketChannel server = listen()) {
            SocketChannel client = SocketChannel.open(server.getLocalAddress());
            try (SocketChannel accepted = server.accept()) {
                client.socket().setSoLinger(true, 0);
                client.close();
                System.out.println("a read after a reset does not fail, but returns "
                        + accepted.socket().getInputStream().read());
            } catch (SocketException expected) {
                System.out.println("a read after a reset fails, as it should");
            }
        }
    }

    /** Windows takes all of a write or nothing, and the JDK counts on that if it writes an array of buffers. */
    private static void writeToFullSocket() throws Exception {
        byte[] sent = new byte[10 << 20];
        new Random(1).nextBytes(sent);
        ByteBuffer out = ByteBuffer.allocateDirect(sent.length).put(sent).flip();

        try (ServerSocketChannel server = listen();
                SocketChannel client = SocketChannel.open(server.getLocalAddress());
                SocketChannel accepted = server.accept()) {
            accepted.configureBlocking(false);
            accepted.socket().setSendBufferSize(8_192);
            FutureTask<byte[]> read =
                    new FutureTask<>(() -> client.socket().getInputStream().readNBytes(sent.length));
            new Thread(read).start();
            while (out.hasRemaining()) {
                accepted.write(new ByteBuffer[] {out});
            }
            System.out.println("the first byte that a full socket has changed: " + Arrays.mismatch(sent, read.get()));
        }
    }

    private static void closeUnderWriter() throws Exception {
        try (ServerSocketChannel server = listen()) {
            Socket client = new Socket("127.0.0.1", server.socket().getLocalPort());
            Thread writer = new Thread(new FutureTask<>(() -> {
                client.getOutputStream().write(new byte[50 << 20]);
                return true;
            }));
            writer.setDaemon(true);
            writer.start();
            writer.join(2_000);
            client.close();
            writer.join(2_000);
            System.out.println("a writer still waits after its socket was closed: " + writer.isAlive());
        }
    }

    /** Each is closed by another thread than the one that has polled it. */
    private static boolean closeSelectors() throws Exception {
        for (int i = 0; i < 3_000; i++) {
            try (ServerSocketChannel server = listen();
                    Selector selector = Selector.open()) {
                server.configureBlocking(false).register(selector, SelectionKey.OP_ACCEPT);
                new Thread(new FutureTask<>(() -> {
                            int ready = selector.select(1);
                            Thread.sleep(3);
                            return ready;
                        }))
                        .start();
                Thread.sleep(2);
            }
        }
        return true;
    }

    private static ServerSocketChannel listen() throws IOException {
        return ServerSocketChannel.open().bind(new InetSocketAddress("127.0.0.1", 0));
    }
}
