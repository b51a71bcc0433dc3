// The page in which Chromium draws one dashboard after another.
import { LoadingState, ThemeContext } from "@grafana/data";
import { initPluginTranslations } from "@grafana/i18n";
import { config, locationService, LocationServiceProvider } from "@grafana/runtime";
import { sceneGraph, UrlSyncContextProvider, VizPanel } from "@grafana/scenes";
import { GlobalStyles, PortalContainer } from "@grafana/ui";
import { createElement as h } from "react";
import { createRoot } from "react-dom/client";
import { BrowserRouter } from "react-router-dom";
import { observe } from "./observe.js";
import { sceneOf } from "./scene.js";
import { provideServices } from "./services.js";

/** @import { Panel } from "../types.js" */

const MAX_DRAW_MS = 120_000;
/** A graph is laid out in several steps, of which the libraries announce no last one. */
const QUIET_FRAMES = 6;

const byId = (/** @type {string} */ id) => /** @type {HTMLElement} */ (document.getElementById(id));

/** Waits until the condition holds and the page has stopped changing. @param {() => boolean} isLoaded */
async function settle(isLoaded) {
  const deadline = performance.now() + MAX_DRAW_MS;
  let quiet = 0;
  const observer = new MutationObserver(() => (quiet = 0));
  observer.observe(document.body, { subtree: true, childList: true, attributes: true, characterData: true });
  while (quiet < QUIET_FRAMES && performance.now() < deadline) {
    await new Promise(requestAnimationFrame);
    quiet = isLoaded() ? quiet + 1 : 0;
  }
  observer.disconnect();
  if (quiet < QUIET_FRAMES) throw new Error(`The dashboard was not drawn within ${MAX_DRAW_MS} ms.`);
}

/** @type {{scene: import("@grafana/scenes").EmbeddedScene, panels: Panel[], folded: Panel[]}} */
let current;
provideServices(() => current);
await initPluginTranslations("dashboards");

createRoot(document.createElement("div")).render(h(ThemeContext.Provider, { value: config.theme2 }, h(GlobalStyles)));
await settle(() => document.fonts.size > 0);
await Promise.all(["400", "500"].map((weight) => document.fonts.load(`${weight} 14px Inter`)));

/** @type {import("react-dom/client").Root | undefined} */
let root;

const modelOf = (/** @type {Panel} */ { id }) => sceneGraph.findByKeyAndType(current.scene, `panel-${id}`, VizPanel);

/** @param {Panel} panel */
function isLoaded(panel) {
  const state = modelOf(panel).state.$data?.state.data?.state;
  return !panel.targets?.length || state === LoadingState.Done || state === LoadingState.Error;
}

window.draw = async (dashboard, query, opensRows) => {
  root?.unmount();
  locationService.replace(`/?${query}`);
  // For units such as "3 minutes ago", the present is the end of the time range.
  const shift = Number(new URLSearchParams(query).get("to")) - Math.round(performance.now());
  Date.now = () => shift + Math.round(performance.now());
  const folded = dashboard.panels.flatMap((row) => row.panels ?? []);
  const panels = [...dashboard.panels.filter((panel) => panel.type !== "row"), ...(opensRows ? folded : [])];
  const scene = sceneOf(structuredClone(dashboard), opensRows);
  current = { scene, panels, folded };
  byId("title").textContent = `Dashboards › ${dashboard.title}`;
  root = createRoot(byId("dashboard"));
  root.render(h(BrowserRouter, null, h(ThemeContext.Provider, { value: config.theme2 },
    h(PortalContainer),
    h(LocationServiceProvider, { service: locationService, children: h(UrlSyncContextProvider, { scene, children: h(scene.Component, { model: scene }) }) }))));

  await settle(() => panels.every(isLoaded));
  const failed = scene.state.$variables?.state.variables.find(({ state }) => state.error);
  if (failed) throw new Error(`The variable ${failed.state.name} of ${dashboard.title} has failed: ${failed.state.error}`);
  return byId("window").offsetHeight;
};

window.observe = async () => {
  await settle(() => true);
  return current.panels.map((panel) => observe(modelOf(panel), panel, current.folded.includes(panel)));
};
