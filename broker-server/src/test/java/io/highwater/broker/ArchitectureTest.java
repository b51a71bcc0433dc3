package io.highwater.broker;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaCall;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMethodCall;
import com.tngtech.archunit.core.domain.properties.HasOwner;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.ArchRule;
import io.highwater.broker.boot.HighwaterMain;
import io.highwater.broker.cli.Commands;
import io.highwater.broker.partition.LogMaintenance;
import io.highwater.broker.partition.Partition;
import io.highwater.storage.segment.Segment;
import java.io.File;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Which package may use which. Runs here because this module sees all others except the console. */
class ArchitectureTest {
    private static final String ROOT = "io.highwater.";
    private static final JavaClasses CLASSES = new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .importPackages("io.highwater");

    private static final Set<String> CHANGES_ROLE = Set.of("lead", "follow", "assign", "stop", "close", "abandon");

    private static final String[] KAFKA_SERVER_MODULES = {
        "org.apache.kafka.raft..",
        "org.apache.kafka.metadata..",
        "org.apache.kafka.controller..",
        "org.apache.kafka.image..",
        "org.apache.kafka.coordinator..",
        "org.apache.kafka.storage..",
        "org.apache.kafka.server.."
    };

    @Test
    void replicationKnowsOnlyTheJdk() {
        check(noClasses()
                .that()
                .resideInAPackage(ROOT + "replication..")
                .should()
                .dependOnClassesThat()
                .resideOutsideOfPackages(ROOT + "replication..", "java.lang..", "java.util", "org.jspecify.."));
    }

    @Test
    void replicationTouchesNoClock() {
        check(noClasses()
                .that()
                .resideInAPackage(ROOT + "replication..")
                .should()
                .callMethod(System.class, "currentTimeMillis")
                .orShould()
                .callMethod(System.class, "nanoTime"));
    }

    @Test
    void wireKnowsKafkaMessagesAndNettyBuffers() {
        check(noClasses()
                .that()
                .resideInAPackage(ROOT + "wire..")
                .should()
                .dependOnClassesThat()
                .resideOutsideOfPackages(
                        ROOT + "wire..",
                        "java..",
                        "org.jspecify..",
                        "org.apache.kafka.common..",
                        "org.apache.kafka.clients..",
                        "io.netty.."));
    }

    @Test
    void storageKnowsTheRecordFormat() {
        check(noClasses()
                .that()
                .resideInAPackage(ROOT + "storage..")
                .should()
                .dependOnClassesThat()
                .resideOutsideOfPackages(
                        ROOT + "storage..", "java..", "org.jspecify..", "org.apache.kafka.common..", "org.slf4j.."));
    }

    @Test
    void aCompactionReachesFilesOnlyThroughLeases() {
        check(noClasses()
                .that()
                .resideInAnyPackage(ROOT + "storage.compaction..", ROOT + "broker.cleaner..")
                .should()
                .dependOnClassesThat()
                .belongToAnyOf(Files.class, File.class, FileChannel.class));
        check(noClasses()
                .that()
                .resideOutsideOfPackages(ROOT + "storage.segment..", ROOT + "storage.log..")
                .should()
                .callMethod(Segment.class, "path"));
    }

    /** It fails in a chroot whose root is no mount point. */
    @Test
    void nothingLooksForTheMountPointOfADirectory() {
        check(noClasses().should().callMethod(Files.class, "getFileStore", Path.class));
    }

    @Test
    void kafkaServerModulesStayBehindTheTwoFacades() {
        check(noClasses()
                .that()
                .resideOutsideOfPackages(ROOT + "controlplane..", ROOT + "coordination..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(KAFKA_SERVER_MODULES));
    }

    /** The other packages of the control plane work with Kafka's server modules, whose types must not get out. */
    @Test
    void theControlPlaneIsUsedThroughItsFacade() {
        check(noClasses()
                .that()
                .resideOutsideOfPackage(ROOT + "controlplane..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        ROOT + "controlplane.controller..",
                        ROOT + "controlplane.image..",
                        ROOT + "controlplane.quorum..",
                        ROOT + "controlplane.session.."));
        check(noClasses()
                .that()
                .resideOutsideOfPackages(ROOT + "controlplane..", ROOT + "broker.boot..", ROOT + "broker.cli..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(ROOT + "controlplane.boot..", ROOT + "controlplane.format.."));
    }

    @Test
    void theFacadesKnowNothingOfOurs() {
        for (String facade : new String[] {"controlplane", "coordination"}) {
            check(noClasses()
                    .that()
                    .resideInAPackage(ROOT + facade + "..")
                    .should()
                    .dependOnClassesThat(new OursExcept(facade)));
        }
    }

    @Test
    void arrowsInsideTheBrokerPointForward() {
        String broker = ROOT + "broker.";
        forbid(broker + "net..", broker + "boot..");
        forbid(broker + "api..", broker + "boot..", broker + "net..", broker + "peer..", broker + "http..");
        forbid(broker + "peer..", broker + "boot..", broker + "net..", broker + "api..", broker + "http..");
        forbid(
                broker + "security..",
                broker + "boot..",
                broker + "net..",
                broker + "api..",
                broker + "peer..",
                broker + "http..");
        forbid(broker + "fencing..", broker + "boot..", broker + "net..", broker + "http..");
        forbid(broker + "inspection..", broker + "boot..", broker + "net..", broker + "api..", broker + "partition..");
        for (String asked : List.of("status..", "lint..")) {
            forbid(
                    broker + asked,
                    broker + "boot..",
                    broker + "net..",
                    broker + "api..",
                    broker + "peer..",
                    broker + "http..",
                    broker + "plugin..");
        }
        forbid(broker + "http..", broker + "boot..", broker + "net..", broker + "api..", broker + "plugin..");
        forbid(
                broker + "replicas..",
                broker + "boot..",
                broker + "net..",
                broker + "api..",
                broker + "peer..",
                broker + "http..");
        forbid(
                broker + "cleaner..",
                broker + "boot..",
                broker + "net..",
                broker + "api..",
                broker + "peer..",
                broker + "http..");
        forbid(
                broker + "partition..",
                broker + "replicas..",
                broker + "boot..",
                broker + "net..",
                broker + "api..",
                broker + "peer..",
                broker + "http..");
        forbid(
                broker + "disk..",
                broker + "boot..",
                broker + "net..",
                broker + "api..",
                broker + "partition..",
                broker + "replicas..",
                broker + "peer..",
                broker + "http..");
        forbid(
                broker + "config..",
                broker + "boot..",
                broker + "net..",
                broker + "api..",
                broker + "partition..",
                broker + "replicas..",
                broker + "peer..",
                broker + "disk..",
                broker + "metrics..",
                broker + "http..");
        forbid(
                broker + "metrics..",
                broker + "boot..",
                broker + "net..",
                broker + "api..",
                broker + "partition..",
                broker + "replicas..",
                broker + "peer..",
                broker + "disk..",
                broker + "http..");
    }

    /** Roles come from the metadata log alone: one thread of {@code broker.replicas} gives them in its order. */
    @Test
    void onlyReplicasChangesWhatAPartitionIs() {
        DescribedPredicate<JavaMethodCall> changesRole = DescribedPredicate.describe(
                "changes the role of a partition",
                call -> (call.getTargetOwner().isEquivalentTo(Partition.class)
                                || call.getTargetOwner().isEquivalentTo(LogMaintenance.class))
                        && CHANGES_ROLE.contains(call.getName()));
        check(noClasses()
                .that()
                .resideOutsideOfPackages(ROOT + "broker.replicas..", ROOT + "broker.partition..")
                .should()
                .callMethodWhere(changesRole)
                .orShould()
                .callConstructorWhere(JavaCall.Predicates.target(
                        HasOwner.Predicates.With.owner(JavaClass.Predicates.equivalentTo(Partition.class)))));
    }

    @Test
    void onlyTheNetworkPackagesKnowNetty() {
        check(noClasses()
                .that()
                .resideInAPackage(ROOT + "broker..")
                .and()
                .resideOutsideOfPackages(
                        ROOT + "broker.net..",
                        ROOT + "broker.peer..",
                        ROOT + "broker.security..",
                        ROOT + "broker.http..",
                        ROOT + "broker.boot..",
                        ROOT + "broker.metrics..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.netty..", "io.vertx.core.net..", "io.vertx.core.buffer.."));
    }

    @Test
    void whatIsShownIsDecidedWithoutVertx() {
        check(noClasses()
                .that()
                .resideInAnyPackage(ROOT + "broker.inspection..", ROOT + "broker.status..", ROOT + "broker.lint..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.netty..", "io.vertx.."));
    }

    @Test
    void onlyMetricsKnowsTheLibraryForIt() {
        check(noClasses()
                .that()
                .resideOutsideOfPackage(ROOT + "broker.metrics..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.prometheus.."));
    }

    /** Others count in fields of their own, which cost nothing before there is a registry. */
    @Test
    void onlyMetricsHasMeters() {
        check(noClasses()
                .that()
                .resideOutsideOfPackages(ROOT + "broker.metrics..", ROOT + "broker.boot..", ROOT + "testkit..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.micrometer.."));
    }

    @Test
    void packagesHaveNoCycles() {
        check(slices().matching(ROOT + "(**)")
                .should()
                .beFreeOfCycles()
                .ignoreDependency(HighwaterMain.class, Commands.class));
    }

    @Test
    void noPackageIsForEverything() {
        check(noClasses().should().resideInAnyPackage("..common..", "..util..", "..utils..", "..core.."));
    }

    private static void forbid(String from, String... targets) {
        check(noClasses()
                .that()
                .resideInAPackage(from)
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(targets));
    }

    private static void check(ArchRule rule) {
        rule.allowEmptyShould(true).check(CLASSES);
    }

    /** Any class of the project outside one of its modules. */
    private static final class OursExcept extends DescribedPredicate<JavaClass> {
        private final String own;

        OursExcept(String module) {
            super("are ours, outside " + module);
            this.own = ROOT + module;
        }

        @Override
        public boolean test(JavaClass type) {
            return type.getPackageName().startsWith("io.highwater")
                    && !type.getPackageName().startsWith(own);
        }
    }
}
