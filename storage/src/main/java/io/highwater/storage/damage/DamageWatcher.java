package io.highwater.storage.damage;

/** Has suspicious parts of one log checked, and gets its findings. Called on any thread; must return quickly. */
public interface DamageWatcher {
    /** Does nothing. */
    DamageWatcher NONE = new DamageWatcher() {};

    /** The segment with this offset could not be read. */
    default void onReadFailed(long offset, String cause) {}

    /** Readers ask for this offset again and again, as if they could not use what they get. */
    default void onReadRepeated(long offset) {}

    /** A check has added to the known damage. */
    default void onFound(Damage damage) {}

    /** A check has found the history of leader epochs wrong; the log's owner should call {@code correctEpochs}. */
    default void onWrongEpochs() {}

    /** Whether even new records are checked, on any thread. If so, {@link #onReadChecked} follows. */
    default boolean checksEveryRead() {
        return false;
    }

    /** Whether the next read of old records should go to a thread that {@link #mayCheckRead}. */
    default boolean isCheckDue() {
        return false;
    }

    /** Whether the caller's thread may check what it reads now. If so, {@link #onReadChecked} follows. */
    default boolean mayCheckRead() {
        return false;
    }

    /** A read of so many bytes was checked. */
    default void onReadChecked(int sizeBytes) {}
}
