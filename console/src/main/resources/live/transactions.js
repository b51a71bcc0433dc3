// The open transactions, as their coordinators know them. Asked for only while they are on screen.

import { topicAddress } from './address.js';
import { ask } from './api.js';
import { showCoverage } from './coverage.js';
import { byId, rows } from './dom.js';
import { Poll } from './poll.js';
import { age, duration } from './words.js';

const PERIOD_MS = 2000;
/** Not more names for one transaction; the API has the rest. */
const MOST_PARTITIONS = 20;

/** @type {Map<number, string>} */
let idsByProducer = new Map();
let askedMs = 0;

/**
 * Whose an open transaction is. Only its coordinator knows the transactional id, so a later call has that.
 * @param {{producerId: number, idleMs: number}} transaction
 */
export function holder({ producerId, idleMs }) {
  const id = idsByProducer.get(producerId);
  if (id === undefined && producerId >= 0 && Date.now() - askedMs > 5 * PERIOD_MS) {
    askedMs = Date.now();
    ask('/api/transactions').then(({ transactions }) => {
      idsByProducer = new Map(transactions.map((each) => [each.producerId, each.transactionalId]));
    }, () => {}); // the producer's id remains
  }
  return `${producerId < 0 ? 'a producer' : `producer ${producerId}`}${id === undefined ? '' : ` (${id})`}, idle for ${age(idleMs)}`;
}

export class Transactions {
  #root = byId('transactions');
  #poll = new Poll((report, failure) => this.#show(report, failure), () => PERIOD_MS);

  open() {
    this.#root.replaceChildren();
    showCoverage(byId('transactions-note'), []);
    this.#poll.follow(() => ask('/api/transactions'));
  }

  close() {
    this.#poll.stop();
  }

  #show(report, failure) {
    const transactions = report?.transactions ?? [];
    showCoverage(byId('transactions-note'), [report?.coverage], failure);
    rows(this.#root, 'Open transactions', ['Transactional id', 'State', 'Open for', 'Timeout', 'Producer', 'Coordinator', 'Partitions'],
      transactions.map((each) => [each.transactionalId, each.state, age(each.ageMs), duration(each.timeoutMs), each.producerId, each.coordinator,
        [...each.partitions.slice(0, MOST_PARTITIONS).map((name) => [name, topicAddress(name.replace(/-\d+$/, ''))]),
          ...(each.partitions.length > MOST_PARTITIONS ? ['…'] : [])]]),
      report?.coverage.complete && !failure ? 'No transaction is open.' : 'Whether a transaction is open is not known.');
  }
}
