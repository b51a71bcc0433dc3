// Saves records as files: one part as its bytes, or the matches of a search as JSON lines.

import { h } from './dom.js';
import { isCut, Search, wholeRecord } from './search.js';
import { count } from './words.js';

const MAX_RECORDS = 10_000;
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

/** Runs a search once more, to its end, and saves what it finds. */
export class MatchFile {
  isRunning = true;
  #search;
  #report;
  /** @type {Map<string, {partition: number, offset: number, line: string}>} By the places of their records. */
  #lines = new Map();
  #chars = 0;
  #cutRecords = 0;
  #isCancelled = false;

  /**
   * @param {Search} shown
   * @param {(sentence: string) => void} report
   */
  constructor(shown, report) {
    this.#report = report;
    this.#search = new Search(shown.topic, { ...shown.query, from: shown.follows ? 'end' : shown.query.from }, () => this.#showProgress());
  }

  async run() {
    const search = this.#search;
    try {
      while (this.isRunning && this.#hasRoom() && search.state !== 'ended' && search.error === '') {
        await search.run();
        await this.#addFound();
      }
    } catch (failure) {
      search.error = /** @type {Error} */ (failure).message;
    }
    if (this.#isCancelled) {
      return;
    }
    if (this.#lines.size > 0) {
      // In the order of the logs, so that a key's last value is still its last when the file is sent again.
      const ordered = [...this.#lines.values()].sort((a, b) => a.partition - b.partition || a.offset - b.offset);
      saveFile(`${search.topic}.jsonl`, ordered.map((each) => each.line));
    }
    const outcome = `Saved ${count(this.#lines.size, 'record')}.${this.#whyIncomplete()}`;
    this.isRunning = false;
    this.#report(outcome);
  }

  /** Saves what the search has found so far. */
  stop() {
    this.isRunning = false;
    this.#search.stop();
  }

  /** Ends without a file, and without a further report. */
  cancel() {
    this.#isCancelled = true;
    this.stop();
  }

  #hasRoom() {
    return !this.#isCancelled && this.#lines.size < MAX_RECORDS && this.#chars < MAX_CHARS;
  }

  async #addFound() {
    for (const [place, found] of this.#search.records) {
      if (this.#hasRoom() && !this.#lines.has(place)) {
        const record = isCut(found) ? await wholeRecord(this.#search.topic, found) : found;
        const line = `${JSON.stringify(lineOf(this.#search.topic, record))}\n`;
        this.#lines.set(place, { partition: record.partition, offset: record.offset, line });
        this.#chars += line.length;
        this.#cutRecords += isCut(record) ? 1 : 0;
        this.#showProgress();
      }
    }
  }

  #showProgress() {
    if (this.isRunning) {
      const waits = this.#search.waiting.length > 0 ? ` Waiting, because ${this.#search.waiting[0].reason}.` : '';
      this.#report(`Saving: ${count(this.#search.found, 'record')} so far, ${count(this.#search.left, 'offset')} left.${waits}`);
    }
  }

  #whyIncomplete() {
    const search = this.#search;
    const hasAll = search.state === 'ended' && search.found === this.#lines.size;
    const end = this.isRunning ? `a file has at most ${count(MAX_RECORDS, 'record')} and 64 MiB` : 'the saving was stopped';
    return (hasAll ? '' : ` There may be more: ${search.error || end}.`)
      + (search.skipped > 0 ? ` ${count(search.skipped, 'offset')} could not be read.` : '')
      + (this.#cutRecords > 0 ? ` Too large to be whole, and marked "cut": ${count(this.#cutRecords, 'record')}.` : '');
  }
}

/**
 * @param {string} topic
 * @param {import('./api.js').Shown} record
 */
function lineOf(topic, record) {
  const { partition, offset, timestamp, transaction, key, value, headers } = record;
  return { topic, partition, offset, timestamp, transaction, key: exactly(key), value: exactly(value),
    headers: headers.map((each) => ({ key: exactly(each.key), value: exactly(each.value) })), cut: isCut(record) || undefined };
}

/**
 * Text as it is stored, and other bytes in Base64.
 * @param {import('./api.js').Part} part
 */
function exactly(part) {
  if (part === null || part.binary || part.note) {
    return part && { base64: part.base64 };
  }
  try {
    const stored = Uint8Array.from(atob(part.base64), (each) => each.charCodeAt(0));
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(stored, { stream: part.cut });
  } catch {
    return { base64: part.base64 };
  }
}
