// What the durability lint has found.

import { keepInAddress, withQuery } from './address.js';
import { ask } from './api.js';
import { showCoverage } from './coverage.js';
import { byId, h, mark, say } from './dom.js';
import { Poll } from './poll.js';
import { number } from './words.js';

const PERIOD_MS = 3000;
/** While only the count is shown. */
const COUNT_PERIOD_MS = 30_000;

/** The list while it is on screen, and otherwise only the count on its tab. */
export class Findings {
  #filter = byId('findings-filter');
  #poll = new Poll((report, failure) => this.#show(report, failure), () => (this.#isOpen || this.#hasFailed ? PERIOD_MS : COUNT_PERIOD_MS));
  #isOpen = false;
  #hasFailed = false;

  constructor() {
    this.#filter.addEventListener('input', () => {
      keepInAddress('filter', this.#filter.value);
      this.#follow();
    });
    this.#follow();
  }

  open(address) {
    this.#filter.value = address.parameters.get('filter') ?? '';
    this.#isOpen = true;
    showList([], 'Asking the brokers.');
    this.#follow();
  }

  close() {
    this.#isOpen = false;
    this.#follow();
  }

  #follow() {
    const path = withQuery('/api/lint', this.#isOpen ? { filter: this.#filter.value.trim() } : { limit: '0' });
    this.#poll.follow(() => ask(path));
  }

  #show(report, failure) {
    this.#hasFailed = failure !== null;
    const badge = byId('findings-count');
    badge.hidden = !failure && report.warnings === 0;
    say(badge, failure ? '?' : number(report.warnings));
    mark(badge, 'aria-label', failure ? 'warnings not known' : `${report.warnings} warnings`);
    if (this.#isOpen) {
      showCoverage(byId('findings-note'), [report?.coverage], failure);
      showList(report?.findings ?? [], report?.coverage.complete && !failure ? 'Nothing found.' : 'Not everything could be checked.');
    }
  }
}

function showList(findings, otherwise) {
  const root = byId('findings');
  const text = JSON.stringify([findings, otherwise]);
  if (root.shownFindings === text) {
    return;
  }
  root.shownFindings = text;
  if (findings.length === 0) {
    root.replaceChildren(h('p', { class: 'notice' }, otherwise));
    return;
  }
  root.replaceChildren(h('ul', { class: 'findings' }, findings.map((each) =>
    h('li', { 'data-severity': each.severity },
      h('h3', {}, h('span', { class: 'severity' }, each.severity === 'warning' ? '▲ Warning' : '○ Note'), ' ', each.topic ?? 'The cluster'),
      h('p', {}, each.text),
      h('p', { class: 'soft' }, each.fix)))));
}
