// The one connection to the broker: server-sent events over fetch, because fetch tells why it was refused.

import { setSilent } from './api.js';

const BACK_OFF_MS = [500, 1000, 2000, 4000, 8000, 15_000];
/** The broker says something about every second. */
const SILENT_MS = 6000;
/** Scrolling settles before another set of partitions is asked for. */
const SETTLE_MS = 200;

/** Follows what is asked for with want(); closes while the page is hidden, and comes back by itself. */
export class Stream {
  #wanted = null;
  #opened = null;
  #cursor = null;
  #abort = null;
  #timer = null;
  #settle = null;
  #failures = 0;
  #onEvent;
  #onState;

  /** onEvent(name, data, isAsWanted), which is false while what is wanted has changed; onState({state: connecting|live|lost|hidden, reason, retryAtMs}) */
  constructor(onEvent, onState) {
    this.#onEvent = onEvent;
    this.#onState = onState;
    document.addEventListener('visibilitychange', () => (document.hidden ? this.#hide() : this.retry()));
    addEventListener('online', () => this.retry());
    addEventListener('pagehide', () => this.#close());
    addEventListener('pageshow', (shown) => shown.persisted && this.retry());
  }

  /** What the page shows now: parameters of /api/live. */
  want(parameters) {
    const wanted = new URLSearchParams(parameters).toString();
    if (wanted === this.#wanted) {
      return;
    }
    const first = this.#wanted === null;
    if (kindOf(wanted) !== kindOf(this.#wanted)) {
      this.#close();
      this.#cursor = null; // it has passed the events of other kinds
    }
    this.#wanted = wanted;
    clearTimeout(this.#settle);
    this.#settle = setTimeout(() => this.#timer === null && this.#open(), first ? 0 : SETTLE_MS);
  }

  /** Now, not after the back-off. */
  retry() {
    this.#failures = 0;
    this.#open();
  }

  #hide() {
    this.#close();
    setSilent(false);
    this.#onState({ state: 'hidden' });
  }

  #close() {
    clearTimeout(this.#timer);
    this.#timer = null;
    this.#abort?.abort();
    this.#abort = null;
  }

  async #open() {
    this.#close();
    if (document.hidden || this.#wanted === null) {
      return;
    }
    const abort = new AbortController();
    this.#abort = abort;
    this.#opened = this.#wanted;
    let reason = 'The broker closed the connection';
    try {
      const since = this.#cursor === null ? '' : `&since=${encodeURIComponent(this.#cursor)}`;
      const response = await unlessSilent(abort, fetch(`/api/live?${this.#wanted}${since}`, { signal: abort.signal, cache: 'no-store' }));
      if (response.ok) {
        await this.#read(response.body.getReader(), abort);
      } else {
        reason = await unlessSilent(abort, response.json()).then((body) => body.error, () => `The broker answered ${response.status}`);
      }
    } catch (failure) {
      reason = isSilent(abort) ? 'The broker fell silent' : 'The broker does not answer';
    }
    if (this.#abort === abort) {
      setSilent(isSilent(abort));
      this.#lost(reason);
    }
  }

  #lost(reason) {
    this.#abort = null;
    const waitMs = BACK_OFF_MS[Math.min(this.#failures++, BACK_OFF_MS.length - 1)] * (0.9 + Math.random() * 0.2);
    this.#timer = setTimeout(() => this.#open(), waitMs);
    this.#onState({ state: 'lost', reason, retryAtMs: Date.now() + waitMs });
  }

  async #read(reader, abort) {
    const decoder = new TextDecoder();
    let rest = '';
    for (;;) {
      const { done, value } = await unlessSilent(abort, reader.read());
      if (done || this.#abort !== abort) {
        return;
      }
      const blocks = (rest + decoder.decode(value, { stream: true })).split('\n\n');
      rest = blocks.pop();
      // "retry" is written when the stream opens, also by a broker that can answer nothing.
      if (blocks.some((block) => !block.startsWith('retry:'))) {
        this.#failures = 0;
        setSilent(false);
        this.#onState({ state: 'live' });
      }
      blocks.forEach((block) => this.#take(block));
    }
  }

  #take(block) {
    let name = 'message';
    let data = '';
    for (const line of block.split('\n')) {
      if (line.startsWith('event:')) {
        name = line.slice(6).trim();
      } else if (line.startsWith('data:')) {
        data += line.slice(5);
      }
    }
    if (data === '') {
      return;
    }
    const told = JSON.parse(data);
    if (name === 'events' && told.next) {
      this.#cursor = String(told.next);
    }
    this.#onEvent(name, told, this.#opened === this.#wanted);
  }
}

const kindOf = (parameters) => new URLSearchParams(parameters ?? '').get('kind');
const isSilent = (abort) => abort.signal.reason?.name === 'TimeoutError';

function unlessSilent(abort, promise) {
  const watch = setTimeout(() => abort.abort(new DOMException('silent', 'TimeoutError')), SILENT_MS);
  return promise.finally(() => clearTimeout(watch));
}
