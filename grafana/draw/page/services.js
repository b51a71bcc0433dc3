// What Grafana's libraries expect of Grafana's server: registries, the data source, and a plugin for each type of panel.
import * as data from "@grafana/data";
import * as runtime from "@grafana/runtime";
import { sceneGraph } from "@grafana/scenes";
import { catchError, from, map, of } from "rxjs";
import { DRAWN } from "./panels.js";
import { Prometheus } from "./prometheus.js";
import { SKETCHED } from "./sketches.js";

/** @import { Panel } from "../types.js" */

/** An object with only those members of an interface that the libraries use here. @template T @param {object} members */
const partial = (members) => /** @type {T} */ (members);

const nothing = () => null;

/** @param {string} id @param {object} [more] @returns {data.FieldConfigPropertyItem} */
function fieldOption(id, more) {
  return { id, path: id, name: id, editor: nothing, override: nothing, process: data.identityOverrideProcessor, shouldApply: () => true, ...more };
}

function standardFieldOptions() {
  const shouldApply = (/** @type {data.Field} */ field) => field.type === data.FieldType.number;
  const thresholds = { mode: "absolute", steps: [{ value: -Infinity, color: "green" }, { value: 80, color: "red" }] };
  return [
    ...["unit", "noValue"].map((id) => fieldOption(id, { process: data.stringOverrideProcessor })),
    ...["min", "max", "decimals"].map((id) => fieldOption(id, { process: data.numberOverrideProcessor, shouldApply })),
    ...["color", "mappings", "links", "fieldMinMax", "filterable"].map((id) => fieldOption(id)),
    fieldOption("displayName", { process: data.displayNameOverrideProcessor }),
    fieldOption("thresholds", { defaultValue: thresholds }),
  ];
}

/** Grafana drops the options of fields that a plugin has not declared, so this one declares all that the panels use. @param {string} id @param {Panel[]} panels */
function pluginFor(id, panels) {
  const { component, options = {}, custom = {}, color = "thresholds", hasNoPadding } = DRAWN[id] ?? SKETCHED[id] ?? { component: nothing };
  const used = panels.filter((panel) => panel.type === id).flatMap(({ fieldConfig }) => [
    ...Object.keys(fieldConfig?.defaults.custom ?? {}),
    ...(fieldConfig?.overrides ?? []).flatMap((override) => override.properties).flatMap((property) => /^custom\.(.+)/.exec(property.id)?.[1] ?? []),
  ]);
  const customDefaults = { ...Object.fromEntries(used.map((name) => [name, undefined])), ...custom };
  const plugin = new data.PanelPlugin(component)
    .setPanelOptions((builder) => {
      for (const [path, defaultValue] of Object.entries(options)) builder.addCustomEditor({ id: path, path, name: path, editor: nothing, defaultValue });
    })
    .useFieldConfig({
      standardOptions: { color: { defaultValue: { mode: color } } },
      useCustomConfig: (builder) => {
        for (const [name, defaultValue] of Object.entries(customDefaults)) builder.addCustomEditor(fieldOption(name, { defaultValue }));
      },
    });
  plugin.meta = partial({ id, name: id, info: { version: "1" } });
  return hasNoPadding ? plugin.setNoPadding() : plugin;
}

/** @param {() => {scene: import("@grafana/scenes").SceneObject, panels: Panel[]}} current the dashboard that is being drawn */
export function provideServices(current) {
  /** @type {data.DataSourceInstanceSettings} */
  const settings = partial({ uid: "recording", name: "Prometheus", type: "prometheus", isDefault: true, meta: { id: "prometheus" }, jsonData: {} });
  const prometheus = new Prometheus(settings);
  const transformers = [...new Set(Object.values(data.standardTransformers))];

  data.standardFieldConfigEditorRegistry.setInit(standardFieldOptions);
  data.standardTransformersRegistry.setInit(() => transformers.map((one) => partial({ id: one.id, name: one.id, transformation: async () => one })));
  runtime.setAppEvents(new data.EventBusSrv());
  runtime.setPluginImportUtils({
    getPanelPluginFromCache: (id) => pluginFor(id, current().panels),
    importPanelPlugin: async (id) => pluginFor(id, current().panels),
  });
  runtime.setDataSourceSrv(partial({ get: async () => prometheus, getList: () => [settings], getInstanceSettings: () => settings }));
  /** @type {runtime.TemplateSrv["replace"]} */
  const replace = (text, scopedVars, format) => sceneGraph.interpolate(current().scene, text, scopedVars, /** @type {string} */ (format));
  runtime.setTemplateSrv(partial({ replace, getVariables: () => [] }));
  runtime.setRunRequest((source, request, query = (asked) => source.query(asked)) => from(query(request)).pipe(
    map((response) => ({ state: data.LoadingState.Done, series: response.data, request, timeRange: request.range })),
    catchError((error) => of({ state: data.LoadingState.Error, series: [], error, errors: [error], request, timeRange: request.range }))));
}
