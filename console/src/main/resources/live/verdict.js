// What is wrong in the cluster, on top of the page: the answer of /api/why.

import { ask } from './api.js';
import { byId, mark, say } from './dom.js';
import { levelOf, linesOf, showLines } from './why.js';

const PERIOD_MS = 5000;
/** After a change of brokers or topics. */
const SOON_MS = 500;

/** An answer that takes longer waits for a silent broker, so the last one may be out of date. */
const LATE_MS = 2000;

/** Asks while the page is visible, one question at a time. */
export class Verdict {
  #root = /** @type {HTMLElement} */ (byId('verdict'));
  #list = /** @type {HTMLElement} */ (byId('verdict-lines'));
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #timer;
  #isAsking = false;
  #isDue = false;

  /** The cluster has changed, so the verdict may be out of date. */
  refresh() {
    if (!this.#isDue) {
      this.#isDue = true;
      this.#askIn(SOON_MS);
    }
  }

  /** Something may be wrong that the verdict does not know yet. */
  doubt() {
    if (this.#root.dataset.level === 'well') {
      mark(this.#root, 'data-level', 'unknown');
      say(byId('verdict-summary'), 'The state of the cluster is not known: a broker or the controller has not answered in time.');
    }
  }

  /** @param {number} delayMs */
  #askIn(delayMs) {
    if (!this.#isAsking) {
      clearTimeout(this.#timer);
      this.#timer = setTimeout(() => this.#ask(), delayMs);
    }
  }

  async #ask() {
    this.#isDue = false;
    if (!document.hidden) {
      this.#isAsking = true;
      const late = setTimeout(() => this.doubt(), LATE_MS);
      await ask('/api/why').then((report) => this.#show(report), (failure) => this.#unknown(failure));
      clearTimeout(late);
      this.#isAsking = false;
    }
    this.#askIn(this.#isDue ? SOON_MS : PERIOD_MS);
  }

  /** @param {import('./api.js').Report} report */
  #show(report) {
    const lines = linesOf(report);
    mark(this.#root, 'data-level', levelOf(report));
    say(byId('verdict-summary'), report.impact ?? report.summary); // the cause follows it
    say(byId('verdict-details'), lines.length > 2 ? `Details (${lines.length})` : 'Details');
    showLines(this.#list, lines);
  }

  /** @param {Error} failure */
  #unknown(failure) {
    mark(this.#root, 'data-level', 'unknown');
    say(byId('verdict-summary'), `The state of the cluster is not known: ${failure.message}`);
    showLines(this.#list, []);
  }
}
