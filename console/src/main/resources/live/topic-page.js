// One topic: its numbers, its partitions, its groups and its settings.

import { recordsAddress } from './address.js';
import { byId, mark, say } from './dom.js';
import { gapOf, GROUP_COLUMNS, topicsOf } from './group-list.js';
import { HistoryCharts } from './history.js';
import { Settings } from './settings.js';
import { SortedTable } from './table.js';
import { healthOf } from './topic-list.js';
import { topicLine } from './usage.js';
import { WhyFacts } from './why.js';
import { count, number } from './words.js';

export class TopicPage {
  #groups = new SortedTable(byId('topic-groups'), 'Groups, with their lag in this topic', GROUP_COLUMNS.filter((each) => !each.isMinor), '-lag');
  #settings = new Settings();
  #facts = new WhyFacts();
  #history = new HistoryCharts('topic-history', ['records', 'bytes']);
  #known;
  #grid;
  #name = '';

  /**
   * @param {import('./topic-list.js').Known} known
   * @param {import('./topics.js').PartitionGrid} grid
   */
  constructor(known, grid) {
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
    this.#grid.show(null);
  }

  draw() {
    const { cluster, usage } = this.#known;
    const topic = cluster?.topics.find((each) => each.name === this.#name);
    this.#grid.show(topic ?? null);
    this.#drawGroups();
    byId('topic-body').hidden = !topic;
    byId('topic-state').hidden = !topic;
    byId('topic-records').hidden = topic ? topic.internal : !cluster?.more;
    if (!cluster || !topic) {
      const missing = cluster?.more ? `It is not among the first ${number(cluster.topics.length)} topics, which this page knows.` : 'There is no such topic.';
      say(byId('topic-line'), cluster ? missing : 'Asking the brokers.');
      return;
    }
    const health = healthOf(topic, cluster);
    mark(byId('topic-state'), 'data-state', health.state);
    say(byId('topic-state'), health.text);
    say(byId('topic-line'), [count(topic.partitions, 'partition'), count(topic.replicationFactor, 'replica') + (topic.partitions === 1 ? '' : ' each'),
      `minimum ISR ${topic.minInsyncReplicas}`].join(' · '));
    const used = usage?.topics.find((each) => each.name === this.#name);
    say(byId('topic-usage'), usage && used ? topicLine(used, usage.complete) : 'size not known');
  }

  #drawGroups() {
    const report = this.#known.groups;
    const readers = (report?.groups ?? []).filter((group) => topicsOf(group).includes(this.#name)).map((group) => {
      const partitions = group.partitions.filter((each) => each.topic === this.#name);
      return { ...group, partitions, lag: partitions.reduce((sum, each) => sum + (each.lag ?? 0), 0) };
    });
    this.#groups.show(readers, gapOf(report) || 'No group reads this topic.');
    say(byId('topic-groups-note'), readers.length > 0 ? gapOf(report) : '');
  }
}
