// The newest records of a partition, on request: the answer of /api/records. Keys and values are only ever text.

import { h, rows, say } from './dom.js';
import { ask } from './stream.js';
import { bytes, count, number } from './words.js';

/**
 * @typedef {{text: string, bytes: number, cut: boolean} | null} Text
 * @typedef {{offset: number, timestamp: number, transactional: boolean, key: Text, value: Text, headers: {key: Text, value: Text}[], headerCount: number}} Shown
 * @typedef {{records: Shown[], error: string | null}} Report
 */

/** A part of the dialog of a partition. */
export class Records {
  #button = h('button', { type: 'button', id: 'records-read', onclick: () => this.#read() }, 'Show the newest records');
  #said = h('p', { id: 'records-note', class: 'soft', role: 'status' });
  #table = h('div', { id: 'records', class: 'wide' });
  #path = '';
  element = h('div', {}, h('h3', {}, 'Records'), this.#button, this.#said, this.#table);

  /**
   * Forgets what it showed.
   * @param {string} topic
   * @param {number} partition
   */
  open(topic, partition) {
    this.#path = `/api/records/${encodeURIComponent(topic)}/${partition}`;
    this.#table.replaceChildren();
    say(this.#said, '');
  }

  async #read() {
    const path = this.#path;
    say(this.#said, 'Reading.');
    /** @type {Report} */
    const report = await ask(path).catch((failure) => ({ records: [], error: failure.message }));
    if (path !== this.#path) {
      return;
    }
    const hasTransactions = report.records.some((record) => record.transactional);
    say(this.#said, report.error ?? (hasTransactions ? 'Records of transactions are shown also if those are open or aborted.' : ''));
    this.#table.replaceChildren();
    rows(this.#table, 'Records, the newest first', ['Offset', 'Time', 'Key', 'Value', 'Headers'],
      report.records.map((record) => [number(record.offset), when(record.timestamp), text(record.key), text(record.value), headers(record)]),
      report.error === null ? 'The last offsets have no records.' : '');
  }
}

/** @param {Text} part */
function text(part) {
  if (part === null) {
    return '(null)';
  }
  return part.cut ? `${part.text}… (${bytes(part.bytes)} in all)` : part.text;
}

/** @param {Shown} record */
function headers(record) {
  const left = record.headerCount - record.headers.length;
  return [...record.headers.map((header) => `${text(header.key)}: ${text(header.value)}`), ...(left > 0 ? [count(left, 'more header')] : [])].join('\n');
}

/**
 * A producer can set any timestamp.
 * @param {number} timestamp
 */
function when(timestamp) {
  return (timestamp < 0 ? null : new Date(timestamp).toJSON()) ?? `${timestamp}`;
}
