package io.highwater.storage.log;

import java.io.IOException;

/** Runs a log's disk work in the background, and writes the checkpoints of its log directory. */
public interface BackgroundTasks {
    /** Work for a disk worker, done without the partition's lock. */
    @FunctionalInterface
    interface Task {
        /** Does the work; an exception is a failure of the log. */
        void run() throws IOException;
    }

    /**
     * Runs {@code task} on a disk worker.
     *
     * @param what short description for log lines
     */
    void soon(String what, Task task);

    /**
     * Runs {@code task} on a disk worker after a delay; a shutdown may come first, and then it is not run.
     *
     * @param what short description for log lines
     */
    void later(String what, long delayMs, Task task);

    /** As {@link #later}, for the deletion of so many files. It may come sooner if too many files wait. */
    default void deleteLater(String what, long delayMs, int files, Task task) {
        later(what, delayMs, task);
    }

    /**
     * Writes the checkpoints of a log that was truncated. When this returns, no checkpoint may have a recovery point,
     * log start or high watermark above the current one: after a crash, records that are appended from now on would be
     * taken for flushed, or for deleted. Waits for the disk.
     *
     * @throws IOException if they could not be written
     */
    void checkpointShorterLog() throws IOException;

    /**
     * Has the log start offset checkpointed soon: it lies inside a segment now, so that no file name shows it. Does not
     * wait.
     */
    void checkpointLogStart();
}
