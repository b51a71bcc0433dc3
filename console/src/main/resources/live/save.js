// Saves records as files: one part as its bytes, or the matches of a search as JSON lines.

import { h } from './dom.js';
import { lineOf, shownParts, storedParts } from './line.js';
import { MAX_SAVED, pause } from './search.js';
import { count, number } from './words.js';

/** @import { Search } from './search.js' */

/** The search pauses after so many records, until they have been read whole. */
const ROUND = 500;
/** After so many records in a row that cannot be read whole, the saving ends. */
const MAX_FAILURES = 10;
const MAX_CHARS = 64 * 1024 * 1024;

/**
 * @param {string} name
 * @param {BlobPart[]} pieces
 */
export function saveFile(name, pieces) {
  const href = URL.createObjectURL(new Blob(pieces, { type: 'application/octet-stream' }));
  h('a', { href, download: name.replace(/[^\w.-]/g, '_') }).click();
  setTimeout(() => URL.revokeObjectURL(href), 10_000);
}

/** Saves the records that a search has found, and those that it has still to find. Of the tail, it saves those shown. */
export class MatchFile {
  isRunning = true;
  #search;
  #report;
  /** @type {{partition: number, offset: number, line: string, transaction: string | null}[]} */
  #lines = [];
  #chars = 0;
  #withoutJson = 0;
  /** How many of the records found have been saved, or left out. */
  #taken = 0;
  /** Why the last record was left out. */
  #failure = '';
  #failuresInRow = 0;
  #abort = new AbortController();

  /**
   * @param {Search} shown
   * @param {(sentence: string) => void} report
   */
  constructor(shown, report) {
    this.#report = report;
    this.#search = shown.copy(() => this.#showProgress());
  }

  async run() {
    const search = this.#search;
    this.#showProgress();
    if (search.follows) {
      await search.settle().catch((failure) => { search.error = failure.message; });
      await this.#add([...search.records.values()]);
    } else {
      await this.#add(search.first);
      while (this.isRunning && this.#goesOn() && search.state !== 'ended' && search.error === '') {
        await search.run(ROUND);
        await this.#add(search.first);
      }
    }
    if (this.#lines.length > 0) {
      // In the order of the logs, so that a key's last value is still its last when the file is sent again.
      this.#lines.sort((a, b) => a.partition - b.partition || a.offset - b.offset);
      saveFile(`${search.topic}.jsonl`, this.#lines.map((each) => each.line));
    }
    const outcome = `Saved ${count(this.#lines.length, 'record')}.${this.#whyIncomplete()}`;
    this.isRunning = false;
    this.#report(outcome);
  }

  /** Saves what the search has found so far. */
  stop() {
    this.isRunning = false;
    this.#abort.abort();
    this.#search.stop();
  }

  #hasRoom() {
    return this.#taken < MAX_SAVED && this.#chars < MAX_CHARS;
  }

  #goesOn() {
    return this.#hasRoom() && this.#failuresInRow < (this.isRunning ? MAX_FAILURES : 1);
  }

  /** @param {import('./api.js').Shown[]} found */
  async #add(found) {
    while (this.#goesOn() && this.#taken < found.length) {
      const record = found[this.#taken++];
      try {
        const parts = record.cut ? storedParts(await this.#readWhole(record)) : shownParts(record);
        const { decodedField } = record.decodedKey?.cut || record.decodedValue?.cut ? await this.#search.shown(record).catch(() => record) : record;
        this.#withoutJson += (record.decodedKey || record.decodedValue) && !decodedField ? 1 : 0;
        const line = lineOf(this.#search.topic, this.#search.bounds?.topicPartitions, record, parts, decodedField);
        this.#lines.push({ partition: record.partition, offset: record.offset, line, transaction: record.transaction });
        this.#chars += line.length;
        this.#failuresInRow = 0;
      } catch (failure) {
        this.#failure = `at offset ${number(record.offset)} of partition ${record.partition}: ${/** @type {Error} */ (failure).message}`;
        // To go on would leave a hole in a committed transaction.
        this.#failuresInRow += record.transaction === 'COMMITTED' ? MAX_FAILURES : 1;
      }
      if (record.cut) {
        this.#showProgress();
      }
    }
  }

  /**
   * Asks again after a failure that may pass, until the saving is stopped.
   * @param {import('./api.js').Shown} record
   */
  async #readWhole(record) {
    for (;;) {
      try {
        return await this.#search.bytes(record, 'record');
      } catch (failure) {
        const { message, cause: status } = /** @type {Error} */ (failure);
        if (typeof status === 'number' && status < 500 && status !== 429) {
          throw failure;
        }
        this.#showProgress(message);
        await pause(this.#abort.signal).catch(() => { throw failure; });
      }
    }
  }

  /** @param {string | undefined} reason why the saving waits */
  #showProgress(reason = this.#search.waiting[0]?.reason) {
    const { left, uncounted } = this.#search;
    if (this.isRunning) {
      const waits = reason ? ` Waiting, because ${reason}.` : '';
      this.#report(`Saving: ${count(this.#lines.length, 'record')} so far, ${uncounted > 0 ? 'at least ' : ''}${count(left, 'offset')} left.${waits}`);
    }
  }

  #whyIncomplete() {
    const search = this.#search;
    const hasAll = search.follows ? search.error === '' && search.records.size === this.#taken : search.state === 'ended' && search.found === this.#taken;
    const end = this.#hasRoom() ? 'the saving was stopped' : `a file has at most ${count(MAX_SAVED, 'record')} and 64 MiB`;
    const leftOut = this.#taken - this.#lines.length;
    const hasOpen = this.#lines.some((each) => each.transaction === 'OPEN');
    const lacks = (hasAll ? '' : ` There may be more: ${search.error || end}.`)
      + (search.skipped > 0 ? ` ${count(search.skipped, 'offset')} could not be read.` : '')
      + (search.undecoded > 0 && search.query.text ? ` ${count(search.undecoded, 'record')} could not be decoded, and may hide matches.` : '')
      + (this.#withoutJson > 0 ? ` For ${count(this.#withoutJson, 'large record')}, the file has only the stored bytes, and not the field decoded.` : '')
      + (leftOut > 0 ? ` ${count(leftOut, 'record')} could not be read whole, and the file lacks them. The last one is ${this.#failure}.` : '')
      + (search.isStaggered ? ' Some partitions were reached only after the search began. There the list and the file can cover different offsets.' : '')
      + (hasOpen && (search.bounds?.partitions ?? 0) > 1 ? ' A transaction that is open in one partition may already be committed in another.' : '')
      + (search.follows ? ' Of the tail, the file has only the records that were shown.' : '');
    return lacks !== '' && this.#lines.some((each) => each.transaction !== null) ? `${lacks} So the file may have only a part of a transaction.` : lacks;
  }
}
