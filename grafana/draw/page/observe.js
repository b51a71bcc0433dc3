// Measures what a drawn panel shows. checks.js judges it.
import { FieldType, getFieldDisplayName, getFieldSeriesColor } from "@grafana/data";
import { selectors } from "@grafana/e2e-selectors";
import { config } from "@grafana/runtime";
import { DRAWN } from "./panels.js";

/** @import { Panel, Seen } from "../types.js" */

/** For rounding, in pixels. */
const TOLERANCE = 1.5;
/** An ellipsis replaces several letters, however little is missing. */
const ELLIPSIS_TOLERANCE = 1 / 64;

/** @param {Element} parent @param {string} selector */
const all = (parent, selector) => [.../** @type {NodeListOf<HTMLElement>} */ (parent.querySelectorAll(selector))];

/** How much of a text is inside of all the boxes that clip it. @param {Node} node @param {Element} panel */
function visibility(node, panel) {
  const range = new Range();
  range.selectNodeContents(node);
  const text = range.getBoundingClientRect();
  // The box of a text is higher than its letters.
  const margin = Math.min(text.height, 1.2 * fontSize(node)) / 4;
  let { left, right, top, bottom } = panel.getBoundingClientRect();
  let [isScrolledOut, hasEllipsis] = [false, false];
  for (let box = node.parentElement; box && box !== panel; box = box.parentElement) {
    const { overflowX, overflowY, textOverflow, paddingRight } = getComputedStyle(box);
    if (overflowX === "visible" && !box.hasAttribute("data-tile")) continue;
    const edges = box.getBoundingClientRect();
    hasEllipsis ||= textOverflow === "ellipsis" && text.right > edges.right - parseFloat(paddingRight) + ELLIPSIS_TOLERANCE;
    [left, right] = [Math.max(left, edges.left), Math.min(right, edges.right)];
    if (/auto|scroll/.test(overflowY)) isScrolledOut ||= text.bottom - margin > edges.top + box.clientHeight;
    else [top, bottom] = [Math.max(top, edges.top), Math.min(bottom, edges.bottom)];
  }
  if (isScrolledOut || text.left >= right || right - left <= TOLERANCE) return "hidden";
  const isWhole = text.left >= left - TOLERANCE && text.right <= right + TOLERANCE && text.top + margin >= top && text.bottom - margin <= bottom;
  return isWhole && !hasEllipsis ? "whole" : "cut";
}

/** @param {Node} node */
function fontSize(node) {
  return parseFloat(getComputedStyle(/** @type {Element} */ (node.parentElement)).fontSize);
}

/** @param {Element} parent @param {Element} panel */
function textsIn(parent, panel) {
  const walker = document.createTreeWalker(parent, NodeFilter.SHOW_TEXT);
  const texts = [];
  for (let node; (node = walker.nextNode()); ) {
    const text = node.textContent?.trim();
    if (!text || node.parentElement?.closest("[data-sketch], .sr-only, svg") || !node.parentElement?.checkVisibility()) continue;
    const seen = visibility(node, panel);
    if (seen !== "hidden") texts.push({ text, size: fontSize(node), isCut: seen === "cut" });
  }
  return texts;
}

/** @param {Element} panel @returns {Seen["legend"]} */
function legendOf(panel) {
  const legend = panel.querySelector(`[data-testid="${selectors.components.VizLayout.legend}"]`);
  if (!legend) return undefined;
  const names = all(legend, "button").filter((button) => button.textContent?.trim());
  const shown = names.filter((name) => textsIn(name, panel).length > 0);
  const nameOf = (/** @type {HTMLElement} */ button) => button.title || button.innerText.trim();
  return {
    shown: shown.map(nameOf),
    hidden: names.filter((name) => !shown.includes(name)).map(nameOf),
    isSortedByValue: all(legend, "th[aria-sort]").some((heading) => heading.innerText.trim() !== "Name"),
  };
}

/** @param {Element} panel @param {Panel} json @param {import("@grafana/data").DataFrame[]} frames @returns {Seen["table"]} */
function tableOf(panel, json, frames) {
  const grid = panel.querySelector("[role=grid], [role=treegrid]");
  if (!grid) return undefined;
  const columns = frames[0].fields.filter((field) => !field.config.custom?.hideFrom?.viz).map((field) => getFieldDisplayName(field, frames[0]));
  const edge = grid.getBoundingClientRect().left + grid.clientWidth + TOLERANCE;
  const rows = all(grid, "[role=row]").map((row) => all(row, "[role=gridcell]")).filter((cells) => cells.length > 0);
  return {
    frames: frames.length,
    columns,
    hiddenColumns: columns.slice(rows[0].filter((cell) => cell.getBoundingClientRect().right <= edge).length),
    rows: rows.map((cells) => cells.map((cell) => cell.innerText.trim())),
    sortBy: /** @type {import("@grafana/schema").TableSortByFieldState[]} */ (json.options?.sortBy ?? []),
    isSortedBefore: (json.transformations ?? []).some(({ id }) => id === "sortBy"),
  };
}

/** @param {import("@grafana/scenes").VizPanel} model @param {Panel} json @param {boolean} isFolded @returns {Seen} */
export function observe(model, json, isFolded) {
  const panel = /** @type {Element} */ (document.querySelector(`[data-viz-panel-key="${model.state.key}"]`));
  const { series: frames, errors = [] } = model.applyFieldConfig(model.state.$data?.state.data);
  const series = frames.flatMap((frame) => frame.fields.filter((field) => field.type === FieldType.number).map((field) => ({
    name: getFieldDisplayName(field, frame, frames),
    color: getFieldSeriesColor(field, config.theme2).color,
    max: Math.max(-Number.MAX_VALUE, ...field.values.filter(Number.isFinite)),
  })));
  return {
    id: json.id,
    title: json.title ?? "",
    type: json.type,
    bottom: panel.getBoundingClientRect().bottom,
    isFolded,
    isDrawn: json.type in DRAWN,
    hasData: frames.some((frame) => frame.length > 0),
    errors: [...errors.map((error) => String(error.message)), ...all(panel, "[role=alert]").map((alert) => String(alert.textContent).slice(0, 200))],
    texts: textsIn(panel, panel),
    series,
    legend: legendOf(panel),
    table: tableOf(panel, json, frames),
  };
}
