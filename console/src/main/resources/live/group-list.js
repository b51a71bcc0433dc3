// The table of all groups.

import { groupAddress, keepInAddress } from './address.js';
import { showCoverage } from './coverage.js';
import { byId } from './dom.js';
import { SortedTable } from './table.js';
import { number, UNKNOWN } from './words.js';

/**
 * @typedef {{topic: string, partition: number}} Partition
 * @typedef {Partition & {committed: number, highWatermark: number, lag: number | null}} Position
 * @typedef {{id: string, type: string, state: string, members: number, coordinator: number, lag: number, uncommitted: number, partitions: Position[],
 *   assigned: {member: import('./api.js').Member, partitions: Partition[]}[]}} Group
 * @typedef {{more: boolean, complete: boolean, total: number, groups: Group[], coverage: import('./api.js').Coverage}} Groups
 */

const MOST_TOPICS = 3;

/** @type {import('./table.js').Column<Group>[]} */
export const GROUP_COLUMNS = [
  { id: 'name', title: 'Group', text: (group) => group.id || '(no name)', link: (group) => groupAddress(group.id) },
  { id: 'topics', title: 'Topics', isMinor: true, text: someTopics },
  { id: 'type', title: 'Type', isMinor: true, text: (group) => group.type.toLowerCase() },
  { id: 'state', title: 'State', text: (group) => group.state },
  { id: 'members', title: 'Members', isMinor: true, text: (group) => number(group.members), rank: (group) => group.members },
  { id: 'lag', title: 'Lag', hint: 'Offsets between its commits and the high watermarks, without deleted records', text: lagOf, rank: (group) => group.lag },
];

/** @param {Group} group */
export function lagOf(group) {
  if (group.lag < 0 || group.partitions.every((each) => each.lag === null)) {
    return UNKNOWN;
  }
  return `${group.uncommitted > 0 || group.partitions.some((each) => each.lag === null) ? 'at least ' : ''}${number(group.lag)}`;
}

/**
 * Those that it has committed in, or is assigned.
 * @param {Group} group
 */
export function topicsOf(group) {
  return [...new Set([...group.partitions, ...group.assigned.flatMap((each) => each.partitions)].map((each) => each.topic))];
}

/** @param {Group} group */
function someTopics(group) {
  const topics = topicsOf(group);
  return topics.slice(0, MOST_TOPICS).join(', ') + (topics.length > MOST_TOPICS ? ` and ${number(topics.length - MOST_TOPICS)} more` : '');
}

/**
 * What stands in place of an empty list.
 * @param {import('./topic-list.js').Known} known
 * @param {string} ifSure
 */
export function noGroup({ groups, pending }, ifSure) {
  if (!groups || pending.has('groups')) {
    return 'Asking the brokers.';
  }
  return groups.complete && !groups.more ? ifSure : 'Not known.';
}

export class GroupList {
  #table;
  #filter = /** @type {HTMLInputElement} */ (byId('group-filter'));
  #known;

  /**
   * @param {import('./topic-list.js').Known} known
   * @param {() => void} onSelection
   */
  constructor(known, onSelection) {
    this.#known = known;
    this.#table = new SortedTable(byId('groups'), 'Groups', GROUP_COLUMNS, '-lag', onSelection);
    this.#filter.addEventListener('input', () => {
      keepInAddress('filter', this.#filter.value);
      onSelection();
    });
  }

  /** @param {import('./address.js').Address} address */
  open(address) {
    this.#filter.value = address.parameters.get('filter') ?? '';
  }

  selection() {
    return { filter: this.#filter.value.trim(), sort: this.#table.sort };
  }

  draw() {
    const report = this.#known.groups;
    const wanted = this.#filter.value.trim();
    const groups = report?.groups.filter((group) => group.id.toLowerCase().includes(wanted.toLowerCase())) ?? [];
    this.#table.show(groups, noGroup(this.#known, wanted === '' ? 'There are no groups yet.' : `No group has “${wanted}” in its name.`));
    showCoverage(byId('groups-note'), [report?.coverage]);
  }
}
