package io.highwater.itests.rig;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The tests start hundreds of JVMs, so these neither optimise their code much nor verify it. */
public final class ShortLivedJvm {
    public static final String OPTIONS =
            "-XX:TieredStopAtLevel=1 -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote";

    private ShortLivedJvm() {}

    /** A command that can be extended. It uses the {@link ClassArchive} of the class path, if there is one. */
    public static List<String> command(String classPath, String... arguments) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.add("-XX:+UseSerialGC");
        command.addAll(List.of(OPTIONS.split(" ")));
        command.addAll(new ClassArchive(classPath).options());
        command.addAll(List.of(arguments));
        return command;
    }

    /** For a script that starts the JVM: one option, which names a file with class path and {@link ClassArchive}. */
    public static String optionFile(Program program, Path directory) throws IOException {
        ClassArchive.makeIfDue(program);
        List<String> quoted = new ClassArchive(program.classPath())
                .options().stream().map(option -> '"' + option + '"').toList();
        return "@" + Files.write(directory.resolve(program + ".options"), quoted);
    }

    /** Runs a command, which must end with this status, and returns what it has printed. */
    public static String output(List<String> command, int expectedStatus) {
        try {
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            int status = process.waitFor();
            if (status != expectedStatus) {
                throw new AssertionError("a JVM ended with " + status + ":\n" + printed);
            }
            return printed;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            throw new AssertionError("interrupted", e);
        }
    }
}
