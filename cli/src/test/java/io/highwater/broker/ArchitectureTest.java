package io.highwater.broker;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaCall;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaMethodCall;
import com.tngtech.archunit.core.domain.PackageMatcher;
import com.tngtech.archunit.core.domain.properties.HasOwner;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import io.highwater.broker.boot.HighwaterMain;
import io.highwater.broker.partition.LogMaintenance;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.peer.PeerRequest;
import io.highwater.broker.security.SaslLogins;
import io.highwater.cli.Commands;
import io.highwater.cli.logging.Logging;
import io.highwater.controlplane.SteadyTime;
import io.highwater.coordination.runtime.CoordinatorTime;
import io.highwater.scheduling.Clock;
import io.highwater.storage.segment.Segment;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.Timer;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.coordinator.group.GroupShardBuilder;
import org.apache.kafka.raft.RaftClients;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which package may use which. Runs here because this module sees all others. */
class ArchitectureTest {
    private static final String ROOT = "io.highwater.";

    private static final Map<String, List<String>> ALLOWED = readLayers();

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

    /** The classes outside {@code scheduling} that make a pool. */
    private static final List<String> OWN_POOLS = List.of(
            // Kafka's coordinator needs its own class of pool, which measures the tasks.
            "coordination.group.GroupEngine");

    /** The classes outside {@code scheduling} that set a timer without a clock. */
    private static final List<String> OWN_TIMERS = List.of(
            // It measures how late the timers of an event loop really are.
            "broker.metrics.LoopMetrics");

    /** The classes and packages that take {@code Clock.SYSTEM} instead of the clock of a node. */
    private static final List<String> ON_THE_MACHINES_CLOCK = List.of(
            // The hosts of nodes, and programs that run without one.
            "broker.boot.NodeHost",
            "cli",
            "tiering.rebuild",
            // A node that has broken down must stop, whatever its clock does.
            "broker.boot.StopRequest",
            // They share their times with Kafka's quorum, coordinators and logins, whose timers stay real.
            "controlplane",
            "coordination",
            "broker.net.LoginHandler",
            "broker.peer.PeerLogin",
            "broker.security.SaslExchange",
            // Others judge by real time: the kernel the age of pages and files, a peer a certificate, and a server a
            // call.
            "storage",
            "broker.security.TlsEngines",
            "tiering.store",
            // They measure real durations and rates.
            "broker.metrics");

    private static JavaClasses classes;

    @BeforeAll
    static void importClasses() throws IOException {
        classes = new ClassFileImporter()
                .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                .withImportOption(location -> !location.contains("-tests.jar"))
                .importUrls(
                        Collections.list(ArchitectureTest.class.getClassLoader().getResources("io/highwater")));
    }

    /** They take about 200 MB, which each full collection in later tests would have to walk. */
    @AfterAll
    static void forgetClasses() {
        classes = new ClassFileImporter().importClasses();
    }

    @Test
    void replicationKnowsOnlyTheJdk() {
        check(noClasses()
                .that()
                .resideInAPackage(ROOT + "replication..")
                .should()
                .dependOnClassesThat()
                .resideOutsideOfPackages(
                        ROOT + "replication..",
                        "java.lang..",
                        "java.util",
                        "java.util.function",
                        "java.util.stream",
                        "org.jspecify.."));
    }

    @Test
    void withoutTheLockOnlyALogViewLeadsToSegments() {
        String atStart = "LogLoader|DamageAtStart|LeaderEpochRepair|LogLifecycle";
        String ofOwner =
                "PartitionLog|LogWriter|WritePreparation|LogTruncation|LogRetention|RetentionPolicy|FutureTimestamps|LogInvariants";
        Set<String> returnSegments = Set.of("first", "active", "all", "from", "floor", "higher", "higherWithAborted");
        check(noClasses()
                .that()
                .haveNameNotMatching(ROOT + "storage.log.(LogView|SegmentList|" + atStart + "|" + ofOwner + ")")
                .should()
                .accessTargetWhere(DescribedPredicate.describe(
                        "a method of SegmentList that returns segments",
                        access -> access.getTargetOwner().getName().equals(ROOT + "storage.log.SegmentList")
                                && returnSegments.contains(access.getName()))));
    }

    /** Kafka loads it from the jar of its module. Only for S3 does it also get that of {@code scheduling}. */
    @Test
    void theBuiltInStoreNeedsNoOtherModule() {
        check(noClasses()
                .that()
                .resideInAPackage(ROOT + "tiering.store..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage(ROOT + "storage.."));
        check(noClasses()
                .that()
                .resideInAPackage(ROOT + "tiering.store..")
                .and()
                .haveNameNotMatching(".*\\.(S3Calls|StoreProbe)(\\$.*)?")
                .should()
                .dependOnClassesThat()
                .resideInAPackage(ROOT + "scheduling.."));
    }

    /** Its timers stand when the wall clock goes back. Logins compare it with the expiry of tokens. */
    @Test
    void noLibraryGetsKafkasOwnTime() {
        ArchRule rule = noClasses()
                .that()
                .doNotBelongToAnyOf(SteadyTime.class, CoordinatorTime.class, SaslLogins.class)
                .should()
                .accessField(Time.class, "SYSTEM");
        check(rule);
        rule.check(new ClassFileImporter().importClasses(RaftClients.class, GroupShardBuilder.class));
    }

    @ParameterizedTest
    @ValueSource(strings = {"coordination.delivery", "broker.cluster.balance.plan"})
    void decisionsKnowOnlyTheJdkAndNoClock(String name) {
        check(noClasses()
                .that()
                .resideInAPackage(ROOT + name)
                .should()
                .dependOnClassesThat()
                .resideOutsideOfPackages(
                        ROOT + name,
                        ROOT + "replication",
                        "java.lang..",
                        "java.util",
                        "java.util.function",
                        "java.util.stream",
                        "org.jspecify..")
                .orShould()
                .dependOnClassesThat()
                .belongToAnyOf(System.class));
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
                .and()
                .haveNameNotMatching(ROOT + "storage.codec.(Lz4|Snappy|Zstd)Decoder")
                .should()
                .dependOnClassesThat()
                .resideOutsideOfPackages(
                        ROOT + "storage..",
                        ROOT + "scheduling",
                        "java..",
                        "org.jspecify..",
                        "org.apache.kafka.common..",
                        "org.slf4j.."));
    }

    @Test
    void aCompactionReachesFilesOnlyThroughLeases() {
        check(noClasses()
                .that()
                .resideInAnyPackage(ROOT + "storage.compaction..", ROOT + "broker.replicas.cleaner..")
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
    void kafkaServerModulesStayBehindTheirFacades() {
        check(noClasses()
                .that()
                .resideOutsideOfPackages(ROOT + "controlplane..", ROOT + "coordination..", ROOT + "tiering..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(KAFKA_SERVER_MODULES));
    }

    @Test
    void eachPackageHasARule() {
        assertThat(classes.stream()
                        .filter(type -> !type.getSimpleName().equals("package-info"))
                        .map(ArchitectureTest::layerOf)
                        .distinct())
                .containsExactlyInAnyOrderElementsOf(ALLOWED.keySet());
    }

    @Test
    void aPackageUsesOnlyWhatItsRuleAllows() {
        Map<String, Set<String>> usable = new HashMap<>();
        assertThat(classes.stream()
                        .filter(type -> !type.isEquivalentTo(HighwaterMain.class))
                        .flatMap(type -> type.getDirectDependenciesFromSelf().stream())
                        .filter(use -> use.getTargetClass().getPackageName().startsWith(ROOT))
                        .filter(use -> !usable.computeIfAbsent(
                                        layerOf(use.getOriginClass()), ArchitectureTest::usableBy)
                                .contains(layerOf(use.getTargetClass())))
                        .map(Dependency::getDescription))
                .isEmpty();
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
                .resideOutsideOfPackages(ROOT + "broker.replicas", ROOT + "broker.partition..")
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
                .resideInAnyPackage(ROOT + "broker..", ROOT + "cli..")
                .and()
                .resideOutsideOfPackages(
                        ROOT + "broker.net..",
                        ROOT + "broker.peer..",
                        ROOT + "broker.replicas.fetcher..",
                        ROOT + "broker.security..",
                        ROOT + "broker.observe.http..",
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
                .resideInAnyPackage(
                        ROOT + "broker.inspection..", ROOT + "broker.observe.status..", ROOT + "broker.observe.lint..")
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

    /** Others count in fields of their own, which cost nothing before there is a registry. A copy has its own. */
    @Test
    void onlyMetricsHasMeters() {
        check(noClasses()
                .that()
                .resideOutsideOfPackages(ROOT + "broker.metrics..", ROOT + "broker.boot..", ROOT + "testkit..")
                .and()
                .doNotHaveSimpleName("FollowMetrics")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.micrometer.."));
    }

    @Test
    void handlersCallNoOtherBrokerThemselves() {
        check(noClasses()
                .that()
                .resideInAPackage(ROOT + "broker.api..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(ROOT + "broker.peer..", ROOT + "broker.replicas.fetcher.."));
    }

    /** The commands see the node, and the node sees none of them. */
    @Test
    void theCommandsAreInTheirOwnModuleAndNothingElseIs() {
        for (JavaClass type : classes) {
            boolean isCommand = layerOf(type).startsWith("cli") || type.isEquivalentTo(HighwaterMain.class);
            String source = type.getSource().orElseThrow().getUri().toString();
            assertThat(source.contains("/cli/target/")).as(source).isEqualTo(isCommand);
        }
    }

    @Test
    void packagesHaveNoCycles() {
        checkNoCycles(ROOT + "(**)");
    }

    /** A folder of the broker is a layer, with all packages in it. */
    @Test
    void foldersHaveNoCycles() {
        checkNoCycles(ROOT + "broker.(*)..");
    }

    /** As {@code slices().matching}, which would compile the pattern anew for each dependency. */
    private static void checkNoCycles(String pattern) {
        PackageMatcher matcher = PackageMatcher.of(pattern);
        SliceAssignment byPackage = new SliceAssignment() {
            @Override
            public SliceIdentifier getIdentifierOf(JavaClass type) {
                return matcher.match(type.getPackageName())
                        .map(match -> SliceIdentifier.of(match.getGroup(1)))
                        .orElse(SliceIdentifier.ignore());
            }

            @Override
            public String getDescription() {
                return pattern;
            }
        };
        check(slices().assignedFrom(byPackage)
                .should()
                .beFreeOfCycles()
                .ignoreDependency(HighwaterMain.class, Commands.class)
                .ignoreDependency(HighwaterMain.class, Logging.class));
    }

    @Test
    void onlyTheMemoryBudgetAsksForTheSizeOfTheHeap() {
        check(noClasses()
                .that()
                .resideOutsideOfPackage(ROOT + "broker.limits.memory")
                .should()
                .callMethod(Runtime.class, "maxMemory"));
    }

    @Test
    void onlySchedulingMakesThreadsAndPools() {
        checkOutsideScheduling("makes a thread or a pool", ArchitectureTest::makesThreads, OWN_POOLS);
    }

    /** With two cores it has one thread, and any task of a test or an application can hold that, or its timer. */
    @Test
    void nothingRunsOnTheCommonPool() {
        check(noClasses()
                .that()
                .resideOutsideOfPackage(ROOT + "harness")
                .should()
                .accessTargetWhere(
                        DescribedPredicate.describe("uses the common pool", ArchitectureTest::usesCommonPool)));
    }

    /** Otherwise it evicts on the common pool. */
    @Test
    void eachCacheNamesItsExecutor() {
        assertThat(classes.stream()
                        .flatMap(type -> type.getCodeUnits().stream())
                        .filter(code -> callsCaffeine(code, "newBuilder") && !callsCaffeine(code, "executor"))
                        .map(JavaCodeUnit::getFullName))
                .isEmpty();
    }

    @Test
    void onlySchedulingReadsTheSystemsTime() {
        checkOutsideScheduling(
                "reads the system's time, or sets a timer by it", ArchitectureTest::readsSystemTime, OWN_TIMERS);
    }

    @Test
    void aNodeGetsItsClockFromItsHost() {
        checkOutsideScheduling(
                "takes the machine's clock",
                access -> access.getTargetOwner().isEquivalentTo(Clock.class)
                        && access.getName().equals("SYSTEM"),
                ON_THE_MACHINES_CLOCK);
    }

    /** Also fails for an exception that nothing needs any more. */
    private static void checkOutsideScheduling(String what, Predicate<JavaAccess<?>> does, List<String> exceptions) {
        List<JavaAccess<?>> found = classes.stream()
                .filter(type -> !Set.of("scheduling", "harness").contains(layerOf(type)))
                .flatMap(type -> type.getAccessesFromSelf().stream())
                .filter(does)
                .toList();
        assertThat(found)
                .filteredOn(access -> exceptions.stream().noneMatch(exception -> isIn(access, exception)))
                .as("code that %s", what)
                .map(JavaAccess::getDescription)
                .isEmpty();
        assertThat(exceptions).allMatch(exception -> found.stream().anyMatch(access -> isIn(access, exception)));
    }

    private static boolean isIn(JavaAccess<?> access, String classOrPackage) {
        return access.getOriginOwner().getName().matches(ROOT + classOrPackage + "([.$].*)?");
    }

    /** Asks the JVM for supertypes, because the classes of libraries are not imported. */
    private static boolean makesThreads(JavaAccess<?> access) {
        JavaClass owner = access.getTargetOwner();
        if (owner.getPackageName().equals(ROOT + "scheduling")) {
            return false;
        }
        if (access.getName().equals("<init>")) {
            boolean mayBeOne = owner.getName().matches(".*(Thread|Executor|Pool|Timer)");
            return mayBeOne
                    && Stream.of(Thread.class, ExecutorService.class, Timer.class)
                            .anyMatch(kind -> kind.isAssignableFrom(owner.reflect()));
        }
        return is(access, "java.util.concurrent.Executors", "new.*")
                || is(access, "java.lang.Thread", "of(Platform|Virtual)|startVirtualThread")
                || is(access, ".*KafkaThread", "daemon|nonDaemon");
    }

    private static boolean usesCommonPool(JavaAccess<?> access) {
        String futures = "java.util.concurrent.Complet(ableFuture|ionStage)";
        return is(access, futures, "delayedExecutor|orTimeout|completeOnTimeout")
                || (is(access, futures, ".*Async")
                        && !access.getTarget().getFullName().contains(Executor.class.getName()))
                || is(access, "java.util.concurrent.ForkJoinPool", "commonPool")
                || is(access, "java.util..*", "parallel.*")
                || is(access, "java.net.http.HttpClient", "sendAsync")
                || is(access, "java.lang.Process(Handle)?", "onExit");
    }

    private static boolean readsSystemTime(JavaAccess<?> access) {
        return is(access, "java.lang.System", "nanoTime|currentTimeMillis")
                || is(access, "java.time..*", "now|system|systemUTC|systemDefaultZone")
                || is(access, "io.vertx.core..*", "setTimer|setPeriodic|timer")
                || is(access, ".*", "scheduleAtFixedRate|scheduleWithFixedDelay");
    }

    private static boolean is(JavaAccess<?> access, String owner, String name) {
        return access.getName().matches(name)
                && access.getTargetOwner().getName().matches(owner);
    }

    private static boolean callsCaffeine(JavaCodeUnit code, String method) {
        return code.getMethodCallsFromSelf().stream().anyMatch(call -> is(call, ".*\\.Caffeine", method));
    }

    /**
     * Pauses grow by {@code Backoff}. Only {@code replication}, which knows no other module, has its own, and the
     * timeouts of elections grow by another factor.
     */
    @ParameterizedTest
    @ValueSource(strings = {"storage", "control-plane", "coordination", "tiering", "broker-server", "console", "cli"})
    void nobodyWritesABackOff(String module) throws IOException {
        String wait = "(backoff|retry|pause|delay)\\w*";
        Pattern doubling = Pattern.compile("(?i)2 \\* \\w*" + wait + "|" + wait + " (\\*=? 2|<<)");
        try (Stream<Path> files = Files.walk(Path.of("..", module, "src/main/java"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                assertThat(Files.readAllLines(file).stream().filter(line -> line.contains("2") || line.contains("<<")))
                        .as("%s", file)
                        .noneMatch(doubling.asPredicate());
                if (!file.endsWith("ElectionTimeouts.java")) {
                    assertThat(Files.readString(file).contains("ExponentialBackoff"))
                            .as("%s uses Kafka's backoff", file)
                            .isFalse();
                }
            }
        }
    }

    /** Fetchers and commands have connections of their own. */
    @Test
    void onlyPeerRequestBuildsRequestsAboutRecords() {
        check(noClasses()
                .that()
                .resideInAnyPackage(ROOT + "broker..", ROOT + "console..")
                .and()
                .resideOutsideOfPackage(ROOT + "broker.replicas.fetcher")
                .and()
                .doNotBelongToAnyOf(PeerRequest.class)
                .should()
                .callConstructor(ListOffsetsRequestData.class)
                .orShould()
                .callConstructor(FetchRequestData.class)
                .orShould()
                .callConstructor(ProduceRequestData.class));
    }

    /** The exceptions read into direct buffers, which need none of the JDK. */
    @Test
    void storageReadsAndWritesChannelsThroughFileBytes() {
        check(noClasses()
                .that()
                .resideInAPackage(ROOT + "storage..")
                .and()
                .haveNameNotMatching(".*\\.(FileBytes|SegmentReader|UncachedFile|ColdPages)")
                .should()
                .callCodeUnitWhere(DescribedPredicate.describe(
                        "reads or writes a FileChannel",
                        call -> call.getTargetOwner().isEquivalentTo(FileChannel.class)
                                && call.getName().matches("read|write"))));
    }

    @Test
    void noPackageIsForEverything() {
        check(noClasses().should().resideInAnyPackage("..common..", "..util..", "..utils..", "..core.."));
    }

    private static void check(ArchRule rule) {
        rule.allowEmptyShould(true).check(classes);
    }

    private static Map<String, List<String>> readLayers() {
        Properties layers = new Properties();
        try (InputStream in = ArchitectureTest.class.getResourceAsStream("/layers.properties")) {
            layers.load(in);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return layers.stringPropertyNames().stream()
                .collect(Collectors.toMap(
                        name -> name, name -> List.of(layers.getProperty(name).split(" +"))));
    }

    private static String layerOf(JavaClass type) {
        return type.getPackageName().substring(ROOT.length());
    }

    private static Set<String> usableBy(String layer) {
        Set<String> usable = new HashSet<>(List.of(layer, "scheduling", "text"));
        Deque<String> open = new ArrayDeque<>(usable);
        while (!open.isEmpty()) {
            for (String below : ALLOWED.getOrDefault(open.pop(), List.of())) {
                if (usable.add(below) && !isFacade(layer, below)) {
                    open.push(below);
                }
            }
        }
        return usable;
    }

    /** What the control plane builds on Kafka's server modules must not get out. */
    private static boolean isFacade(String from, String used) {
        return from.matches("(broker|cli)\\b.*")
                && Set.of("controlplane.boot", "controlplane.format").contains(used);
    }
}
