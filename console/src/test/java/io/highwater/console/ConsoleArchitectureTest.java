package io.highwater.console;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import org.junit.jupiter.api.Test;

/** What the console may know of the broker. The broker knows nothing of it: it finds the console by its interface. */
class ConsoleArchitectureTest {
    private static final String CONSOLE = "io.highwater.console";
    private static final JavaClasses CLASSES = new ClassFileImporter().importPath("target/classes");

    @Test
    void theConsoleReadsWhatTheBrokerShows() {
        noClasses()
                .that()
                .resideInAPackage(CONSOLE + "..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "io.highwater.broker.boot..",
                        "io.highwater.broker.net..",
                        "io.highwater.broker.replicas..",
                        "io.highwater.storage.log..")
                .check(CLASSES);
    }

    @Test
    void answersAreMergedWithoutVertx() {
        classes()
                .that()
                .resideInAnyPackage(CONSOLE + ".view..", CONSOLE + ".why..")
                .should()
                .onlyDependOnClassesThat()
                .resideOutsideOfPackages("io.netty..", "io.vertx..")
                .check(CLASSES);
    }

    @Test
    void packagesHaveNoCycles() {
        slices().matching(CONSOLE + ".(*)..").should().beFreeOfCycles().check(CLASSES);
    }
}
