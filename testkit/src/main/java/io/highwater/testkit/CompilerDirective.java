package io.highwater.testkit;

import io.highwater.storage.system.FileRules;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.management.JMException;
import javax.management.JMRuntimeException;
import javax.management.ObjectName;
import org.slf4j.LoggerFactory;

/**
 * Keeps HotSpot's optimising compiler from the JDK's code that loads classes. That code is hot only during a start, and
 * optimising it takes a core for all that time. All other code is compiled as usual.
 */
final class CompilerDirective {
    private static final String DIRECTIVE = """
            [{match: ["java/lang/ClassLoader.*", "java/security/SecureClassLoader*.*", "jdk/internal/loader/*.*",
                      "jdk/internal/jimage/*.*", "jdk/internal/util/jar/*.*", "java/util/jar/*.*",
                      "java/util/zip/ZipFile*.*", "java/util/zip/ZipCoder*.*", "java/net/URL.*",
                      "java/net/URLStreamHandler.*", "java/net/URLClassLoader*.*", "sun/net/www/ParseUtil.*",
                      "sun/net/www/protocol/jar/*.*", "sun/net/www/protocol/file/*.*", "sun/net/util/URLUtil.*",
                      "jdk/internal/org/objectweb/asm/*.*", "jdk/internal/classfile/*.*", "sun/invoke/util/*.*",
                      "java/lang/invoke/MethodType*.*", "java/lang/invoke/MemberName*.*",
                      "java/lang/invoke/InvokerBytecodeGenerator*.*", "java/lang/invoke/LambdaFormEditor*.*"],
              c2: {Exclude: true}}]
            """;

    private CompilerDirective() {}

    /** Returns whether the JVM has taken it. */
    static boolean add() {
        try {
            Path file = Files.createTempFile("highwater-", ".json");
            try {
                Files.writeString(file, DIRECTIVE);
                Object said = ManagementFactory.getPlatformMBeanServer()
                        .invoke(
                                new ObjectName("com.sun.management:type=DiagnosticCommand"),
                                "compilerDirectivesAdd",
                                new Object[] {new String[] {"\"" + file + "\""}},
                                new String[] {String[].class.getName()});
                return String.valueOf(said).contains("added");
            } finally {
                FileRules.deleteIfExists(file);
            }
        } catch (IOException | JMException | JMRuntimeException e) {
            LoggerFactory.getLogger(CompilerDirective.class).debug("this JVM takes no compiler directive", e);
            return false;
        }
    }
}
