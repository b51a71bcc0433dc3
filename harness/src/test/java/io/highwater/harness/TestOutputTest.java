package io.highwater.harness;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

class TestOutputTest {
    @TempDir
    Path folder;

    @Test
    void onlyTheOutputOfAFailingTestIsShownAndTheFileHasAll() {
        Path file = folder.resolve(OneOfTwoFails.class.getName() + ".log");

        assertThat(shown(OneOfTwoFails.class, new TestOutput(folder)))
                .contains("fails()", "the cause", "a warning", file.toString())
                .doesNotContain("an expected error");
        assertThat(file).content().contains("the cause", "an expected error");
    }

    @Test
    void aClassThatFailsBeforeItsTestsShowsTheEndOfItsOutput() {
        assertThat(shown(SetUpFails.class, new TestOutput(folder)))
                .contains("bytes are left out", "the last line")
                .doesNotContain("the first line")
                .hasSizeLessThan(TestOutput.MAX_SHOWN_BYTES + 1000);
    }

    @Test
    void withoutAFolderAllIsShown() {
        assertThat(shown(OneOfTwoFails.class, new TestOutput(null))).contains("the cause", "an expected error");
    }

    private static String shown(Class<?> tests, TestOutput output) {
        PrintStream before = System.out;
        ByteArrayOutputStream shown = new ByteArrayOutputStream();
        PrintStream console = new PrintStream(shown, true, UTF_8);
        System.setOut(console);
        try {
            LauncherFactory.create(LauncherConfig.builder()
                            .enableTestExecutionListenerAutoRegistration(false)
                            .build())
                    .execute(
                            LauncherDiscoveryRequestBuilder.request()
                                    .selectors(selectClass(tests))
                                    .build(),
                            output);
            assertThat(System.out).isSameAs(console);
        } finally {
            System.setOut(before);
        }
        return shown.toString(UTF_8);
    }

    static class OneOfTwoFails {
        @Test
        void passes() {
            System.out.println("an expected error");
        }

        @Test
        void fails() {
            System.out.println("the cause");
            System.err.println("a warning");
            fail();
        }
    }

    static class SetUpFails {
        @BeforeAll
        static void setUp() {
            System.out.println("the first line\n" + "x".repeat(TestOutput.MAX_SHOWN_BYTES) + "\nthe last line");
            fail();
        }

        @Test
        void neverRuns() {
            fail();
        }
    }
}
