package io.highwater.broker.fuzz;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** What Jazzer calls, in the JVM that {@link GuidedFuzzing} starts. It finds the methods by their names. */
public final class JazzerEntry {
    static final String TARGET = "highwater.fuzz.target";
    static final String SCRATCH = "highwater.fuzz.scratch";
    static final String CORPUS = "highwater.fuzz.corpus";

    private static final Duration MAX_CPU_TIME = Duration.ofSeconds(1);
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    private static List<Parser> parsers = List.of();

    private JazzerEntry() {}

    /** Adds the seeds to the corpus, which Jazzer reads afterwards. */
    public static void fuzzerInitialize() throws Exception {
        new SilentLog().begin();
        parsers = FuzzTarget.valueOf(System.getProperty(TARGET)).parsers(Path.of(System.getProperty(SCRATCH)));
        for (int parser = 0; parser < parsers.size(); parser++) {
            List<Input> seeds = parsers.get(parser).seeds();
            for (int seed = 0; seed < seeds.size(); seed++) {
                Files.write(
                        Path.of(System.getProperty(CORPUS), "seed-" + parser + "-" + seed),
                        seeds.get(seed).encode(parser));
            }
        }
    }

    /** Whatever this throws is a finding. */
    public static void fuzzerTestOneInput(byte[] encoded) throws Exception {
        if (encoded.length < Input.HEADER_BYTES) {
            return;
        }
        Parser parser = parsers.get(Byte.toUnsignedInt(encoded[0]) % parsers.size());
        Input input = Input.decode(encoded);
        // The first call that takes a path also instruments its classes.
        for (int call = 0; call < 2; call++) {
            long beforeNs = THREADS.getCurrentThreadCpuTime();
            parser.check(input);
            if (THREADS.getCurrentThreadCpuTime() - beforeNs <= MAX_CPU_TIME.toNanos()) {
                return;
            }
        }
        throw new AssertionError(parser.name() + " needs more than " + MAX_CPU_TIME.toMillis()
                + " ms of CPU time for an input of " + input.sizeBytes() + " bytes");
    }
}
