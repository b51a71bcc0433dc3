package io.highwater.storage.system;

import java.lang.reflect.Constructor;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.slf4j.LoggerFactory;

/**
 * Asks Windows for its messages, through an inner exception of the JDK. Unlike a native call, the factory for
 * serialization needs no option of the JVM, which the test kit could not set.
 */
final class WindowsMessages {
    private WindowsMessages() {}

    /** Without the full stop, which some parts of the JDK remove. */
    static List<String> of(List<Integer> errorNumbers) {
        List<String> messages = new ArrayList<>();
        try {
            Class<?> exception = Class.forName("sun.nio.fs.WindowsException");
            Class<?> factory = Class.forName("sun.reflect.ReflectionFactory");
            Constructor<?> fromNumber =
                    (Constructor<?>) factory.getMethod("newConstructorForSerialization", Class.class, Constructor.class)
                            .invoke(
                                    factory.getMethod("getReflectionFactory").invoke(null),
                                    exception,
                                    exception.getDeclaredConstructor(int.class));
            for (int number : errorNumbers) {
                String message = ((Exception) fromNumber.newInstance(number)).getMessage();
                messages.add(Objects.toString(message, "").replaceFirst("[.\\s]+$", ""));
            }
        } catch (ReflectiveOperationException e) {
            LoggerFactory.getLogger(WindowsMessages.class)
                    .warn("With this JDK, the errors {} of Windows are not recognized: {}", errorNumbers, e.toString());
        }
        return messages;
    }
}
