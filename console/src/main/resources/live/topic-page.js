// One topic: its numbers, its partitions, its groups and its settings.

import { recordsAddress } from './address.js';
import { showCoverage } from './coverage.js';
import { byId, mark, say } from './dom.js';
import { GROUP_COLUMNS, noGroup, topicsOf } from './group-list.js';
import { HistoryCharts } from './history.js';
import { Settings } from './settings.js';
import { SortedTable } from './table.js';
import { copiesOf, healthOf, showTopicCoverage } from './topic-list.js';
import { topicLine } from './usage.js';
import { WhyFacts } from './why.js';
import { count } from './words.js';

export class TopicPage {
  #groups;
  #settings = new Settings();
  #facts = new WhyFacts();
  #history = new HistoryCharts('topic-history', ['records', 'bytes']);
  #known;
  #grid;
  #name = '';

  /**
   * @param {import('./topic-list.js').Known} known
   * @param {import('./topics.js').PartitionGrid} grid
   * @param {() => void} onSelection
   */
  constructor(known, grid, onSelection) {
    this.#groups = new SortedTable(byId('topic-groups'), 'Groups, with their lag in this topic', GROUP_COLUMNS.filter((each) => !each.isMinor), '-lag', onSelection);
    this.#known = known;
    this.#grid = grid;
  }

  /** @param {import('./address.js').Address} address */
  open({ name }) {
    this.#name = name;
    say(byId('topic-title'), name);
    mark(byId('topic-why'), 'data-name', name);
    mark(byId('topic-records'), 'href', recordsAddress(name));
    this.#settings.open(name);
    this.#history.follow({ topic: name });
    this.#facts.follow({ kind: 'topic', name });
  }

  close() {
    this.#history.stop();
    this.#facts.stop();
    this.#settings.close();
    this.#grid.show(null);
  }

  selection() {
    return { topic: this.#name, sort: this.#groups.sort };
  }

  draw() {
    const { cluster, usage, pending } = this.#known;
    const topic = cluster?.topics.find((each) => each.name === this.#name);
    this.#grid.show(topic ?? null);
    this.#drawGroups(topic?.partitions ?? 0);
    byId('topic-body').hidden = !topic;
    byId('topic-state').hidden = !topic;
    byId('topic-records').hidden = !topic || topic.internal;
    if (!cluster || !topic) {
      say(byId('topic-line'), cluster && !pending.has('cluster') ? 'There is no such topic.' : 'Asking the brokers.');
      return;
    }
    const health = healthOf(topic, cluster);
    mark(byId('topic-state'), 'data-state', health.state);
    say(byId('topic-state'), health.text);
    say(byId('topic-line'), headLine(topic));
    const used = usage?.topics.find((each) => each.name === this.#name);
    say(byId('topic-usage'), usage && used ? topicLine(used, usage.brokers.length >= cluster.brokers.length) : 'size not known');
    showTopicCoverage('topic-note', this.#known);
  }

  /** @param {number} partitionCount */
  #drawGroups(partitionCount) {
    const report = this.#known.groups;
    const readers = (report?.groups ?? []).filter((group) => topicsOf(group).includes(this.#name)).map((group) => {
      const partitions = group.partitions.filter((each) => each.topic === this.#name);
      return { ...group, partitions, uncommitted: Math.min(group.uncommitted, partitionCount - partitions.length),
        lag: group.lag < 0 ? -1 : partitions.reduce((sum, each) => sum + (each.lag ?? 0), 0) };
    });
    this.#groups.show(readers, noGroup(this.#known, 'No group reads this topic.'));
    showCoverage(byId('topic-groups-note'), [report?.coverage]);
  }
}

/**
 * A partition never needs more replicas in sync than it has.
 * @param {import('./topic-list.js').Topic} topic
 */
function headLine(topic) {
  const { partitions, replicationFactor: fewest, maxReplicationFactor: most, minInsyncReplicas: minimum } = topic;
  const needed = copiesOf({ ...topic, replicationFactor: Math.min(minimum, fewest), maxReplicationFactor: Math.min(minimum, most) });
  return [count(partitions, 'partition'), `${copiesOf(topic)} replica${most === 1 ? '' : 's'}${partitions === 1 ? '' : ' each'}`,
    minimum >= 0 && `minimum ISR ${needed}${minimum > fewest ? ` (min.insync.replicas is ${minimum})` : ''}`].filter(Boolean).join(' · ');
}
