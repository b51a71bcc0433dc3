// Stands in for Grafana's data source for Prometheus, which is under the AGPL. It follows the manual of that data source.
import { createDataFrame, DataSourceApi, FieldType, rangeUtil, renderLegendFormat } from "@grafana/data";
import { getTemplateSrv } from "@grafana/runtime";

/** @import { DataQueryRequest, LegacyMetricFindQueryOptions } from "@grafana/data" */
/** @typedef {{refId: string, expr: string, legendFormat?: string, format?: string, interval?: string, instant?: boolean, hide?: boolean}} Query */
/** @typedef {{labels: Record<string, string>, times: number[], values: number[]}} Series */

/** As in provisioning/datasources. */
const SCRAPE_INTERVAL = "5s";

/** @param {string} path @param {Record<string, string | number>} parameters */
async function get(path, parameters) {
  const body = new URLSearchParams(Object.entries(parameters).map(([name, value]) => [name, String(value)]));
  const response = await (await fetch(`/api/v1/${path}`, { method: "POST", body })).json();
  if (response.status !== "success") throw new Error(response.error);
  return response.data;
}

const toNumber = (/** @type {string} */ text) => Number(text.replace("Inf", "Infinity"));

/** @param {string} path @param {Record<string, string | number>} parameters @returns {Promise<Series[]>} */
async function evaluate(path, parameters) {
  const { resultType, result } = await get(path, parameters);
  /** @type {{metric: Record<string, string>, value: [number, string], values?: [number, string][]}[]} */
  const all = resultType === "scalar" ? [{ metric: {}, value: result }] : result;
  return all.map(({ metric, value, values = [value] }) => ({
    labels: metric,
    times: values.map(([seconds]) => seconds * 1000),
    values: values.map(([, text]) => toNumber(text)),
  }));
}

/** A variable that can have several values becomes a regular expression. @param {string | string[]} value @param {{multi?: boolean, includeAll?: boolean}} variable */
function inPromQl(value, { multi, includeAll }) {
  if (!multi && !includeAll) return value;
  const choices = [value].flat().map((choice) => String(choice).replace(/[.*+?^$|()[\]{}]/g, "\\\\$&"));
  return choices.length > 1 ? `(${choices.join("|")})` : choices[0];
}

/** @param {string} text @param {LegacyMetricFindQueryOptions} request @param {Record<string, string>} [intervals] */
function interpolate(text, { range, scopedVars }, intervals) {
  const seconds = Math.round((Number(range?.to) - Number(range?.from)) / 1000);
  const builtIn = Object.entries({ __range: `${seconds}s`, __range_s: `${seconds}`, ...intervals });
  return getTemplateSrv().replace(text, { ...scopedVars, ...Object.fromEntries(builtIn.map(([name, value]) => [name, { value }])) }, inPromQl);
}

/** @param {Series["labels"]} labels */
function selector({ __name__: name = "", ...others }) {
  const pairs = Object.entries(others).map(([label, value]) => `${label}="${value}"`);
  return pairs.length ? `${name}{${pairs.join(", ")}}` : name;
}

/** @param {Query} query @param {Series} series @param {number} step */
function timeFrame({ refId, legendFormat = "__auto", expr }, { labels, times, values }, step) {
  const name = legendFormat && legendFormat !== "__auto" ? renderLegendFormat(legendFormat, labels) : selector(labels);
  return createDataFrame({
    refId,
    fields: [
      { name: "Time", type: FieldType.time, values: times, config: { interval: step * 1000 } },
      { name: "Value", type: FieldType.number, values, labels, config: { displayNameFromDS: name || expr } },
    ],
  });
}

/** @param {string} refId @param {Series[]} all @param {string} valueName */
function tableFrame(refId, all, valueName) {
  const labels = [...new Set(all.flatMap((series) => Object.keys(series.labels)))].sort();
  const column = (/** @type {string} */ label) => all.flatMap((series) => series.times.map(() => series.labels[label] ?? ""));
  return createDataFrame({
    refId,
    fields: [
      { name: "Time", type: FieldType.time, values: all.flatMap((series) => series.times) },
      ...labels.map((name) => ({ name, type: FieldType.string, values: column(name), config: { filterable: true } })),
      { name: valueName, type: FieldType.number, values: all.flatMap((series) => series.values) },
    ],
  });
}

/** @param {Query} query @param {DataQueryRequest<Query>} request */
async function framesOf(query, request) {
  const minStep = rangeUtil.intervalToSeconds(query.interval || SCRAPE_INTERVAL);
  const step = Math.max(minStep, request.intervalMs / 1000);
  const text = interpolate(query.expr, request, { __interval: `${step}s`, __rate_interval: `${Math.max(4 * minStep, step + minStep)}s` });
  const [start, end] = [request.range.from, request.range.to].map((time) => Math.floor(Number(time) / 1000 / step) * step);
  const all = query.instant
    ? await evaluate("query", { query: text, time: Number(request.range.to) / 1000 })
    : await evaluate("query_range", { query: text, start, end, step });
  if (query.format === "table") {
    const tables = request.targets.filter((target) => target.format === "table" && !target.hide);
    return all.length ? [tableFrame(query.refId, all, tables.length > 1 ? `Value #${query.refId}` : "Value")] : [];
  }
  return all.map((series) => timeFrame(query, series, step));
}

/** @extends {DataSourceApi<Query>} */
export class Prometheus extends DataSourceApi {
  interval = SCRAPE_INTERVAL;

  /** @param {DataQueryRequest<Query>} request */
  async query(request) {
    const frames = await Promise.all(request.targets.filter((query) => !query.hide).map((query) => framesOf(query, request)));
    return { data: frames.flat() };
  }

  /** The choices of a variable. @param {string | {query: string}} query @param {LegacyMetricFindQueryOptions} request */
  async metricFindQuery(query, request) {
    const text = interpolate(typeof query === "string" ? query : query.query, request);
    const [start, end] = [request.range?.from, request.range?.to].map((time) => Number(time) / 1000);
    const [, match, label] = /^label_values\((.+),\s*(\w+)\)$/s.exec(text) ?? [];
    if (label) {
      /** @type {Series["labels"][]} */
      const found = await get("series", { "match[]": match, start, end });
      return [...new Set(found.flatMap((labels) => labels[label] ?? []))].map((value) => ({ text: value }));
    }
    const [, expression] = /^query_result\((.+)\)$/s.exec(text) ?? [];
    if (!expression) throw new Error(`Only label_values and query_result are supported: ${text}`);
    const all = await evaluate("query", { query: expression, time: end });
    return all.map(({ labels, values, times }) => ({ text: `${selector(labels)} ${values[0]} ${times[0]}` }));
  }

  async testDatasource() {
    return { status: "success", message: "" };
  }
}
