package io.highwater.storage.segment;

/**
 * Makes the JVM report an access to a lost mapped page now. Compiled code throws the {@link InternalError} only at the
 * thread's next call into the JVM, which may be in code that drops it, and then a request is never answered. Hot.
 */
final class MappedFaults {
    private MappedFaults() {}

    /**
     * Returns 0, or throws the error if one is pending. Neither the interpreter nor a compiler makes an array of arrays
     * without calling into the JVM, unless it knows the length.
     *
     * @param notNegative any number that is no constant
     */
    static int raise(int notNegative) {
        return new byte[notNegative >>> (Integer.SIZE - 1)][0].length;
    }
}
