package io.highwater.benchmark.nodes;

import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.locks.LockSupport;

/**
 * A program behind a network device that returns each IP packet after a delay. So TCP has real round trips, which a
 * proxy would hide. Many kernels have no netem. Its standard input and output are the kernel's TUN device.
 */
public final class DelayLine {
    static final String DEVICE = "delay";

    /** More wait in the device's queue. */
    private static final int MAX_HELD_PACKETS = 20_000;

    private static final int MAX_PACKET_BYTES = 1 << 17;

    /** Java cannot call ioctl. With the offloads, a packet has up to 64 KiB and no checksum, which saves most of the CPU. */
    private static final String OPEN_DEVICE = """
            my ($TUNSETIFF, $IFF_TUN, $IFF_NO_PI, $IFF_VNET_HDR) = (0x400454ca, 0x1, 0x1000, 0x4000);
            my ($TUNSETOFFLOAD, $TUN_F_CSUM, $TUN_F_TSO4) = (0x400454d0, 0x1, 0x2);
            my $request = pack("Z16 S x22", shift, $IFF_TUN | $IFF_NO_PI | $IFF_VNET_HDR);
            open(STDIN, "+<", "/dev/net/tun") && open(STDOUT, ">&", 0) or die "cannot open /dev/net/tun: $!";
            ioctl(STDIN, $TUNSETIFF, $request) or die "cannot make a TUN device: $!";
            ioctl(STDIN, $TUNSETOFFLOAD, $TUN_F_CSUM | $TUN_F_TSO4) or die "cannot set the offloads: $!";
            exec(@ARGV) or die "cannot run $ARGV[0]: $!";
            """;

    private static final class Packet {
        final byte[] bytes;
        final long dueNanos;

        Packet(byte[] bytes, long dueNanos) {
            this.bytes = bytes;
            this.dueNanos = dueNanos;
        }
    }

    private DelayLine() {}

    /** Makes the device in the command's network namespace, and serves it. */
    static List<String> command(int delayMs) {
        return List.of(
                "perl",
                "-e",
                OPEN_DEVICE,
                DEVICE,
                Workspace.javaTool("java"),
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:-UsePerfData",
                "-cp",
                System.getProperty("java.class.path"),
                DelayLine.class.getName(),
                Integer.toString(delayMs));
    }

    /** Takes the delay in milliseconds. Runs until it is killed. */
    public static void main(String[] words) throws IOException, InterruptedException {
        long delayNanos = Long.parseLong(words[0]) * 1_000_000;
        BlockingQueue<Packet> held = new ArrayBlockingQueue<>(MAX_HELD_PACKETS);
        Thread reader = new Thread(() -> hold(held, delayNanos));
        reader.setDaemon(true);
        reader.start();
        try (OutputStream out = new FileOutputStream(FileDescriptor.out)) {
            while (true) {
                Packet packet = held.take();
                while (packet.dueNanos - System.nanoTime() > 0) {
                    LockSupport.parkNanos(packet.dueNanos - System.nanoTime());
                }
                out.write(packet.bytes);
            }
        }
    }

    private static void hold(BlockingQueue<Packet> held, long delayNanos) {
        byte[] buffer = new byte[MAX_PACKET_BYTES];
        try (InputStream in = new FileInputStream(FileDescriptor.in)) {
            for (int size = in.read(buffer); size > 0; size = in.read(buffer)) {
                held.put(new Packet(Arrays.copyOf(buffer, size), System.nanoTime() + delayNanos));
            }
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException("cannot read the device", e);
        }
    }
}
