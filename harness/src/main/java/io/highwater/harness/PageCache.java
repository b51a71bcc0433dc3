package io.highwater.harness;

import java.nio.file.Path;

/** Takes files out of Linux's page cache, as the system does when other files need the room. */
public final class PageCache {
    /** Calls pidfd_open, and then process_madvise with MADV_PAGEOUT for each mapping of a file below the directory. */
    private static final String PAGE_OUT = """
            my ($pid, $directory) = @ARGV;
            my $process = syscall(434, 0 + $pid, 0);
            open(MAPS, "<", "/proc/$pid/maps") or die $!;
            for (<MAPS>) {
                next unless index($_, " $directory/") >= 0 && /^(\\w+)-(\\w+)/;
                my $range = pack("QQ", hex $1, hex($2) - hex($1));
                syscall(440, $process, $range, 1, 21, 0) >= 0 or $!{ENOMEM} or die $!;
            }
            """;

    private PageCache() {}

    /** Writes the files below a directory to the disk, and evicts their pages unless a process has them mapped. */
    public static void evict(Path directory) {
        Shell.run(
                "for f in \"$0\"/*; do [ ! -s \"$f\" ] || { sync \"$f\" && dd if=\"$f\" iflag=nocache count=0; }"
                        + " || [ ! -e \"$f\" ] || exit 1; done",
                directory);
    }

    /** Also evicts the pages that this process has mapped. Needs root and perl. */
    public static void evict(Path directory, long pid) {
        Shell.run("sync -f \"$0\" && perl -e '" + PAGE_OUT + "' " + pid + " \"$0\"", directory);
        evict(directory);
    }
}
