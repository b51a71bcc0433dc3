// One search for records: asks /api/records step by step. The broker keeps nothing, so to stop is to ask no more.

import { withQuery } from './address.js';
import { ask, askBytes } from './api.js';
import { count } from './words.js';

/** @import { Bounds, Coverage, Shown, Step, Waiting } from './api.js' */

/** A search pauses when it has found so many more. */
const PAGE = 50;
const MAX_STEP = 100;
const MAX_KEPT = 500;
/** So many are remembered for a file. */
export const MAX_SAVED = 10_000;
const MAX_NOTES = 10;
const PAUSE_MS = 1000;
/** The tail asks again about open transactions with so many requests at a time. */
const MAX_RECHECKS = 8;

/** The tail waits so often for the records before it, as while a schema is being fetched. */
const MAX_TAIL_WAITS = 8;

/** @param {Shown} record */
export const placeOf = (record) => `${record.partition}:${record.offset}`;

export class Search {
  /** @type {'running' | 'paused' | 'ended'} */
  state = 'paused';
  /** @type {Map<string, Shown>} The last ones found, by their places. */
  records = new Map();
  /** @type {Shown[]} The first ones found; none in the tail. */
  first = [];
  /** @type {Bounds | null} What the first step has fixed. */
  bounds = null;
  found = 0;
  passed = 0;
  left = 0;
  /** Partitions whose offsets are not in `left`. */
  uncounted = 0;
  /** Whether the first step has left the offsets of some partitions to be fixed later. */
  isStaggered = false;
  /** Why the first offset gives no records. */
  hint = '';
  /** Offsets that could not be read, and the reasons for the last of them. */
  skipped = 0;
  /** @type {string[]} */
  notes = [];
  /** Records with a schema that were only searched as they are stored. */
  undecoded = 0;
  #whyUndecoded = '';
  /** Offsets that the tail has left out to keep up. */
  jumped = 0;
  /** @type {Waiting[]} */
  waiting = [];
  /** @type {Coverage | undefined} Of the last step. */
  #coverage;
  /** @type {Set<string>} The places of open transactions that the tail has asked about in this round. */
  #rechecked = new Set();
  error = '';
  topic;
  query;
  #onChange;
  #cursor = '';
  #abort = new AbortController();

  /**
   * @param {string} topic
   * @param {Record<string, string>} query parameters of the API
   * @param {() => void} onChange
   */
  constructor(topic, query, onChange) {
    this.topic = topic;
    this.query = query;
    this.#onChange = onChange;
  }

  get follows() {
    return this.query.from === 'now';
  }

  /** What all steps so far lack. */
  get coverage() {
    if (this.#coverage === undefined) {
      return undefined;
    }
    const jumped = this.jumped > 0 ? [`Records arrive faster than this page shows them, so at least ${count(this.jumped, 'offset')} were left out. Search for a text to check them all.`] : [];
    const undecoded = this.undecoded > 0 ? [`${count(this.undecoded, 'record')} could not be decoded, and may hide matches. One reason: ${this.#whyUndecoded}.`] : [];
    const gaps = [...this.#coverage.gaps, ...undecoded, ...jumped, ...this.notes];
    return { ...this.#coverage, complete: gaps.length === 0, gaps };
  }

  /**
   * Has the same records, and goes on by itself in the same times, and in the same offsets of all counted partitions.
   * @param {() => void} onChange
   */
  copy(onChange) {
    const copy = new Search(this.topic, this.query, onChange);
    const { bounds, found, left, uncounted, isStaggered, skipped, undecoded } = this;
    Object.assign(copy, { bounds, found, left, uncounted, isStaggered, skipped, undecoded, first: [...this.first], records: new Map(this.records) });
    copy.state = this.state === 'ended' ? 'ended' : 'paused';
    copy.#cursor = this.#cursor;
    return copy;
  }

  /**
   * As much of a record as the page can show.
   * @param {Shown} record
   * @returns {Promise<Shown>}
   */
  async shown(record) {
    return ask(`${this.#pathOf(record)}?as=shown&topicId=${this.bounds?.topicId}`);
  }

  /**
   * All bytes of a part.
   * @param {Shown} record
   * @param {string} part as the API names it
   */
  async bytes(record, part) {
    return askBytes(`${this.#pathOf(record)}?part=${part}&topicId=${this.bounds?.topicId}`);
  }

  /** For the tail: asks until no outcome changes, so that no transaction is committed in only some of its records. */
  async settle() {
    do {
      this.#rechecked.clear();
    } while (await this.#recheck(Infinity, new AbortController().signal));
  }

  /**
   * Begins, or goes on where it has paused.
   * @param {number} wanted how many more records make it pause
   */
  async run(wanted = PAGE) {
    this.#abort = new AbortController();
    const { signal } = this.#abort;
    this.state = 'running';
    this.error = '';
    this.#onChange();
    try {
      await (this.follows ? this.#follow(signal) : this.#find(wanted, signal));
    } catch (failure) {
      if (signal.aborted) {
        return;
      }
      this.error = /** @type {Error} */ (failure).message;
    }
    this.state = this.error === '' && this.#cursor === '' ? 'ended' : 'paused';
    this.#onChange();
  }

  stop() {
    this.#abort.abort();
    this.state = 'paused';
    this.#onChange();
  }

  /**
   * @param {Shown} record
   * @returns {`/api/records/${string}/${number}/${number}`}
   */
  #pathOf(record) {
    return `/api/records/${encodeURIComponent(this.topic)}/${record.partition}/${record.offset}`;
  }

  /**
   * @param {number} wanted
   * @param {AbortSignal} signal
   */
  async #find(wanted, signal) {
    const enough = this.found + wanted;
    do {
      const step = await this.#step(Math.min(MAX_STEP, enough - this.found), signal);
      if (step.passed === 0 && step.waiting.length > 0) {
        await pause(signal);
      }
    } while (this.#cursor !== '' && this.found < enough);
  }

  /** @param {AbortSignal} signal */
  async #follow(signal) {
    if (this.#cursor === '') {
      await this.#beginTail(signal);
    }
    for (;;) {
      const step = await this.#step(MAX_STEP, signal);
      const isSwamped = !this.query.text && step.left > MAX_KEPT && step.waiting.length === 0;
      if (isSwamped) {
        this.jumped += step.left;
        await this.#beginTail(signal);
      }
      if (isSwamped || step.records.length === MAX_STEP || step.left === 0 || step.passed === 0 || document.hidden) {
        await pause(signal);
        await this.#recheck(MAX_RECHECKS, signal);
      }
    }
  }

  /** @param {AbortSignal} signal */
  async #beginTail(signal) {
    this.#cursor = '';
    const { waiting } = await this.#step(PAGE, signal);
    if (waiting.length > 0) {
      this.#note('Where a leader was away when the tail began, the first records after its return may be missing.');
    }
    // After the tail's start is fixed, so that no record falls between the two.
    let older = await this.#ask({ from: 'end' }, signal);
    for (let round = 0; older.waiting.length > 0 && older.records.length === 0 && round < MAX_TAIL_WAITS; round++) {
      this.waiting = older.waiting;
      this.#coverage = older.coverage;
      this.#onChange();
      await pause(signal);
      older = await this.#ask({ from: 'end' }, signal);
    }
    if (older.waiting.length > 0) {
      this.#note(`Some records from before the tail began are missing, because ${older.waiting[0].reason}.`);
    }
    if (older.undecoded) {
      this.#note(`From before the tail began, ${older.undecoded.text}`);
    }
    if (this.query.text && older.next !== null) {
      this.#note('Of the records from before the tail began, only the newest were searched.');
    }
    this.#keep(older.records.reverse());
    this.#onChange();
  }

  /** @param {string} text */
  #note(text) {
    this.notes = [...this.notes.filter((each) => each !== text), text].slice(-MAX_NOTES);
  }

  /**
   * A transaction is usually still open when the tail reads its records. Returns whether one has ended.
   * @param {number} maxRequests the next call goes on from there
   * @param {AbortSignal} signal
   */
  async #recheck(maxRequests, signal) {
    let hasEnded = false;
    for (let left = maxRequests; left > 0; left--) {
      const [open] = [...this.records.values()].filter((each) => each.transaction === 'OPEN' && !this.#rechecked.has(placeOf(each)));
      if (open === undefined) {
        this.#rechecked.clear();
        break;
      }
      const again = await this.#ask({ from: 'offset', at: `${open.offset}`, partitions: `${open.partition}`, limit: `${MAX_STEP}` }, signal);
      const kept = again.records.filter((each) => this.records.get(placeOf(each))?.transaction === 'OPEN');
      const ended = kept.filter((each) => each.transaction !== 'OPEN');
      [open, ...kept].forEach((each) => this.#rechecked.add(placeOf(each)));
      this.#keep(ended);
      hasEnded ||= ended.length > 0;
    }
    return hasEnded;
  }

  /**
   * @param {number} limit
   * @param {AbortSignal} signal
   */
  async #step(limit, signal) {
    const step = await this.#ask({ cursor: this.#cursor, limit: `${limit}` }, signal);
    this.#cursor = step.next ?? '';
    this.passed += step.passed;
    this.left = step.left;
    this.waiting = step.waiting;
    this.uncounted = step.uncounted;
    this.isStaggered ||= step.uncounted > 0 && !this.follows;
    this.bounds ??= step.bounds;
    this.hint ||= step.note ?? '';
    this.#coverage = { ...step.coverage, gaps: step.coverage.gaps.filter((each) => each !== step.undecoded?.text) };
    this.undecoded += step.undecoded?.records ?? 0;
    this.#whyUndecoded = step.undecoded?.reason ?? this.#whyUndecoded;
    this.skipped += step.skipped.reduce((sum, each) => sum + each.endOffset - each.firstOffset, 0);
    step.skipped.forEach((each) => this.#note(each.text));
    if (!this.follows) {
      this.first.push(...step.records.slice(0, MAX_SAVED - this.first.length));
    }
    this.#keep(step.records);
    this.#onChange();
    return step;
  }

  /** @param {Shown[]} records */
  #keep(records) {
    for (const record of records) {
      this.found += this.records.has(placeOf(record)) ? 0 : 1;
      this.records.set(placeOf(record), record);
    }
    [...this.records.keys()].slice(0, -MAX_KEPT).forEach((place) => this.records.delete(place));
  }

  /**
   * @param {Record<string, string>} parameters
   * @param {AbortSignal} signal
   * @returns {Promise<Step>}
   */
  async #ask(parameters, signal) {
    const fixed = { ...this.query, as: 'shown', topicId: this.bounds?.topicId ?? this.query.topicId };
    const step = await ask(withQuery(`/api/records/${encodeURIComponent(this.topic)}`, { ...fixed, ...parameters }), { signal });
    signal.throwIfAborted();
    return step;
  }
}

/**
 * Also lasts while the page is hidden.
 * @param {AbortSignal} signal
 */
export async function pause(signal) {
  do {
    await new Promise((resolve) => setTimeout(resolve, PAUSE_MS));
    signal.throwIfAborted();
  } while (document.hidden);
}
