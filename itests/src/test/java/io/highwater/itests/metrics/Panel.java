package io.highwater.itests.metrics;

import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * One panel of a dashboard, and how Grafana's value mappings and thresholds show its values.
 *
 * @param dashboard the name of its file, without {@code .json}
 * @param isFolded whether its row is collapsed
 */
record Panel(String dashboard, JsonObject json, boolean isFolded) {
    private static final List<Panel> ALL = read();

    static List<Panel> all() {
        return ALL;
    }

    private static List<Panel> read() {
        List<Panel> all = new ArrayList<>();
        Dashboards.all()
                .forEach((file, dashboard) -> Dashboards.panels(dashboard)
                        .forEach(json -> all.add(new Panel(
                                file.replace(".json", ""),
                                json,
                                !Dashboards.objects(dashboard, "panels").contains(json)))));
        return List.copyOf(all);
    }

    /** By its dashboard and title, as in {@code cluster: Brokers}. */
    static Panel named(String name) {
        return all().stream()
                .filter(panel -> panel.toString().equals(name))
                .findFirst()
                .orElseThrow(() -> new AssertionError("There is no panel " + name));
    }

    boolean is(String type) {
        return json.getString("type").equals(type);
    }

    List<String> queries() {
        return Dashboards.queries(json);
    }

    /** For each query, the name of its lines, in which {@code {{label}}} stands for the value of a label. */
    List<String> legends() {
        return Dashboards.objects(json, "targets").stream()
                .map(target -> target.getString("legendFormat"))
                .toList();
    }

    /** One of x, y, w and h, in units of the grid. */
    int grid(String dimension) {
        return json.getJsonObject("gridPos").getInteger(dimension);
    }

    /** The colour that the overrides give to the line of that name. Without one, its position decides. */
    Optional<String> lineColor(String name) {
        return Dashboards.objects(json.getJsonObject("fieldConfig"), "overrides").stream()
                .filter(override -> matches(override.getJsonObject("matcher"), name))
                .flatMap(override -> Dashboards.objects(override, "properties").stream())
                .filter(property -> property.getString("id").equals("color"))
                .map(property -> property.getJsonObject("value").getString("fixedColor"))
                .reduce((earlier, later) -> later);
    }

    private static boolean matches(JsonObject matcher, String name) {
        String wanted = matcher.getString("options");
        return switch (matcher.getString("id")) {
            case "byName" -> wanted.equals(name);
            case "byRegexp" ->
                Pattern.compile(
                                wanted.substring(1, wanted.lastIndexOf('/')),
                                wanted.endsWith("/i") ? Pattern.CASE_INSENSITIVE : 0)
                        .matcher(name)
                        .find();
            default -> false;
        };
    }

    /**
     * The seconds between two points: the "min step" of the queries, or else the scrape interval that Grafana assumes
     * by default. In a graph of half an hour, {@code $__rate_interval} is four times that.
     */
    int stepSeconds() {
        return Dashboards.objects(json, "targets").stream()
                .mapToInt(target ->
                        Integer.parseInt(target.getString("interval", "15s").replace("s", "")))
                .min()
                .orElseThrow();
    }

    JsonObject defaults() {
        return json.getJsonObject("fieldConfig").getJsonObject("defaults");
    }

    /** Whether it is a tile whose colour says if action is needed. */
    boolean showsHealth() {
        return is("stat")
                && steps().stream().anyMatch(step -> step.getString("color").equals("green"));
    }

    /** The word for a value, or the number. NaN stands for no data. */
    String text(double value) {
        return mapped(value).map(result -> result.getString("text")).orElse(number(value));
    }

    /** The colour of a tile. Without a mapping, one that has no data gets that of its first step. */
    String color(double value) {
        JsonObject step = steps().stream()
                .reduce((lower, next) -> value >= next.getDouble("value") ? next : lower)
                .orElseThrow();
        return mapped(value).orElse(step).getString("color");
    }

    /** Those of the whole panel, and those of single columns. */
    List<JsonObject> mappings() {
        List<JsonObject> mappings = new ArrayList<>();
        if (defaults().containsKey("mappings")) {
            mappings.addAll(Dashboards.objects(defaults(), "mappings"));
        }
        Dashboards.objects(json.getJsonObject("fieldConfig"), "overrides").stream()
                .flatMap(override -> Dashboards.objects(override, "properties").stream())
                .filter(property -> property.getString("id").equals("mappings"))
                .forEach(property -> mappings.addAll(Dashboards.objects(property, "value")));
        return mappings;
    }

    /** The value that an override gives to a property of the fields that it matches. */
    Optional<Object> overridden(String matcher, String fields, String property) {
        return Dashboards.objects(json.getJsonObject("fieldConfig"), "overrides").stream()
                .filter(override ->
                        override.getJsonObject("matcher").equals(JsonObject.of("id", matcher, "options", fields)))
                .flatMap(override -> Dashboards.objects(override, "properties").stream())
                .filter(each -> each.getString("id").equals(property))
                .map(each -> each.getValue("value"))
                .findFirst();
    }

    private Optional<JsonObject> mapped(double value) {
        return mappings().stream()
                .map(mapping -> mapping.getJsonObject("options"))
                .map(options -> Double.isNaN(value) && "null+nan".equals(options.getString("match"))
                        ? options.getJsonObject("result")
                        : options.getJsonObject(number(value)))
                .filter(Objects::nonNull)
                .findFirst();
    }

    private List<JsonObject> steps() {
        return Dashboards.objects(defaults().getJsonObject("thresholds"), "steps");
    }

    private static String number(double value) {
        return String.format(Locale.ROOT, "%.2f", value).replace(".00", "");
    }

    @Override
    public String toString() {
        return dashboard + ": " + json.getString("title");
    }
}
