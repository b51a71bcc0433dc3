package io.highwater.broker.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A JVM opens files whose names are not ASCII only in a locale that is installed and has such letters. */
@EnabledIf(value = "hasLocale", disabledReason = "needs glibc with the locale C.UTF-8")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs bash")
class LocaleTest {
    private static final String PRINT_LOCALE = "#!/bin/sh\necho \"[$LC_ALL]\"";

    static boolean hasLocale() {
        return Files.isDirectory(Path.of("/usr/lib/locale/C.utf8")) && Files.exists(Path.of("/usr/bin/locale"));
    }

    @ParameterizedTest
    @CsvSource({
        "TERM=dumb, [C.UTF-8]",
        "LANG=C, [C.UTF-8]",
        "LANG=C.UTF-8 LC_ALL=POSIX, [C.UTF-8]",
        "LANG=xx_XX.UTF-8, [C.UTF-8]",
        "LANG=C.UTF-8 LC_TIME=xx_XX.UTF-8, [C.UTF-8]",
        "LANG=C.UTF-8, []"
    })
    void bothCommandsReplaceOnlyALocaleThatDoesNotWork(String given, String used, @TempDir Path directory)
            throws Exception {
        Installation installation = Installation.in(directory);
        Script.executable(directory.resolve("echo/bin/java"), PRINT_LOCALE);
        Script.executable(directory.resolve("wrapper/dists/maven/1/bin/mvn"), PRINT_LOCALE);
        Script.executable(directory.resolve("mvnw"), Files.readString(Script.ROOT.resolve("mvnw")));
        Files.writeString(
                Files.createDirectories(directory.resolve(".mvn/wrapper")).resolve("maven-wrapper.properties"),
                "distributionUrl=maven-bin.zip\ndistributionSha256Sum=1\n");
        List<String> variables = new ArrayList<>(List.of(given.split(" ")));
        variables.add("MAVEN_USER_HOME=" + directory);

        assertThat(installation.echo(variables, "./mvnw").endsWith(0)).contains(used);
        assertThat(installation.echo(variables, "bin/highwater", "version").endsWith(0))
                .contains(used);
    }
}
