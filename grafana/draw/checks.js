// Judges what the panels show. It has no browser, file or clock.
//
// It judges the measurements of page/observe.js, because a comparison of pixels would fail with each recording, and would
// not say what is wrong. A dashboard in test has a panel with each fault, so that a new version of the libraries cannot
// switch a check off unnoticed.

/** @import { Seen, View } from "./types.js" */
/** @typedef {{view: View, panel?: Seen, kind: string, detail: string}} Fault */

export const LAPTOP = { width: 1440, height: 900 };
const MIN_LETTER_PX = 10;
const MAX_EXAMPLES = 4;
const BROKER = /^(?:broker|node) (\d+)$/i;
const HEALTH = ["under-replicated", "at min ISR", "under min ISR", "offline"];

const compareNames = new Intl.Collator("en", { numeric: true }).compare;

/** @param {string[]} texts */
function examples(texts) {
  const distinct = [...new Set(texts)];
  return distinct.slice(0, MAX_EXAMPLES).map((text) => `"${text}"`).join(", ") + (distinct.length > MAX_EXAMPLES ? ", …" : "");
}

/** @param {Seen} panel @param {(text: Seen["texts"][number]) => boolean} condition */
const textsWith = (panel, condition) => examples(panel.texts.filter(condition).map(({ text }) => text));

/** Unless a table says otherwise, it is in the order of its first column, and then of a number in its second. @param {Seen} panel */
function disorder({ table }) {
  if (!table || table.rows.length < 2) return "";
  const unknown = table.sortBy.find(({ displayName }) => !table.columns.includes(displayName));
  if (unknown) return `there is no column "${unknown.displayName}" to sort by`;
  const [first] = table.sortBy;
  if (first ? first.displayName !== table.columns[0] || first.desc : table.isSortedBefore) return "";
  const keys = table.rows.map(([name, next]) => (/^\d+$/.test(next) && table.sortBy.length < 2 ? [name, next] : [name]));
  const at = keys.findIndex((key, index) => index > 0 && isBefore(key, keys[index - 1]));
  return at < 0 ? "" : `"${keys[at].join(" ")}" comes after "${keys[at - 1].join(" ")}"`;
}

/** Names may be in the order of a dictionary or of their bytes, but numbers only in that of their values. @param {string[]} a @param {string[]} b */
function isBefore(a, b) {
  if (a[0] === b[0]) return Number(a[1]) < Number(b[1]);
  return compareNames(a[0], b[0]) < 0 && (a[0] < b[0] || /^\d+$/.test(a[0] + b[0]));
}

/** A legend may be longer than its room if it is sorted by a value. @param {Seen} panel */
function overflow({ legend, series }) {
  if (!legend?.hidden.length || (legend.isSortedByValue && legend.shown.length > 1)) return "";
  const maxOf = (/** @type {string[]} */ names) => Math.max(...series.filter(({ name }) => names.includes(name)).map(({ max }) => max));
  const largest = maxOf(legend.hidden) > maxOf(legend.shown) && series.find(({ max }) => max === maxOf(legend.hidden));
  return `it shows ${legend.shown.length} of ${legend.shown.length + legend.hidden.length} names${largest ? `, and not the largest, "${largest.name}"` : ""}`;
}

/** @param {Seen} panel */
function brokerLines({ type, series }) {
  return series.flatMap(({ name, color }) => (type === "timeseries" && BROKER.test(name) ? [{ id: name.replace(BROKER, "$1"), color }] : []));
}

/** Each returns the details of its fault, or nothing. @type {Record<string, (panel: Seen) => string | undefined | false>} */
const PANEL_CHECKS = {
  "error": ({ errors }) => errors[0],
  // The rows that are folded are for features that a cluster may lack.
  "no data": (panel) => !panel.isFolded && textsWith(panel, ({ text }) => text === "No data" || text === "NaN"),
  "cut text": (panel) => textsWith(panel, ({ isCut }) => isCut),
  "small letters": (panel) => textsWith(panel, ({ size }) => size < MIN_LETTER_PX),
  "hidden columns": ({ table }) => table && examples(table.hiddenColumns),
  "several tables in one": ({ table }) => table && table.frames > 1 && `${table.frames} results are not merged`,
  "unsorted rows": disorder,
  "legend overflows": overflow,
  "one name for two lines": ({ legend }) => legend && examples([...legend.shown, ...legend.hidden].filter((name, index, all) => all.indexOf(name) < index)),
  "broker without its id": ({ series }) => examples(series.map(({ name }) => name).filter((name) => /(broker|node) \S+:\d+/i.test(name))),
  "one colour for two brokers": (panel) =>
    examples(brokerLines(panel).filter((line, _, all) => all.some(({ id, color }) => color === line.color && id !== line.id)).map(({ id }) => id)),
};

/** A broker's colour is the one that it has most often. @param {View[]} views @returns {Fault[]} */
function changedColours(views) {
  const lines = views.flatMap((view) => view.panels.flatMap((panel) => brokerLines(panel).map((line) => ({ view, panel, ...line }))));
  /** @type {Map<string, Map<string, number>>} */
  const counts = new Map();
  for (const { id, color } of lines) {
    const colors = counts.get(id) ?? new Map();
    counts.set(id, colors.set(color, (colors.get(color) ?? 0) + 1));
  }
  return lines.flatMap(({ view, panel, id, color }) => {
    const [usual] = [...(counts.get(id) ?? [])].reduce((a, b) => (b[1] > a[1] ? b : a));
    return color === usual ? [] : [{ view, panel, kind: "colour changes", detail: `broker ${id} is ${color}, and elsewhere ${usual}` }];
  });
}

/** The legend of a graph does not count, because it names every broker alike. @param {Seen} panel */
function brokersNamed({ type, table, texts, series }) {
  if (type === "timeseries") return [];
  const column = table?.columns.findIndex((name) => /^(broker|node)$/i.test(name)) ?? -1;
  const shown = texts.map(({ text }) => text);
  const ids = (table?.rows ?? []).map((row) => row[column]).filter((id) => shown.includes(id));
  const names = type === "state-timeline" ? series.map(({ name }) => name) : shown;
  return [...ids, ...names.flatMap((name) => /(?:broker|node) (\d+)\b/i.exec(name)?.[1] ?? [])];
}

/** Cluster's first screen says whether anything is wrong, since when, and on which broker. @param {View} view @returns {Fault[]} */
function firstScreen(view) {
  if (view.dashboard !== "cluster" || view.width !== LAPTOP.width) return [];
  const panels = view.panels.filter(({ bottom, isFolded }) => bottom <= LAPTOP.height && !isFolded);
  const tiles = panels.filter(({ type }) => type === "stat").flatMap(({ texts }) => texts.map(({ text }) => text));
  const lines = panels.filter(({ type }) => type === "timeseries" || type === "state-timeline").flatMap(({ series }) => series.map(({ name }) => name));
  const lacks = (/** @type {string[]} */ names) => HEALTH.filter((count) => !names.some((name) => name.toLowerCase().includes(count.toLowerCase())));
  const named = panels.flatMap(brokersNamed);
  const missing = [
    ...lacks(tiles).map((count) => `a tile for ${count}`),
    ...lacks(lines).map((count) => `${count} over time`),
    ...view.moment.brokers.filter((id) => !named.includes(String(id))).map((id) => `broker ${id}`),
  ];
  return missing.length ? [{ view, kind: "first screen", detail: `it lacks ${missing.join(", ")}` }] : [];
}

/** @param {View[]} views of one recording @returns {Fault[]} */
export function faultsOf(views) {
  const ofPanels = views.flatMap((view) => view.panels.flatMap((panel) => Object.entries(PANEL_CHECKS).flatMap(([kind, check]) => {
    const detail = check(panel);
    return detail ? [{ view, panel, kind, detail }] : [];
  })));
  return [...views.flatMap(firstScreen), ...ofPanels, ...changedColours(views)];
}
