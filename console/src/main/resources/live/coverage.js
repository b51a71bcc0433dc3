// How complete and how old an answer is. Every panel of the page says that through this file.

import { mark, say } from './dom.js';
import { time } from './words.js';

/** @import { Coverage } from './api.js' */

/**
 * Says what the answers that a panel shows lack, and nothing if they are whole and current.
 * @param {HTMLElement} element a paragraph of the class "gap". Its data-coverage becomes whole, partial, old or unknown
 * @param {(Coverage | undefined)[]} coverages of each answer; undefined for one that has not come
 * @param {Error | null} failure why the newest request has failed, so that the panel shows an earlier answer or none
 */
export function showCoverage(element, coverages, failure = null) {
  const known = coverages.filter((each) => each !== undefined);
  const sentences = [...new Set(known.flatMap((each) => each.gaps))];
  let state = sentences.length > 0 ? 'partial' : 'whole';
  if (known.length === 0) {
    state = 'unknown';
    sentences.push(...(failure ? [`Not known: ${failure.message}.`] : []));
  } else if (failure) {
    state = 'old';
    sentences.unshift(`This is from ${time(Math.min(...known.map((each) => each.wallMs)))}: ${failure.message}.`);
  }
  if (known.some((each) => each.filtered)) {
    sentences.push('This shows only what your user may see.');
  }
  mark(element, 'data-coverage', state);
  say(element, sentences.join(' '));
}
