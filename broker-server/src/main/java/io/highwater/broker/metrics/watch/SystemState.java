package io.highwater.broker.metrics.watch;

/**
 * What the operating system says about a thread.
 *
 * @param letter as {@code ps} shows it: R runs or waits for a processor, S sleeps, D waits for a disk, T is stopped
 * @param pageFaults minor and major ones, since the thread started
 */
record SystemState(char letter, long pageFaults) {
    static final SystemState RUNNING = new SystemState('R', 0);
    static final SystemState SLEEPING = new SystemState('S', 0);

    /** Reads the content of Linux's {@code /proc/PID/task/TID/stat}. */
    static SystemState parse(String stat) {
        // The fields follow the name, which may contain any character.
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", 11);
        return new SystemState(fields[0].charAt(0), Long.parseLong(fields[7]) + Long.parseLong(fields[9]));
    }

    boolean waits() {
        return letter == 'S' || letter == 'D';
    }
}
