// Keeps a panel current whose answer does not come with the stream.

/**
 * Asks again and again while the page is visible, one request at a time.
 * @template T
 */
export class Poll {
  #show;
  #pauseMs;
  /** @type {object | null} */
  #visit = null;

  /**
   * @param {(answer: T | undefined, failure: Error | null) => void} show after a failure, it gets the last answer
   * @param {(round: number) => number} pauseMs
   */
  constructor(show, pauseMs) {
    this.#show = show;
    this.#pauseMs = pauseMs;
  }

  /**
   * Begins anew, and ignores the answer to an earlier request.
   * @param {() => Promise<T>} request
   */
  async follow(request) {
    const visit = {};
    this.#visit = visit;
    /** @type {T | undefined} */
    let last;
    for (let round = 0; this.#visit === visit; round++) {
      const answer = await request().catch((/** @type {Error} */ failure) => failure);
      if (this.#visit !== visit) {
        return;
      }
      if (answer instanceof Error) {
        this.#show(last, answer);
      } else {
        last = answer;
        this.#show(last, null);
      }
      await new Promise((resolve) => setTimeout(resolve, this.#pauseMs(round)));
      if (document.hidden) {
        await new Promise((resolve) => document.addEventListener('visibilitychange', resolve, { once: true }));
      }
    }
  }

  stop() {
    this.#visit = null;
  }
}
