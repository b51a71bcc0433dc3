package io.highwater.benchmark;

import io.highwater.benchmark.nodes.OpenClients;
import io.highwater.benchmark.report.Headlines;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import joptsimple.OptionException;
import joptsimple.OptionParser;
import joptsimple.OptionSet;
import org.jspecify.annotations.Nullable;

/**
 * The command line, which {@code bin/benchmark --help} explains.
 *
 * @param results the file that keeps the results of the outages
 * @param settings more for the nodes of this checkout, each as NAME=VALUE
 * @param profiles the directory for flight recordings of the nodes
 * @param whyPrintOnly why the figures are not written to the documents; null if they are
 */
record BenchmarkOptions(
        Sections factors,
        List<Section> sections,
        CostsSection costs,
        boolean withTestKit,
        boolean withBaseline,
        boolean withHighwater,
        @Nullable Path results,
        OutagesSection.Choice outages,
        @Nullable Path against,
        @Nullable Path data,
        List<String> settings,
        @Nullable Path profiles,
        int port,
        boolean list,
        @Nullable String whyPrintOnly) {

    /** With these, the brokers or the producers do not have their usual settings. */
    private static final List<String> TUNING = List.of(
            OpenClients.PRODUCER_VARIABLE,
            "JAVA_OPTS",
            "HIGHWATER_HEAP",
            "JAVA_TOOL_OPTIONS",
            "JDK_JAVA_OPTIONS",
            "_JAVA_OPTIONS",
            "KAFKA_OPTS",
            "KAFKA_HEAP_OPTS",
            "KAFKA_JVM_PERFORMANCE_OPTS",
            "KAFKA_GC_LOG_OPTS",
            "KAFKA_JMX_OPTS",
            "KAFKA_JMX_PORT",
            "JMX_PORT",
            "KAFKA_LOG4J_ROOT_LOGLEVEL",
            "KAFKA_LOG4J_LOGGERS",
            "EXTRA_ARGS");

    /** Throws {@link IllegalArgumentException} with a message for the user. */
    static BenchmarkOptions parse(Map<String, String> environment, String... words) {
        OptionParser parser = new OptionParser(false);
        Stream.of("against", "data", "length", "size", "port", "set", "profile", "product", "results")
                .forEach(name -> parser.accepts(name).withRequiredArg());
        parser.accepts("print");
        parser.accepts("list");
        OpenClients.producerSettings(environment); // fails before any node starts
        try {
            OptionSet given = parser.parse(words);
            Sections factors = new Sections(factor(given, "length"), factor(given, "size"));
            List<String> names = given.nonOptionArguments().stream()
                    .map(Object::toString)
                    .flatMap(name -> name.equals(Headlines.NAME) ? Headlines.SECTIONS.stream() : Stream.of(name))
                    .toList();
            Path against = path(given, "against");
            if (against != null && !Files.isExecutable(against.resolve("bin/highwater"))) {
                throw new IllegalArgumentException(
                        "--against takes a checkout, but " + against + " has no bin/highwater");
            }
            if (against != null && names.contains(TestKitSection.NAME)) {
                throw new IllegalArgumentException(TestKitSection.NAME + " does not take --against");
            }
            List<Section> sections = choose(factors.all(), names);
            checkOneProduct(given, names, sections);
            OutagesSection.Choice outages = OutagesSection.Choice.of(names, factors.length());
            if (given.has("results") && outages.rows().isEmpty()) {
                throw new IllegalArgumentException("--results is only for the section " + OutagesSection.NAME);
            }
            Optional<String> tuning = tuning(given, environment);
            if (given.has("results") && tuning.isPresent()) {
                throw new IllegalArgumentException(
                        "--results keeps only figures with default settings, but " + tuning.get());
            }
            return new BenchmarkOptions(
                    factors,
                    sections,
                    CostsSection.of(names, factors),
                    names.contains(TestKitSection.NAME),
                    !"highwater".equals(given.valueOf("product")),
                    !"kafka".equals(given.valueOf("product")),
                    path(given, "results"),
                    outages,
                    against,
                    path(given, "data"),
                    settings(given),
                    path(given, "profile"),
                    firstPort(given),
                    given.has("list"),
                    reasonToPrint(given, names, environment));
        } catch (OptionException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    /** The command that repeats a section, without the paths of this machine. */
    String command(Section section) {
        return command(String.join(" ", names(section)));
    }

    String command(String names) {
        return "bin/benchmark"
                + (against == null ? "" : " --against DIR")
                + (data == null ? "" : " --data DIR")
                + (factors.length() == 1 ? "" : " --length " + factors.length())
                + (factors.size() == 1 ? "" : " --size " + factors.size())
                + " " + names;
    }

    private List<String> names(Section chosen) {
        Section whole = choose(factors.all(), List.of(chosen.name())).get(0);
        return whole.scenarios().size() == chosen.scenarios().size()
                ? List.of(chosen.name())
                : chosen.scenarios().stream()
                        .map(scenario -> chosen.name() + "/" + scenario.name())
                        .toList();
    }

    private static List<Section> choose(List<Section> all, List<String> names) {
        List<String> known = new ArrayList<>(OutagesSection.names());
        known.addAll(CostsSection.names());
        known.add(TestKitSection.NAME);
        List<Section> chosen = new ArrayList<>();
        for (Section section : all) {
            known.add(section.name());
            List<Section.Scenario> scenarios = new ArrayList<>();
            for (Section.Scenario scenario : section.scenarios()) {
                String name = section.name() + "/" + scenario.name();
                known.add(name);
                if (names.isEmpty() || names.contains(section.name()) || names.contains(name)) {
                    scenarios.add(scenario);
                }
            }
            if (!scenarios.isEmpty()) {
                chosen.add(section.with(scenarios));
            }
        }
        for (String name : names) {
            if (!known.contains(name)) {
                throw new IllegalArgumentException("no section or scenario '" + name + "': --list prints them");
            }
        }
        return chosen;
    }

    private static @Nullable String reasonToPrint(
            OptionSet given, List<String> names, Map<String, String> environment) {
        if (given.has("print") || given.has("against")) {
            return given.has("print") ? "--print is given" : "--against is given";
        }
        if (names.stream().anyMatch(name -> name.contains("/"))) {
            return "single scenarios are chosen";
        }
        if (factor(given, "length") < 1) {
            return "--length is below 1";
        }
        return given.has("product")
                ? "--product is given"
                : tuning(given, environment).orElse(null);
    }

    private static Optional<String> tuning(OptionSet given, Map<String, String> environment) {
        return Stream.concat(
                        Stream.of("set", "profile").filter(given::has).map(name -> "--" + name + " is given"),
                        TUNING.stream()
                                .filter(name ->
                                        !environment.getOrDefault(name, "").isBlank())
                                .map(name -> name + " is set"))
                .findFirst();
    }

    /** The sections that start their nodes in other ways know nothing of these options. */
    private static void checkOneProduct(OptionSet given, List<String> names, List<Section> sections) {
        if (given.has("product")
                && !List.of("kafka", "highwater")
                        .contains(given.valueOf("product").toString())) {
            throw new IllegalArgumentException(
                    "--product takes kafka or highwater, not '" + given.valueOf("product") + "'");
        }
        for (String option : List.of("product", "set", "profile")) {
            for (String name : names) {
                boolean isOutage = OutagesSection.names().contains(name);
                if (given.has(option)
                        && (name.equals(TestKitSection.NAME) || (isOutage && !option.equals("product")))) {
                    throw new IllegalArgumentException(name + " does not take --" + option);
                }
            }
        }
        for (Section section : sections) {
            if (section.hasNoBaseline() && "kafka".equals(given.valueOf("product"))) {
                throw new IllegalArgumentException(section.name() + " runs only on Highwater");
            }
        }
    }

    private static List<String> settings(OptionSet given) {
        List<String> settings =
                given.valuesOf("set").stream().map(Object::toString).toList();
        for (String setting : settings) {
            if (setting.indexOf('=') < 1) {
                throw new IllegalArgumentException("--set takes NAME=VALUE, not '" + setting + "'");
            }
        }
        return settings;
    }

    private static double factor(OptionSet given, String name) {
        String text = Objects.toString(given.valueOf(name), "1");
        double factor = text.matches("\\d*\\.?\\d+") ? Double.parseDouble(text) : 0;
        if (factor < 0.01 || factor > 100) {
            throw new IllegalArgumentException("--" + name + " takes a factor from 0.01 to 100, not '" + text + "'");
        }
        return factor;
    }

    private static int firstPort(OptionSet given) {
        String text = Objects.toString(given.valueOf("port"), "23000");
        int port = text.matches("\\d{1,5}") ? Integer.parseInt(text) : 0;
        if (port < 1024 || port > 65_500) {
            throw new IllegalArgumentException("--port takes a number from 1024 to 65500, not '" + text + "'");
        }
        return port;
    }

    private static @Nullable Path path(OptionSet given, String name) {
        return given.has(name) ? Path.of(given.valueOf(name).toString()) : null;
    }
}
