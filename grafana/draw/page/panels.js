// The types of panel for which Grafana's libraries have the component. The defaults are those of Grafana's manual.
import { applyNullInsertThreshold, cacheFieldDisplayNames, FieldType, getDisplayValueAlignmentFactors, getFieldDisplayValues } from "@grafana/data";
import { BigValue, TimeSeries, VizRepeater } from "@grafana/ui";
import { TableNG } from "@grafana/ui/unstable";
import { config } from "@grafana/runtime";
import { createElement as h, useMemo } from "react";

/** @import { FieldDisplay, PanelProps } from "@grafana/data" */
/** @typedef {{component: import("react").FC<PanelProps>, options?: object, custom?: object, color?: string, hasNoPadding?: boolean}} PanelType */

const theme = config.theme2;

/** @param {PanelProps} props */
export function NoData({ fieldConfig }) {
  const style = { display: "grid", placeItems: "center", height: "100%", textAlign: /** @type {const} */ ("center"), fontSize: 18, color: theme.colors.text.secondary };
  return h("div", { style }, fieldConfig.defaults.noValue ?? "No data");
}

/** @param {PanelProps} props */
function Stat({ data, title, options, fieldConfig, replaceVariables, timeZone, width, height, renderCounter }) {
  const { reduceOptions, orientation, colorMode, graphMode, justifyMode, text } = options;
  const textMode = options.textMode === "auto" && (fieldConfig.defaults.displayName || !title) ? "value_and_name" : options.textMode;
  return h(/** @type {typeof VizRepeater<FieldDisplay, import("@grafana/data").DisplayValueAlignmentFactors>} */ (VizRepeater), {
    width, height, orientation, renderCounter, source: data, autoGrid: true, itemSpacing: 3,
    getValues: () => getFieldDisplayValues({ data: data.series, reduceOptions, fieldConfig, replaceVariables, theme, timeZone, sparkline: graphMode !== "none" }),
    getAlignmentFactors: getDisplayValueAlignmentFactors,
    renderValue: ({ value, width, height, count, alignmentFactors }) => h("div", { "data-tile": true }, h(BigValue, {
      width, height, count, alignmentFactors, theme, colorMode, graphMode, justifyMode, textMode, text,
      value: value.display, sparkline: value.sparkline, disableWideLayout: !options.wideLayout,
    })),
  });
}

/** @param {PanelProps} props */
function Table(props) {
  const { data: { series }, options: { showHeader, cellHeight, sortBy, enablePagination }, width, height, timeRange } = props;
  if (!series[0]?.length) return h(NoData, props);
  cacheFieldDisplayNames(series);
  return h(TableNG, { data: series[0], width, height, timeRange, cellHeight, sortBy, enablePagination, noHeader: !showHeader, resizable: true });
}

/** @param {PanelProps} props */
function Graph(props) {
  const { data: { series, structureRev }, options, timeRange, timeZone, width, height } = props;
  // The library's component finds the gaps of its first frame only, and cannot draw NaN.
  const frames = useMemo(() => series.map((frame) => {
    const fields = frame.fields.map((field) =>
      field.type === FieldType.number ? { ...field, values: field.values.map((value) => (Number.isFinite(value) ? value : null)) } : field);
    return applyNullInsertThreshold({ frame: { ...frame, fields } });
  }), [series]);
  if (frames.length === 0) return h(NoData, props);
  cacheFieldDisplayNames(frames); // colours by name read the cache
  return h(TimeSeries, { frames, structureRev, timeRange, timeZone, width, height, options, legend: options.legend });
}

/** @type {Record<string, PanelType>} */
export const DRAWN = {
  stat: {
    component: Stat,
    hasNoPadding: true,
    options: { orientation: "auto", colorMode: "value", graphMode: "area", justifyMode: "auto", textMode: "auto", wideLayout: true, "reduceOptions.calcs": ["lastNotNull"] },
  },
  table: { component: Table, options: { showHeader: true, cellHeight: "sm" }, custom: { align: "auto", cellOptions: { type: "auto" } } },
  timeseries: {
    component: Graph,
    color: "palette-classic",
    options: { "legend.showLegend": true, "legend.displayMode": "list", "legend.placement": "bottom", "legend.calcs": [] },
    custom: { drawStyle: "line", lineInterpolation: "linear", lineWidth: 1, fillOpacity: 0, gradientMode: "none", showPoints: "auto", pointSize: 5, axisPlacement: "auto" },
  },
};
