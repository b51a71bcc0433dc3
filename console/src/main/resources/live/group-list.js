// The table of all groups.

import { groupAddress, keepInAddress } from './address.js';
import { byId, say } from './dom.js';
import { SortedTable } from './table.js';
import { number, UNKNOWN } from './words.js';

/**
 * @typedef {{topic: string, partition: number}} Partition
 * @typedef {Partition & {committed: number, highWatermark: number, lag: number | null}} Position
 * @typedef {{id: string, type: string, state: string, members: number, coordinator: number, lag: number, partitions: Position[],
 *   assigned: {member: import('./api.js').Member, partitions: Partition[]}[]}} Group
 * @typedef {{more: boolean, complete: boolean, groups: Group[]}} Groups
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
  return group.partitions.length === 0 ? UNKNOWN : `${group.partitions.some((each) => each.lag === null) ? 'at least ' : ''}${number(group.lag)}`;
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
 * Why groups may be missing; empty if none is.
 * @param {Groups | undefined} report
 */
export function gapOf(report) {
  if (!report) {
    return 'Asking the brokers.';
  }
  if (!report.complete) {
    return 'Groups may be missing: a coordinator has not answered in time, or is still loading.';
  }
  return report.more ? 'There are more groups or partitions than the brokers list.' : '';
}

export class GroupList {
  #table = new SortedTable(byId('groups'), 'Groups', GROUP_COLUMNS, '-lag');
  #filter = /** @type {HTMLInputElement} */ (byId('group-filter'));
  #known;

  /** @param {import('./topic-list.js').Known} known */
  constructor(known) {
    this.#known = known;
    this.#filter.addEventListener('input', () => {
      keepInAddress('filter', this.#filter.value);
      this.draw();
    });
  }

  /** @param {import('./address.js').Address} address */
  open(address) {
    this.#filter.value = address.parameters.get('filter') ?? '';
  }

  draw() {
    const report = this.#known.groups;
    const wanted = this.#filter.value.trim();
    const groups = report?.groups.filter((group) => group.id.toLowerCase().includes(wanted.toLowerCase())) ?? [];
    this.#table.show(groups, gapOf(report) || (wanted === '' ? 'There are no groups yet.' : `No group has “${wanted}” in its name.`));
    say(byId('groups-note'), groups.length > 0 ? gapOf(report) : '');
  }
}
