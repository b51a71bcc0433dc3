package io.highwater.benchmark.nodes;

import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/**
 * A program that shows one file through FUSE, and delays each write while a flag file exists. Many kernels have no device
 * that does so. Its standard input and output are the kernel's FUSE device.
 */
public final class SlowFile {
    static final int DELAY_MS = 200;

    private static final int MAX_WRITE_BYTES = 1 << 20;
    private static final int PAGE_BYTES = 4096;
    private static final int REQUEST_HEADER_BYTES = 40;
    private static final int RESPONSE_HEADER_BYTES = 16;
    private static final int WRITE_HEADER_BYTES = 40;
    private static final int ENOSYS = 38;

    // Operations of the protocol.
    private static final int FORGET = 2;
    private static final int GETATTR = 3;
    private static final int OPEN = 14;
    private static final int READ = 15;
    private static final int WRITE = 16;
    private static final int INIT = 26;
    private static final int INTERRUPT = 36;

    private final FileChannel file;
    private final Path flag;
    private final ByteBuffer request = buffer();
    private final ByteBuffer response = buffer();

    private SlowFile(FileChannel file, Path flag) {
        this.file = file;
        this.flag = flag;
    }

    /** Mounts {@code image} on the file {@code target}, and serves it. */
    static List<String> command(Path image, Path target, Path flag) {
        String script =
                "exec 3<>/dev/fuse && mount -i -t fuse -o fd=3,rootmode=100000,user_id=0,group_id=0 slow \"$0\" && exec \"$@\" <&3 >&3";
        return List.of(
                "sh",
                "-c",
                script,
                target.toString(),
                Workspace.javaTool("java"),
                "-Xmx32m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                SlowFile.class.getName(),
                image.toString(),
                flag.toString());
    }

    /** Takes the image and the flag. Runs until it is killed or unmounted. */
    public static void main(String[] words) throws IOException, InterruptedException {
        try (FileChannel file = FileChannel.open(Path.of(words[0]), StandardOpenOption.READ, StandardOpenOption.WRITE);
                FileChannel in = new FileInputStream(FileDescriptor.in).getChannel();
                FileChannel out = new FileOutputStream(FileDescriptor.out).getChannel()) {
            new SlowFile(file, Path.of(words[1])).serve(in, out);
        }
    }

    private void serve(FileChannel in, FileChannel out) throws IOException, InterruptedException {
        while (in.read(request.clear()) > 0) {
            int operation = request.flip().getInt(4);
            if (operation != FORGET && operation != INTERRUPT) {
                response.clear().position(RESPONSE_HEADER_BYTES);
                int error = answer(operation);
                response.putInt(0, response.position()).putInt(4, -error).putLong(8, request.getLong(8));
                out.write(response.flip());
            }
        }
    }

    /** Writes the body of the response, and returns the error. The kernel does without what is not supported. */
    private int answer(int operation) throws IOException, InterruptedException {
        switch (operation) {
            case INIT -> { // version 7.31, no read-ahead, large writes, default queues
                response.putInt(7).putInt(31).putInt(0).putInt(1 << 5 | 1 << 22).putInt(0);
                response.putInt(MAX_WRITE_BYTES)
                        .putInt(1)
                        .putShort((short) (MAX_WRITE_BYTES / PAGE_BYTES))
                        .put(new byte[34]);
            }
            case GETATTR -> { // not cached; inode and size; no times; a regular file with one link
                response.put(new byte[16]).putLong(1).putLong(file.size()).put(new byte[44]);
                response.putInt(0100600).putInt(1).put(new byte[20]);
            }
            case OPEN -> response.putLong(0).putInt(1).putInt(0); // without the page cache
            case READ -> file.read(response.limit(RESPONSE_HEADER_BYTES + sizeBytes()), offset());
            case WRITE -> {
                Thread.sleep(Files.exists(flag) ? DELAY_MS : 0);
                response.putInt(file.write(request.position(REQUEST_HEADER_BYTES + WRITE_HEADER_BYTES), offset()))
                        .putInt(0);
            }
            default -> {
                return ENOSYS;
            }
        }
        return 0;
    }

    private long offset() {
        return request.getLong(REQUEST_HEADER_BYTES + 8);
    }

    private int sizeBytes() {
        return request.getInt(REQUEST_HEADER_BYTES + 16);
    }

    private static ByteBuffer buffer() {
        return ByteBuffer.allocateDirect(MAX_WRITE_BYTES + PAGE_BYTES).order(ByteOrder.nativeOrder());
    }
}
