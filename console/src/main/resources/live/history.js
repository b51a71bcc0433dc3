// The last hour of the cluster, a topic or a group: the answer of /api/history, as charts.

import { ask } from './api.js';
import { Chart } from './chart.js';
import { showCoverage } from './coverage.js';
import { byId, h } from './dom.js';
import { markItems } from './marks.js';
import { loadPlot } from './plot.js';
import { age, brokers, bytes, rate, shortly } from './words.js';

/** @import { History, Point } from './api.js' */

const PERIOD_MS = 5000;
/** If two answers are further apart, a clock may have jumped between them. */
const CONTINUES_MS = 20_000;
/** So many steps can pass until a lag is first measured, which needs no note. */
const FIRST_STEPS = 3;

const WHOLE_TICKS = Array.from({ length: 16 }, (_, power) => [1, 2, 5].map((digit) => digit * 10 ** power)).flat();
const BYTE_TICKS = Array.from({ length: 50 }, (_, power) => 2 ** power);

/** @type {Record<string, Omit<import('./chart.js').Kind, 'id'>>} */
const CHARTS = {
  // These lines often have the same value, so the first one is wide enough to show below the others.
  partitions: { title: 'Partitions', text: shortly, ticks: WHOLE_TICKS, isCount: true, lines: [
    { id: 'underReplicated', label: 'Under-replicated', color: 'amber', width: 3 }, { id: 'atMinIsr', label: 'At min ISR', color: 'water', width: 1 },
    { id: 'underMinIsr', label: 'Under min ISR', color: 'bad', width: 1 }, { id: 'offline', label: 'Offline', color: 'ink', width: 1 }] },
  latency: { title: 'Write latency, on the slowest broker', text: (ms) => (ms < 10 ? `${Number(ms.toFixed(2))} ms` : age(ms)), lines: [
    { id: 'writeMedianMs', label: 'Median', color: 'water' }, { id: 'writeP99Ms', label: '99th percentile', color: 'amber' }] },
  records: { title: 'Records per second', text: (value) => (value < 10 ? rate(value) : shortly(Math.round(value))), ticks: [0.5, ...WHOLE_TICKS], lines: [
    { id: 'recordsIn', label: 'In', color: 'water' }] },
  bytes: { title: 'Bytes per second', text: bytes, ticks: BYTE_TICKS, lines: [
    { id: 'bytesIn', label: 'In', color: 'water' }, { id: 'bytesOut', label: 'Out', color: 'amber' }] },
  lag: { title: 'Lag', text: shortly, ticks: WHOLE_TICKS, lines: [{ id: 'lag', label: 'Records', color: 'water' }] },
};

export class HistoryCharts {
  #marks = h('ul', { class: 'marks', tabindex: 0, 'aria-label': 'Marked on the time axis, the newest first' });
  #note = h('p', { class: 'gap' });
  #charts;
  /** @type {{last?: History} | null} */
  #visit = null;

  /**
   * @param {string} id of the element to fill
   * @param {string[]} charts
   * @param {Record<string, string>} [scopes] by chart, what its title also says
   */
  constructor(id, charts, scopes = {}) {
    this.#charts = charts.map((each) => new Chart({ id: each, ...CHARTS[each], title: CHARTS[each].title + (scopes[each] ?? '') }));
    byId(id).append(h('div', { class: 'charts' }, this.#charts.map((chart) => chart.element)), this.#marks, this.#note);
  }

  /** @param {{topic?: string, group?: string}} subject */
  async follow(subject) {
    /** @type {{last?: History}} */
    const visit = {};
    this.#visit = visit;
    while (this.#visit === visit) {
      const answer = !document.hidden && await Promise.all([loadPlot(), ask(`/api/history?${new URLSearchParams(subject)}`)])
        .catch((/** @type {Error} */ failure) => failure);
      if (this.#visit !== visit) {
        return;
      }
      if (answer instanceof Error) {
        showCoverage(this.#note, [visit.last?.coverage], answer);
      } else if (answer) {
        const history = withRemembered(answer[1], visit.last);
        visit.last = history;
        this.#charts.forEach((chart) => chart.show(answer[0], history));
        this.#marks.replaceChildren(...markItems(history.marks));
        const notes = notesOf(history, (point) => this.#charts.some((chart) => chart.measures(point)));
        showCoverage(this.#note, [{ ...history.coverage, gaps: [...notes, ...history.coverage.gaps] }]);
      }
      await new Promise((resolve) => setTimeout(resolve, PERIOD_MS));
    }
  }

  stop() {
    this.#visit = null;
    this.#charts.forEach((chart) => chart.clear());
    this.#marks.replaceChildren();
    showCoverage(this.#note, []);
  }
}

/**
 * A broker takes its part of the past with it when it dies. An open page keeps what it has already shown.
 * @param {History} history
 * @param {History | undefined} last
 * @returns {History}
 */
function withRemembered(history, last) {
  const passedMs = (history.points.at(-1)?.wallMs ?? NaN) - (last?.points.at(-1)?.wallMs ?? NaN);
  if (last?.topicId !== history.topicId || !(passedMs >= 0 && passedMs <= CONTINUES_MS)) {
    return history;
  }
  const shown = new Map(last.points.filter((point) => Object.keys(point.values).length > 0).map((point) => [point.wallMs, point]));
  return { ...history, points: history.points.map((point) => {
    const before = shown.get(point.wallMs);
    return before && (before.missing.length < point.missing.length || Object.keys(point.values).length === 0) ? before : point;
  }) };
}

/**
 * @param {History} history
 * @param {(point: Point) => boolean} isMeasured whether it is on a line that is dashed while a broker is missing
 */
function notesOf({ points }, isMeasured) {
  if (points.every((point) => Object.keys(point.values).length === 0)) {
    return ['No broker has a value yet.'];
  }
  const empty = points.filter((point) => !isMeasured(point));
  const inGaps = missingIn(empty);
  const inDashes = missingIn(points.filter(isMeasured));
  const cause = inGaps.length > 0 ? `the values of ${brokers(inGaps)} are missing` : 'no broker remembers a value';
  return [...(empty.length > FIRST_STEPS ? [`Where a line has a gap, ${cause}.`] : []),
    ...(inDashes.length > 0 ? [`Dashed lines may be too low: they lack ${brokers(inDashes)}.`] : [])];
}

/** @param {Point[]} points */
function missingIn(points) {
  return [...new Set(points.flatMap((point) => point.missing))].sort((one, other) => one - other);
}
