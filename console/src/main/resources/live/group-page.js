// One group: its members, and how far it is in each partition.

import { recordsAddress, topicAddress } from './address.js';
import { showCoverage } from './coverage.js';
import { byId, mark, rows, say } from './dom.js';
import { lagOf, noGroup } from './group-list.js';
import { HistoryCharts } from './history.js';
import { SortedTable } from './table.js';
import { WhyFacts } from './why.js';
import { count, number } from './words.js';

/** Of members, and of one member's partitions; the API has the rest. */
const MOST_LISTED = 100;

/** @type {import('./table.js').Column<import('./group-list.js').Position & {isShared: boolean}>[]} */
const COLUMNS = [
  { id: 'name', title: 'Partition', text: (each) => `${each.topic}-${each.partition}`, link: (each) => topicAddress(each.topic) },
  { id: 'offset', title: 'Next offset', hint: 'The committed offset, or a share group\'s start offset. It leads to the records from there on',
    text: (each) => number(each.committed), rank: (each) => each.committed,
    link: (each) => (each.committed < 0 ? null : recordsAddress(each.topic, { from: 'offset', at: `${each.committed}`, partitions: `${each.partition}`,
      shared: each.isShared ? 'true' : '' })) },
  { id: 'end', title: 'High watermark', isMinor: true, text: (each) => number(each.highWatermark), rank: (each) => each.highWatermark },
  { id: 'lag', title: 'Lag', text: (each) => number(each.lag), rank: (each) => each.lag ?? -1 },
];

export class GroupPage {
  #table = new SortedTable(byId('group-partitions'), 'Partitions', COLUMNS, 'name');
  #facts = new WhyFacts();
  #history = new HistoryCharts('group-history', ['lag']);
  #known;
  #name = '';

  /** @param {import('./topic-list.js').Known} known */
  constructor(known) {
    this.#known = known;
  }

  /** @param {import('./address.js').Address} address */
  open({ name }) {
    this.#name = name;
    say(byId('group-title'), name || '(no name)');
    mark(byId('group-why'), 'data-name', name);
    this.#history.follow({ group: name });
    this.#facts.follow({ kind: 'group', name });
  }

  close() {
    this.#history.stop();
    this.#facts.stop();
  }

  selection() {
    return { group: this.#name };
  }

  draw() {
    showCoverage(byId('group-note'), [this.#known.groups?.coverage]);
    const group = this.#known.groups?.groups.find((each) => each.id === this.#name);
    byId('group-body').hidden = !group;
    if (!group) {
      say(byId('group-line'), noGroup(this.#known, 'There is no such group.'));
      return;
    }
    say(byId('group-line'), [`${group.type.toLowerCase()} group`, group.state, ...(group.members < 0 ? [] : [count(group.members, 'member')]),
      `lag ${lagOf(group)}`, ...(group.uncommitted > 0 ? [`no commit in ${count(group.uncommitted, 'partition')}`] : []),
      `coordinated by broker ${group.coordinator}`].join(' · '));
    this.#table.show(group.partitions.map((each) => ({ ...each, isShared: group.type.toLowerCase() === 'share' })), 'No offsets are known.');
    rows(byId('group-members'), 'Members', ['Member', 'Host', 'Partitions'],
      group.assigned.slice(0, MOST_LISTED).map((each) => [each.member.clientId, each.member.host, assignment(each.partitions)]),
      'No members are listed.');
    say(byId('group-members-note'), group.assigned.length > MOST_LISTED ? `Only ${MOST_LISTED} of ${count(group.assigned.length, 'member')} are listed.` : '');
  }
}

/**
 * "orders 0, 1, 2 · payments 4".
 * @param {import('./group-list.js').Partition[]} partitions
 */
function assignment(partitions) {
  const byTopic = new Map();
  partitions.slice(0, MOST_LISTED).forEach(({ topic, partition }) => byTopic.set(topic, [...byTopic.get(topic) ?? [], partition]));
  const more = partitions.length > MOST_LISTED ? ` and ${number(partitions.length - MOST_LISTED)} more` : '';
  return partitions.length === 0 ? 'none' : [...byTopic].map(([topic, indexes]) => `${topic} ${indexes.join(', ')}`).join(' · ') + more;
}
