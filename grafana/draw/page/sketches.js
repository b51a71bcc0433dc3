// Only Grafana's server has the state timeline. This sketch shows its data with the names, words and colours that
// Grafana's libraries give them, but says nothing about what fits.
import { colorManipulator, dateTimeFormat, formattedValueToString, getFieldDisplayName } from "@grafana/data";
import { config } from "@grafana/runtime";
import { createElement as h, Fragment } from "react";
import { NoData } from "./panels.js";

/** @import { DataFrame, PanelProps } from "@grafana/data" */
/** @typedef {{text: string, color: string}} Look */

const MINUTE_MS = 60_000;
const AXIS_HEIGHT = 20;

/** Joins neighbouring samples that look the same. @param {DataFrame} frame @param {(value: number) => Look} lookOf */
function barsOf({ fields: [time, value] }, lookOf) {
  /** @type {(Look & {from: number, to: number})[]} */
  const bars = [];
  time.values.forEach((from, index) => {
    const bar = { ...lookOf(value.values[index]), from, to: from + (time.config.interval ?? 0) };
    const last = bars.at(-1);
    if (last && last.to === from && last.text === bar.text && last.color === bar.color) last.to = bar.to;
    else bars.push(bar);
  });
  return bars;
}

/** @param {PanelProps} props @param {{name: string, bars: ReturnType<typeof barsOf>}[]} rows */
function overTime(props, rows) {
  if (rows.length === 0) return h(NoData, props);
  const [start, end] = [Number(props.timeRange.from), Number(props.timeRange.to)];
  const percent = (/** @type {number} */ time) => 100 * Math.min(1, Math.max(0, (time - start) / (end - start)));
  const rowHeight = (props.height - AXIS_HEIGHT) / rows.length;
  const minutes = [];
  for (let time = Math.ceil(start / MINUTE_MS) * MINUTE_MS; time < end; time += MINUTE_MS) minutes.push(time);
  const style = { display: "grid", gridTemplateColumns: "max-content 1fr", columnGap: 8, fontSize: Math.min(12, rowHeight), lineHeight: `${rowHeight}px` };
  return h("div", { style, "data-sketch": true },
    ...rows.map(({ name, bars }) => h(Fragment, null,
      h("div", { style: { textAlign: "right" } }, name),
      h("div", { style: { position: "relative" } }, ...bars.map(({ from, to, text, color }) => h("div", {
        style: { position: "absolute", inset: `5% ${100 - percent(to)}% 5% ${percent(from)}%`, background: color, overflow: "hidden", whiteSpace: "nowrap", textIndent: 3 },
      }, text))))),
    h("div", { style: { gridColumn: 2, position: "relative", fontSize: 12, lineHeight: `${AXIS_HEIGHT}px` } }, ...minutes.map((time) =>
      h("div", { style: { position: "absolute", left: `${percent(time)}%`, translate: "-50%" } }, dateTimeFormat(time, { format: "HH:mm", timeZone: props.timeZone })))));
}

/** @param {PanelProps} props */
function StateTimeline(props) {
  const { series } = props.data;
  return overTime(props, series.map((frame) => {
    const field = frame.fields[1];
    const bars = barsOf(frame, (value) => {
      const shown = field.display?.(value) ?? { text: "" };
      const color = config.theme2.visualization.getColorByName(("color" in shown && shown.color) || "text");
      return { text: props.options.showValue === "never" ? "" : formattedValueToString(shown), color: colorManipulator.alpha(color, field.config.custom.fillOpacity / 100) };
    });
    return { name: getFieldDisplayName(field, frame, series), bars };
  }));
}

/** @type {Record<string, import("./panels.js").PanelType>} */
export const SKETCHED = {
  "state-timeline": { component: StateTimeline, custom: { fillOpacity: 70 } },
};
