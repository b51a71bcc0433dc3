// Saves records as files: one part as its bytes, or the matches of a search as JSON lines.

import { h } from './dom.js';
import { lineOf, shownParts, storedParts } from './line.js';
import { isCut, MAX_SAVED } from './search.js';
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
  /** @type {{partition: number, offset: number, line: string, transactional: boolean}[]} */
  #lines = [];
  #chars = 0;
  /** How many of the records found have been saved, or left out. */
  #taken = 0;
  /** Why the last record was left out. */
  #failure = '';
  #failuresInRow = 0;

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
        const parts = isCut(record) ? storedParts(await this.#search.bytes(record, 'record')) : shownParts(record);
        const line = lineOf(this.#search.topic, record, parts);
        this.#lines.push({ partition: record.partition, offset: record.offset, line, transactional: record.transactional });
        this.#chars += line.length;
        this.#failuresInRow = 0;
      } catch (failure) {
        this.#failure = `at offset ${number(record.offset)} of partition ${record.partition}: ${/** @type {Error} */ (failure).message}`;
        this.#failuresInRow++;
      }
      if (isCut(record)) {
        this.#showProgress();
      }
    }
  }

  #showProgress() {
    const { left, uncounted, waiting } = this.#search;
    if (this.isRunning) {
      const waits = waiting.length > 0 ? ` Waiting, because ${waiting[0].reason}.` : '';
      this.#report(`Saving: ${count(this.#lines.length, 'record')} so far, ${uncounted > 0 ? 'at least ' : ''}${count(left, 'offset')} left.${waits}`);
    }
  }

  #whyIncomplete() {
    const search = this.#search;
    const hasAll = search.follows ? search.error === '' && search.records.size === this.#taken : search.state === 'ended' && search.found === this.#taken;
    const end = this.#hasRoom() ? 'the saving was stopped' : `a file has at most ${count(MAX_SAVED, 'record')} and 64 MiB`;
    const leftOut = this.#taken - this.#lines.length;
    const lacks = (hasAll ? '' : ` There may be more: ${search.error || end}.`)
      + (search.skipped > 0 ? ` ${count(search.skipped, 'offset')} could not be read.` : '')
      + (leftOut > 0 ? ` ${count(leftOut, 'record')} could not be read whole, and the file lacks them. The last one is ${this.#failure}.` : '')
      + (search.follows ? ' Of the tail, the file has only the records that were shown.' : '');
    return lacks !== '' && this.#lines.some((each) => each.transactional) ? `${lacks} So it may have only a part of a transaction.` : lacks;
  }
}
