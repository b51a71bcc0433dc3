// Puts the faults and the count of panels into words.

/** @import { Seen, View } from "./types.js" */

/** @param {View} view @param {Seen} [panel] */
const nameOf = (view, panel) => (panel ? `${view.dashboard}, "${panel.title}" (id ${panel.id})` : view.dashboard);

/** A panel counts once, and is right if it is right in every view. @param {View[]} views @param {import("./checks.js").Fault[]} faults */
export function report(views, faults) {
  /** @type {Map<string, {first: string, views: Set<View>}>} */
  const kinds = new Map();
  for (const { view, panel, kind, detail } of faults) {
    const key = `${nameOf(view, panel)}: ${kind}`;
    const entry = kinds.get(key) ?? { first: `${detail} [${view.moment.name}, ${view.width} px`, views: new Set() };
    kinds.set(key, entry).get(key)?.views.add(view);
  }
  const faultLines = [...kinds].map(([key, { first, views }]) => `FAULT ${key}: ${first}${views.size > 1 ? `, and ${views.size - 1} more` : ""}]`);

  const sightings = views.flatMap((view) => view.panels.map((panel) => ({ name: nameOf(view, panel), panel })));
  const all = new Map(sightings.map(({ name, panel }) => [name, panel]));
  const faulty = new Set(faults.filter(({ panel }) => panel).map(({ view, panel }) => nameOf(view, panel)));
  const judged = new Set(sightings.filter(({ panel }) => panel.isDrawn && panel.hasData).map(({ name }) => name));
  const undrawnLines = [...all].filter(([name]) => !faulty.has(name) && !judged.has(name)).map(([name, { isDrawn, type }]) =>
    `not drawn: ${name}: ${isDrawn ? "it is empty at these moments" : `the libraries have no ${type}`}`);

  const right = all.size - faulty.size - undrawnLines.length;
  const screen = faults.some(({ panel }) => !panel) ? " Cluster's first screen is faulty." : "";
  return [
    ...undrawnLines,
    ...faultLines.sort(),
    `Of ${all.size} panels, ${right} are right, ${faulty.size} are faulty, and ${undrawnLines.length} cannot be drawn.${screen}`,
  ].join("\n");
}
