package io.highwater.broker.boot;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests single functions of {@code bin/highwater}. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs bash")
class LauncherTest {
    private static final Path LAUNCHER =
            Path.of("../bin/highwater").toAbsolutePath().normalize();

    /** A JVM that refuses {@code -Xtypo}, whose training fails with {@code -Dfails}, and otherwise writes an archive. */
    private static final String TRAINING = """
        echo 1 > built; dist=$PWD; java_in_use=25; jvm=(fake_java); unset HIGHWATER_CACHE
        fake_java() {
            case $* in *-Xtypo* | *-Dfails*train) return 1 ;; esac
            for word; do case $word in -XX:Dump*=* | -XX:SharedArchiveFile=*) echo "${content:-classes}" > "${word#*=}" ;; esac; done
        }
        """;

    @TempDir
    Path directory;

    @Test
    void findsTheVersionOfJavaIfItIsAScript() throws Exception {
        Path java = directory.resolve("java");
        Files.writeString(java, """
            #!/bin/sh
            echo 'Picked up JAVA_TOOL_OPTIONS: -Dname="a b"' >&2
            echo 'openjdk version "25.0.9" 2026-10-17' >&2
            """);
        Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwxr-xr-x"));

        assertThat(bash("java=$PWD/java; major_version \"$(about_java)\"")).isEqualTo("25");
    }

    @Test
    void aNewBuildGetsANewClassArchive() throws Exception {
        bash(TRAINING + "use_archive; java_in_use=26; jvm=(fake_java); use_archive");
        assertThat(bash("ls *.aot | wc -l")).isEqualTo("2");
        bash(TRAINING + "echo 2 > built; use_archive");

        assertThat(bash("ls *.aot")).startsWith("classes-2-").doesNotContain("classes-1-");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "printf cla > $a",
                ": > $a",
                "echo more >> $a",
                "echo Classes > $a",
                "rm $a",
                "rm $a.sum",
                ": > $a.sum"
            })
    void aDamagedClassArchiveIsMadeAgain(String damage) throws Exception {
        bash(TRAINING + "use_archive; a=$(echo *.aot); " + damage);

        assertThat(bash(TRAINING + "use_archive; echo \"${jvm[*]}\"; cat *.aot"))
                .contains("making", "SharedArchiveFile")
                .endsWith("\nclasses");
        assertThat(bash(TRAINING + "use_archive")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "echo new > netty-4.jar",
                "echo longer > netty-4.jar; touch -t 202601010000 *",
                "echo new > storage-1.jar; touch -t 202601010000 *",
                "mv netty-4.jar netty-5.jar",
                "rm netty-4.jar",
                "cp -p netty-4.jar added.jar"
            })
    void aChangedJarGetsANewClassArchive(String change) throws Exception {
        bash("mkdir lib; echo old | tee lib/{broker-server-1,storage-1,netty-4}.jar; touch -t 202601010000 lib/*");
        bash(TRAINING + "use_archive");
        assertThat(bash("mkdir copy; cp -pR lib classes-* copy; cd copy; " + TRAINING + "use_archive"))
                .isEmpty();

        bash("cd lib; " + change);

        assertThat(bash(TRAINING + "use_archive")).contains("making");
        assertThat(bash("ls *.aot")).hasLineCount(1);
    }

    @Test
    void aDamagedClassArchiveThatCannotBeMadeAgainIsNotUsed() throws Exception {
        bash(TRAINING + "use_archive; printf cla > \"$(archive_path)\"");

        assertThat(bash(TRAINING + "jvm+=(-Dfails); use_archive; echo \"${jvm[*]}\""))
                .contains("is damaged", "starting without a class archive")
                .doesNotContain("SharedArchiveFile");
    }

    /** The other node's JVM opens the file again for a flight recording or an agent, and would crash on another archive. */
    @Test
    void anArchiveThatAnotherNodeHasMadeMeanwhileIsUsedAndNotReplaced() throws Exception {
        String otherNodeComesBetween = """
            mv() {
                unset -f mv; mv "$2" mine
                (content=other; use_archive)
                mv mine "$2"; mv "$@"
            }
            """;

        assertThat(bash(TRAINING + otherNodeComesBetween + "use_archive; echo \"${jvm[*]}\"; ls; cat *.aot"))
                .contains("SharedArchiveFile")
                .doesNotContainPattern("\\.aot\\.\\d")
                .endsWith("\nother");
    }

    @Test
    void onlyTheArchivesOfOtherBuildsAreDeleted() throws Exception {
        String[] others = {"classes-2026.csv", "classes-7-8.jsa.mine", "classes-app.jsa", "classes-7-8"};
        bash("touch classes-7-8.{aot,jsa}{,.log,.sum,.failed,.123} " + String.join(" ", others));

        bash(TRAINING + "use_archive");

        assertThat(bash("ls | grep -v '^classes-1-' | grep classes").lines()).containsExactlyInAnyOrder(others);
    }

    @ParameterizedTest
    @CsvSource({
        "25, start, A=1, aot",
        "26, cluster, JAVA_OPTS=-Dname=agent, aot",
        "25, start, CLASSPATH=plugin.jar, aot",
        "25, tool, A=1, jsa",
        "25, start, KAFKA_OPTS=-javaagent:exporter.jar, jsa",
        "25, start, JAVA_TOOL_OPTIONS=-agentlib:jdwp, jsa",
        "25, start, JMX_PORT=9999, jsa",
        "25, start, JAVA_OPTS=--add-opens=java.base/java.lang=ALL-UNNAMED, jsa",
        "25, start, JAVA_OPTS=-XX:+UseZGC, jsa",
        "25, start, HIGHWATER_HEAP=64m, jsa"
    })
    void aNodeGetsLinkedClassesWhereTheJvmAcceptsThem(int java, String command, String variable, String kind)
            throws Exception {
        assertThat(bash(asJava(java) + "export " + variable + "; flags " + command + "; archive_path"))
                .endsWith("." + kind);
    }

    @ParameterizedTest
    @CsvSource({"aot, +", "jsa, -"})
    void onlyOneKindOfArchiveHasLinkedClasses(String kind, String sign) throws Exception {
        String steps = bash("touch a.conf; archive_kind=" + kind + "; training=(echo); run_training a");

        assertThat(steps).contains("-Xshare:dump -XX:" + sign + "AOTClassLinking");
    }

    @ParameterizedTest
    @ValueSource(strings = {"-Xshare:off", "-XX:SharedArchiveFile=a", "-XX:DumpLoadedClassList=a", "-XX:AOTMode=off"})
    void theUsersOwnChoiceOfAnArchiveWins(String option) throws Exception {
        assertThat(bash(TRAINING + "jvm+=(" + option + "); use_archive; echo \"${jvm[*]}\""))
                .isEqualTo("fake_java " + option);
    }

    @ParameterizedTest
    @ValueSource(strings = {"flags start", "fresh() { false; }; prepare"})
    void anOlderJavaGetsOneSentence(String command) throws Exception {
        assertThat(bash(asJava(24) + "java=java; (" + command + "; echo started) || true"))
                .isEqualTo("highwater: Java 25 or later is needed, but java is version 24:"
                        + " install one, or set JAVA_HOME to one");
    }

    @ParameterizedTest
    @CsvSource({
        "java version \"1.8.0_402\", java is version 8",
        "shim: no JDK is selected, prints no version: shim: no JDK is selected"
    })
    void theSentenceSaysWhatJavaHasPrinted(String printed, String said) throws Exception {
        assertThat(bash(asJava(25) + "about_java() { echo '" + printed + "'; }; java=java; (flags start) || true"))
                .contains(said);
    }

    private static String asJava(int version) {
        return "echo 1 > built; dist=$PWD; export HIGHWATER_HEAP=1g; about_java() { echo 'JAVA_VERSION=\"" + version
                + "\"'; }; ";
    }

    @Test
    void aWrongOptionLeavesNoMark() throws Exception {
        assertThat(bash(TRAINING + "jvm+=(-Xtypo); use_archive; ls")).doesNotContain(".failed");
    }

    @Test
    void aFailedTrainingIsRepeatedWithOtherOptionsOrADayLater() throws Exception {
        String failing = TRAINING + "jvm+=(-Dfails); use_archive";
        bash(failing);

        assertThat(bash(failing)).contains("starting without").doesNotContain("making");
        assertThat(bash("touch -t 202001010000 *.failed; " + failing)).contains("making");
        assertThat(bash(TRAINING + "use_archive; echo \"${jvm[*]}\"; ls"))
                .contains("SharedArchiveFile")
                .doesNotContain(".failed");
    }

    @ParameterizedTest
    @CsvSource({
        "JAVA_OPTS=@options, -XX:",
        "KAFKA_OPTS=@options, -XX:",
        "JDK_JAVA_OPTIONS=@options, -XX:",
        "JAVA_OPTS=-XX:VMOptionsFile=options, -XX:",
        "JAVA_TOOL_OPTIONS=-XX:VMOptionsFile=options, -XX:",
        "JAVA_OPTS=-XX:Flags=options, ''"
    })
    void optionsInAFileWinToo(String variable, String prefix) throws Exception {
        Files.writeString(
                directory.resolve("options"),
                "# -Xmx32m\n\"" + prefix + "+UseZGC\"\r\n" + prefix + "MaxHeapSize=300m # not -Xmx33m\n");

        assertThat(bash("unset HIGHWATER_HEAP; " + variable + "; flags; echo \"${jvm[@]}\""))
                .contains("-Xmx300m")
                .doesNotContain("G1", "Serial");
    }

    @Test
    void theTrainingGetsNoAgentFromAFile() throws Exception {
        Files.writeString(directory.resolve("plain"), "\"-Da=b c\"\n");
        Files.writeString(directory.resolve("agent"), "-javaagent:a.jar -Dlogin=a\n");

        assertThat(bash("jvm=(java @plain @agent -Xlog:gc); training_flags; echo \"${training[*]}\""))
                .isEqualTo("java @plain -Dlogin=a");
    }

    @ParameterizedTest
    @CsvSource({
        "'', -Xmx1024m -XX:+UseG1GC, Serial",
        "-XX:+UseSerialGC, -Xmx1024m, G1",
        "-XX:+UseZGC, -Xmx1024m, G1",
        "-Xmx64m, -XX:+UseSerialGC, G1",
        "-XX:MaxRAMPercentage=75, -XX:+UseG1GC, -Xm",
        "-Xms2g, -Xmx2g, -Xms128m",
        "-XX:InitiatingHeapOccupancyPercent=35, -XX:MaxTenuringThreshold=1, OccupancyPercent=65",
        "-Xmn512m, -XX:+UseG1GC, NewSize",
        "-Xmx64m -XX:MaxGCPauseMillis=50, -XX:+UseG1GC, RegionSize"
    })
    void theOptionsOfTheUserWin(String given, String present, String absent) throws Exception {
        String options = bash("unset HIGHWATER_HEAP; available_memory() { echo 3072; }; JAVA_OPTS='" + given
                + "'; flags; echo \"${jvm[@]}\"");

        assertThat(options).contains(present).doesNotContain(absent);
    }

    @ParameterizedTest
    @CsvSource({"64, start, 32m", "128, start, 42m", "6144, start, 2048m", "65536, start, 8192m", "6144, cluster, 1024m"
    })
    void theHeapFollowsTheMemory(int mebibytes, String command, String heap) throws Exception {
        assertThat(bash("available_memory() { echo " + mebibytes + "; }; default_heap " + command))
                .isEqualTo(heap);
    }

    @ParameterizedTest
    @CsvSource({
        "0::/, memory.max, 134217728, 128",
        "0::/, memory.max, max, 4096",
        "0::/system.slice/highwater.service, system.slice/memory.max, 268435456, 256",
        "4:memory:/docker/1, memory/memory.limit_in_bytes, 134217728, 128",
        "4:memory:/, memory/memory.limit_in_bytes, 9223372036854771712, 4096"
    })
    void controlGroupsLimitTheMemory(String group, String file, String limit, String mebibytes) throws Exception {
        bash("mkdir -p proc/self sys/fs/cgroup/{memory,system.slice}");
        Files.writeString(directory.resolve("proc/meminfo"), "MemTotal:  4194304 kB\n");
        Files.writeString(directory.resolve("proc/self/cgroup"), "1:cpu:/\n" + group + "\n");
        Files.writeString(directory.resolve("sys/fs/cgroup/" + file), limit + "\n");

        assertThat(bash("available_memory .")).isEqualTo(mebibytes);
    }

    @Test
    void pluginsComeBehindTheBrokersOwnJars() throws Exception {
        assertThat(bash("CLASSPATH='/my plugins/*'; flags; printf '%s\\n' \"${jvm[@]}\""))
                .contains(".jar:/my plugins/*");
    }

    @Test
    void toolsGetKafkaOptsWithoutTheAgentsOfTheBroker() throws Exception {
        Files.writeString(directory.resolve("release"), "JAVA_VERSION=\"25\"\n");
        bash("mkdir bin; echo 1 > built; cp \"$home\"/bin/* bin; cp \"$home/packaging/kafka-tool\" bin/kafka-topics.sh;"
                + " printf '#!/bin/sh\\necho \"$@\"' > bin/java; chmod +x bin/*");

        String options =
                bash("JAVA_HOME=$PWD KAFKA_OPTS='-Dlogin=jaas.conf -javaagent:exporter.jar' bin/kafka-topics.sh");

        assertThat(options).contains("-Dlogin=jaas.conf").doesNotContain("javaagent");
    }

    @Test
    void aCloneFetchesKafkasToolsOnceAndOnlyForATool() throws Exception {
        Files.writeString(directory.resolve("release"), "JAVA_VERSION=\"25\"\n");
        bash("mkdir bin console; cp \"$home\"/bin/* bin; touch -t 202001010000 pom.xml console/pom.xml;"
                + " printf '#!/bin/sh\\necho \"$@\"' | tee mvnw > bin/java; chmod +x mvnw bin/*");
        String run =
                "unset HIGHWATER_MVN; JAVA_HOME=$PWD; . bin/highwater; prepare() { :; }; use_archive() { :; }; run ";

        assertThat(bash(run + "start")).doesNotContain("fetching", "target/tools");
        assertThat(bash(run + "kafka-topics.sh --list")).contains("fetching").endsWith("kafka-topics.sh --list");
        assertThat(bash(run + "kafka-acls")).contains("target/tools/lib/*").doesNotContain("fetching", "find:");
        assertThat(bash("touch -t 203701010000 console/pom.xml; " + run + "kafka-acls"))
                .contains("fetching");
    }

    @Test
    void helpBeginsWithWhatACommandIsFor() throws Exception {
        assertThat(bash("usage \"$1\"")).startsWith("highwater: ");
    }

    /** Runs commands with the functions of the launcher, and returns their output. $1 is the launcher. */
    private String bash(String commands) throws IOException, InterruptedException {
        Process bash = new ProcessBuilder("bash", "-c", ". \"$1\"; " + commands, "bash", LAUNCHER.toString())
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String printed = new String(bash.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(bash.waitFor()).as(printed).isZero();
        return printed.strip();
    }
}
