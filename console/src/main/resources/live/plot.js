// Loads uPlot, which the broker serves from the library's jar.

/** @import uPlot from '../../../../../.ci/linters/node_modules/uplot' */
/** @typedef {uPlot} Plot */
/** @typedef {uPlot.Options} Options */

const ADDRESS = '/live/uPlot.esm.js';

/** @returns {Promise<typeof uPlot>} */
export async function loadPlot() {
  try {
    Intl.getCanonicalLocales(navigator.language);
  } catch {
    // In the locale C, a browser can name a language such as en-US@posix, with which uPlot fails to load.
    Object.defineProperty(navigator, 'language', { value: 'en' });
  }
  return (await import(ADDRESS)).default;
}
