// The settings of a topic: the answer of /api/settings.

import { ask } from './api.js';
import { showCoverage } from './coverage.js';
import { byId, h } from './dom.js';
import { Poll } from './poll.js';
import { bytes, duration } from './words.js';

/** @import { Coverage, Setting } from './api.js' */

/** Shown at once also if the topic does not set them. */
const MAIN = ['cleanup.policy', 'retention.bytes', 'retention.ms'];
const PERIOD_MS = 2000;
const REFUSED = [401, 403];

export class Settings {
  #root = byId('settings');
  #poll = new Poll(this.#show.bind(this), () => PERIOD_MS);
  #topic = '';
  #shown = '';
  /** Until the reader asks for it, no request may make the browser ask for a password. */
  #mayLogIn = false;
  #logsIn = false;

  /**
   * @param {string} topic
   * @param {boolean} logsIn
   */
  open(topic, logsIn = this.#mayLogIn) {
    this.#topic = topic;
    this.#logsIn = logsIn;
    this.#replace();
    this.#poll.follow(() => ask(`/api/settings/${encodeURIComponent(topic)}`, { credentials: logsIn ? 'same-origin' : 'omit' }));
  }

  close() {
    this.#poll.stop();
  }

  /** @param {HTMLElement[]} children */
  #replace(...children) {
    this.#shown = '';
    this.#root.replaceChildren(...children);
    showCoverage(byId('settings-note'), []);
  }

  /**
   * @param {{settings: Setting[], coverage: Coverage} | undefined} answer
   * @param {Error | null} failure
   */
  #show(answer, failure) {
    if (failure && REFUSED.includes(Number(failure.cause))) {
      this.#poll.stop();
      this.#replace(this.#logsIn ? h('p', { class: 'soft' }, failure.message)
        : h('button', { type: 'button', onclick: () => this.open(this.#topic, true) }, 'Show the settings'));
      return;
    }
    if (failure?.cause === 404) {
      this.#replace(h('p', { class: 'soft' }, failure.message));
      return;
    }
    showCoverage(byId('settings-note'), [answer?.coverage], failure);
    if (answer && JSON.stringify(answer.settings) !== this.#shown) {
      this.#mayLogIn = this.#logsIn;
      this.#shown = JSON.stringify(answer.settings);
      const all = answer.settings;
      const others = all.filter((each) => !each.own && !MAIN.includes(each.name));
      this.#root.replaceChildren(list(all.filter((each) => !others.includes(each))), h('details', { open: this.#root.querySelector('details')?.open },
        h('summary', {}, `${others.length} more, all as the broker's defaults`), list(others)));
    }
  }
}

/** @param {Setting[]} settings */
function list(settings) {
  return h('dl', {}, settings.map((each) => h('div', { 'data-setting': each.name },
    h('dt', {}, each.name, each.own ? h('span', { class: 'badge', title: 'The topic sets this itself' }, 'own') : null,
      each.own ? h('span', { class: 'soft', 'data-of': 'default' }, defaultOf(each)) : null),
    h('dd', {}, each.value || '(empty)', h('span', { class: 'soft' }, inWords(each))))));
}

/** @param {Setting} setting */
function defaultOf(setting) {
  const value = setting.defaultValue;
  return value === setting.value ? 'equals the default' : `default ${value || '(empty)'}${inWords({ ...setting, value })}`;
}

/** @param {Setting} setting */
function inWords({ name, value }) {
  const amount = Number(value);
  if (name.startsWith('retention.') && amount === -1) {
    return ' (no limit)';
  }
  if (!Number.isSafeInteger(amount) || amount < 1000 || !/\.(ms|bytes)$/.test(name)) {
    return '';
  }
  return ` (${name.endsWith('.ms') ? duration(amount) : bytes(amount)})`;
}
