// A table that a click on a heading sorts. It keeps its rows while their numbers change.

import { currentAddress, keepInAddress } from './address.js';
import { h, mark, say } from './dom.js';
import { number } from './words.js';

/** So many rows are shown at first, and added by the button below them. */
const PAGE = 100;
const NAMES = new Intl.Collator('en', { numeric: true });

/**
 * @template T
 * @typedef {object} Column
 * @property {string} id its name in the address
 * @property {string} title
 * @property {(item: T) => string} text that of the first column identifies a row
 * @property {(item: T) => number} [rank] sorts instead of the text, the highest first
 * @property {(item: T) => string | null} [link]
 * @property {(item: T) => string} [state] gives the cell a color and a sign
 * @property {string} [hint]
 * @property {boolean} [isMinor] left out on narrow screens
 */

/** @template T */
export class SortedTable {
  #columns;
  #usualOrder;
  #onSort;
  #heads;
  #body = h('tbody');
  #table;
  #empty = h('p', { class: 'notice' });
  #more = h('button', { type: 'button', class: 'more', onclick: () => this.#showMore() }, 'Show more');
  #limit = PAGE;
  /** @type {T[]} */
  #items = [];
  /** @type {Map<string, HTMLElement>} */
  #rows = new Map();

  /**
   * @param {HTMLElement} root
   * @param {string} caption
   * @param {Column<T>[]} columns
   * @param {string} usualOrder the id of a column, after a minus if it descends
   * @param {() => void} [onSort]
   */
  constructor(root, caption, columns, usualOrder, onSort) {
    this.#onSort = onSort;
    this.#columns = columns;
    this.#usualOrder = usualOrder;
    this.#heads = columns.map((column) => h('th', { scope: 'col', title: column.hint, ...attributes(column) },
      h('button', { type: 'button', onclick: () => this.#sortBy(column) }, column.title)));
    this.#table = h('div', { class: 'sorted wide' },
      h('table', {}, h('caption', { class: 'unseen' }, caption), h('thead', {}, h('tr', {}, this.#heads)), this.#body));
    root.append(this.#table, this.#empty, this.#more);
  }

  /**
   * @param {T[]} items
   * @param {string} otherwise shown if there are none
   */
  show(items, otherwise) {
    this.#items = items;
    say(this.#empty, otherwise);
    this.#empty.hidden = items.length > 0;
    this.#table.hidden = items.length === 0;
    this.#draw();
  }

  /** As the API's parameter sort. */
  get sort() {
    const { by, descends } = this.#order();
    return `${descends ? '-' : ''}${by.id}`;
  }

  #order() {
    const order = currentAddress().parameters.get('sort') ?? this.#usualOrder;
    return { by: this.#columns.find((each) => each.id === order.replace('-', '')) ?? this.#columns[0], descends: order.startsWith('-') };
  }

  /** @param {Column<T>} column */
  #sortBy(column) {
    const { by, descends } = this.#order();
    keepInAddress('sort', `${(by === column ? !descends : column.rank) ? '-' : ''}${column.id}`);
    this.#draw();
    this.#onSort?.();
  }

  #showMore() {
    this.#limit += PAGE;
    this.#draw();
  }

  #draw() {
    const { by, descends } = this.#order();
    this.#columns.forEach((column, i) => mark(this.#heads[i], 'aria-sort', column === by && (descends ? 'descending' : 'ascending')));
    const shown = [...this.#items]
      .sort((a, b) => NAMES.compare(this.#columns[0].text(a), this.#columns[0].text(b)))
      .sort((a, b) => (descends ? -1 : 1) * (by.rank ? by.rank(a) - by.rank(b) : NAMES.compare(by.text(a), by.text(b))))
      .slice(0, this.#limit);
    const before = this.#rows;
    this.#rows = new Map(shown.map((item) => this.#row(item)));
    before.forEach((row, key) => this.#rows.has(key) || row.remove());
    const focused = /** @type {HTMLElement} */ (document.activeElement);
    [...this.#rows.values()].forEach((row, i) => this.#body.children[i] === row || this.#body.insertBefore(row, this.#body.children[i] ?? null));
    if (focused !== document.activeElement) {
      focused.focus({ preventScroll: true });
    }
    const left = this.#items.length - shown.length;
    this.#more.hidden = left === 0;
    say(this.#more, `Show ${Math.min(left, PAGE)} more (${number(shown.length)} of ${number(this.#items.length)} are shown)`);
  }

  /**
   * @param {T} item
   * @returns {[string, HTMLElement]}
   */
  #row(item) {
    const key = this.#columns[0].text(item);
    const row = this.#rows.get(key) ?? h('tr', { 'data-row': key }, this.#columns.map((column, i) =>
      h(i === 0 ? 'th' : 'td', { scope: i === 0 && 'row', ...attributes(column) }, h(column.link ? 'a' : 'span', { class: column.state && 'state' }))));
    this.#columns.forEach((column, i) => {
      const content = row.children[i].firstChild;
      say(content, column.text(item));
      mark(content, 'href', column.link?.(item));
      mark(content, 'data-state', column.state?.(item));
    });
    return [key, row];
  }
}

/**
 * @template T
 * @param {Column<T>} column
 */
function attributes(column) {
  return { 'data-column': column.id, 'data-minor': column.isMinor, 'data-number': Boolean(column.rank && !column.state) };
}
