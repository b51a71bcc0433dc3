// The table of all topics.

import { keepInAddress, recordsAddress, topicAddress } from './address.js';
import { showCoverage } from './coverage.js';
import { byId, mark } from './dom.js';
import { HistoryCharts } from './history.js';
import { SortedTable } from './table.js';
import { sumOf } from './usage.js';
import { bytes, count, number, rate } from './words.js';

/**
 * @typedef {{name: string, internal: boolean, partitions: number, replicationFactor: number, maxReplicationFactor: number, minInsyncReplicas: number,
 *   underReplicated: number, atMinIsr: number, underMinIsr: number, offline: number}} Topic
 * @typedef {{controller: number, brokers: unknown[], totals: {topics: number, internalTopics: string[]}, topics: Topic[], coverage: import('./api.js').Coverage}} Cluster
 * @typedef {object} Known
 * @property {Cluster} [cluster]
 * @property {import('./api.js').Usage} [usage]
 * @property {Error | null} [usageFailure]
 * @property {import('./group-list.js').Groups} [groups]
 * @property {import('./api.js').Coverage} [partitions] of those on screen
 * @property {Set<string>} pending has "cluster" and "groups" while those answer an earlier selection
 */

/**
 * @typedef {Topic & {usage?: import('./api.js').TopicUsage, health: {state: string, text: string}}} Row
 */

/** A longer table does not fit on the first screen, so the charts go above it. */
const SHORT_TABLE = 12;

/** The table hides these topics at first, so its rates can add up to less than the charts show. */
const ALL_TOPICS = ", including Kafka's own topics";

const HEALTH = ['well', 'unknown', 'under', 'below', 'offline'];

/** @type {import('./table.js').Column<Row>[]} */
const COLUMNS = [
  { id: 'name', title: 'Topic', text: (row) => row.name, link: (row) => topicAddress(row.name) },
  { id: 'partitions', title: 'Partitions', isMinor: true, text: (row) => number(row.partitions), rank: (row) => row.partitions },
  { id: 'replicas', title: 'Replicas', isMinor: true, text: copiesOf, rank: (row) => row.replicationFactor },
  { id: 'records', title: 'Records', hint: 'Counted by offsets, so transaction markers and compacted records count too',
    text: (row) => sumOf(row.usage, row.usage?.records, number), rank: (row) => row.usage?.records ?? -1, link: (row) => (row.internal ? null : recordsAddress(row.name)) },
  { id: 'size', title: 'Size', hint: 'On the disks of the leaders', isMinor: true,
    text: (row) => sumOf(row.usage, row.usage?.bytes, bytes), rank: (row) => row.usage?.bytes ?? -1 },
  { id: 'rate', title: 'Records/s', hint: 'Written by producers', isMinor: true,
    text: (row) => sumOf(row.usage, row.usage?.rates?.recordsIn, rate), rank: (row) => row.usage?.rates?.recordsIn ?? -1 },
  { id: 'health', title: 'Health', text: (row) => row.health.text, state: (row) => row.health.state, rank: (row) => HEALTH.indexOf(row.health.state) },
];

/**
 * "3", or "1 to 3" if its partitions differ.
 * @param {Topic} topic
 */
export function copiesOf({ replicationFactor, maxReplicationFactor }) {
  return number(replicationFactor) + (maxReplicationFactor > replicationFactor ? ` to ${maxReplicationFactor}` : '');
}

/**
 * Says what the numbers of topics lack.
 * @param {string} id of the element
 * @param {Known} known
 */
export function showTopicCoverage(id, { cluster, usage, usageFailure, partitions }) {
  showCoverage(byId(id), usageFailure ? [usage?.coverage] : [cluster?.coverage, usage?.coverage, partitions], usageFailure);
}

/**
 * The worst that holds for a topic's partitions.
 * @param {Topic} topic
 * @param {Cluster} cluster
 */
export function healthOf(topic, cluster) {
  if (cluster.controller < 0) {
    return { state: 'unknown', text: 'not known' };
  }
  if (topic.offline > 0) {
    return { state: 'offline', text: `${topic.offline} offline` };
  }
  if (topic.underMinIsr > 0) {
    return { state: 'below', text: `${topic.underMinIsr} under min ISR` };
  }
  return topic.underReplicated > 0 ? { state: 'under', text: `${topic.underReplicated} under-replicated` } : { state: 'well', text: 'in sync' };
}

export class TopicList {
  #table;
  #filter = /** @type {HTMLInputElement} */ (byId('filter'));
  #internal = /** @type {HTMLInputElement} */ (byId('internal'));
  #history = new HistoryCharts('cluster-history', ['partitions', 'latency', 'records', 'bytes'], { records: ALL_TOPICS, bytes: ALL_TOPICS });
  #known;

  /**
   * @param {Known} known
   * @param {() => void} onSelection
   */
  constructor(known, onSelection) {
    this.#known = known;
    this.#table = new SortedTable(byId('topics'), 'Topics', COLUMNS, 'name', onSelection);
    this.#filter.addEventListener('input', () => {
      keepInAddress('filter', this.#filter.value);
      onSelection();
    });
    this.#internal.addEventListener('change', () => this.draw());
  }

  /** @param {import('./address.js').Address} address */
  open(address) {
    this.#filter.value = address.parameters.get('filter') ?? '';
    this.#history.follow({});
  }

  close() {
    this.#history.stop();
  }

  selection() {
    return { filter: this.#filter.value.trim(), sort: this.#table.sort };
  }

  draw() {
    const { cluster, usage, pending } = this.#known;
    if (!cluster) {
      this.#table.show([], 'Asking the brokers.');
      return;
    }
    mark(byId('view-topics'), 'data-long', cluster.totals.topics - cluster.totals.internalTopics.length > SHORT_TABLE);
    const wanted = this.#filter.value.trim();
    const named = cluster.topics.filter((topic) => topic.name.toLowerCase().includes(wanted.toLowerCase()));
    const absent = cluster.coverage.filtered ? 'Your user may describe no such topic.'
      : wanted === '' ? 'There are no topics yet. Create one with any Kafka client and it appears here.' : `No topic has “${wanted}” in its name.`;
    const none = wanted !== '' && named.length > 0 ? `${count(named.length, 'topic')} of Kafka's own with “${wanted}” in the name, which this list hides.` : absent;
    const usages = new Map(usage?.topics.map((each) => [each.name, each]));
    this.#table.show(named
      .filter((topic) => this.#internal.checked || !topic.internal)
      .map((topic) => ({ ...topic, usage: usages.get(topic.name), health: healthOf(topic, cluster) })),
    pending.has('cluster') ? 'Asking the brokers.' : none);
    showTopicCoverage('topics-note', this.#known);
  }
}
