// Turns the JSON of a dashboard into the objects of @grafana/scenes.
import * as scenes from "@grafana/scenes";
import { Button, Icon, PanelChrome } from "@grafana/ui";
import { createElement as h } from "react";

/** @import { Dashboard, Panel } from "../types.js" */

/** @param {import("@grafana/schema").VariableModel} json */
function variable({ type, name, label, hide, query, current, multi, includeAll, allValue, datasource, regex = "", sort, refresh }) {
  const common = { name, label, hide, value: current?.value ?? "", text: current?.text ?? "" };
  const choice = { ...common, isMulti: multi, includeAll, defaultToAll: includeAll, allValue };
  switch (type) {
    case "datasource": return new scenes.DataSourceVariable({ ...common, regex, pluginId: String(query) });
    case "query": return new scenes.QueryVariable({ ...choice, query: /** @type {string} */ (query), datasource, regex, sort, refresh });
    case "custom": return new scenes.CustomVariable({ ...choice, query: String(query) });
    default: throw new Error(`The variable ${name} has the type ${type}, which cannot be drawn.`);
  }
}

/** The menu and the icon for links do nothing here, but take their room from the title. @param {Panel} json @param {number} y */
function gridItem(json, y) {
  const { id, type, title, description, options, fieldConfig, datasource, interval, maxDataPoints, transformations = [], gridPos } = json;
  const queries = /** @type {scenes.SceneDataQuery[]} */ (json.targets ?? []);
  const runner = new scenes.SceneQueryRunner({ datasource, queries, minInterval: interval, maxDataPoints, maxDataPointsFromWidth: true });
  const body = new scenes.VizPanel({
    key: `panel-${id}`, pluginId: type, title, description, options,
    fieldConfig: /** @type {import("@grafana/data").FieldConfigSource} */ (fieldConfig),
    displayMode: json.transparent ? "transparent" : "default",
    hoverHeader: !title,
    menu: new scenes.VizPanelMenu({ items: [] }),
    titleItems: json.links?.length ? h(PanelChrome.TitleItem, { children: h(Icon, { name: "external-link-alt" }) }) : undefined,
    $data: new scenes.SceneDataTransformer({ $data: runner, transformations: /** @type {import("@grafana/data").DataTransformerConfig[]} */ (transformations) }),
  });
  return new scenes.SceneGridItem({ x: gridPos.x, y, width: gridPos.w, height: gridPos.h, body });
}

/** @param {Panel[]} panels @param {boolean} opensRows */
function grid(panels, opensRows) {
  /** @type {{row?: Panel, members: Panel[]}[]} */
  const sections = [{ members: [] }];
  for (const panel of panels) {
    if (panel.type === "row") sections.push({ row: panel, members: [...(panel.panels ?? [])] });
    else sections[sections.length - 1].members.push(panel);
  }
  let next = 0;
  const children = sections.flatMap(/** @returns {scenes.SceneGridItemLike[]} */ ({ row, members }) => {
    const y = next;
    const shift = y + (row ? 1 : 0) - Math.min(...members.map(({ gridPos }) => gridPos.y));
    const isCollapsed = Boolean(row?.collapsed) && !opensRows;
    next = Math.max(y + (row ? 1 : 0), ...(isCollapsed ? [] : members.map(({ gridPos }) => gridPos.y + gridPos.h + shift)));
    const items = members.map((panel) => gridItem(panel, panel.gridPos.y + shift));
    return row ? [new scenes.SceneGridRow({ title: row.title, y, isCollapsed, children: items })] : items;
  });
  return new scenes.SceneGridLayout({ children });
}

/** It only takes room. @param {import("@grafana/data").IconName} icon @param {string} children @param {number} [width] */
function button(icon, children, width) {
  return new scenes.SceneReactObject({ reactNode: h(Button, { variant: "secondary", icon, children, style: { width } }) });
}

/** @param {Dashboard} dashboard @param {boolean} opensRows */
export function sceneOf({ panels, templating, links = [] }, opensRows) {
  return new scenes.EmbeddedScene({
    $timeRange: new scenes.SceneTimeRange({ timeZone: "utc" }),
    $variables: new scenes.SceneVariableSet({ variables: (templating?.list ?? []).map(variable) }),
    controls: [
      new scenes.VariableValueSelectors({}),
      ...links.map(({ title }) => button("bars", title)),
      new scenes.SceneControlsSpacer(),
      // The time picker would show two dates. This has the width of the usual choice.
      button("clock-nine", "Last 5 minutes (UTC)", 250),
      new scenes.SceneRefreshPicker({}),
    ],
    body: grid(panels, opensRows),
  });
}
