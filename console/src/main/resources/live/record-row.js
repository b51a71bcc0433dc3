// One record in the list: a line that opens. Keys, values and headers are only ever text.

import { recordsAddress } from './address.js';
import { h, mark, say } from './dom.js';
import { saveFile } from './save.js';
import { laidOut, marked } from './value.js';
import { bytes, count, number } from './words.js';

/** @import { Decoded, Part, Shown } from './api.js' */

/** A line of the list has room for about so many characters of a key, and of a value. */
const SEEN_CHARS = { KEY: 20, VALUE: 40, VALUE_IF_WIDE: 70 };
const MAX_MARKS = 50;
const WIDE = matchMedia('(min-width: 85rem)');

/** @type {Record<string, [string, string]>} The badge and the explanation of each outcome. */
const OUTCOMES = {
  COMMITTED: ['', 'Committed.'],
  ABORTED: ['aborted', 'Aborted: consumers with read_committed never get this record.'],
  OPEN: ['open', 'Open at the time of the search: consumers with read_committed wait for its end.'],
};

export class RecordRow {
  element;
  record;
  #search;
  #badge = h('span', { class: 'badge' });
  #outcome = h('span');
  #said = h('span', { class: 'soft', role: 'status' });

  /**
   * @param {import('./search.js').Search} search
   * @param {Shown} record
   * @param {import('./zone.js').Zone} zone
   */
  constructor(search, record, zone) {
    this.record = record;
    this.#search = search;
    const { key, value } = readable(record);
    this.element = h('details', { class: 'record' }, h('summary', {},
      h('span', { 'data-of': 'time' }, zone.time(record.timestamp)),
      h('span', { 'data-of': 'partition' }, `${record.partition}`), h('span', { 'data-of': 'offset' }, number(record.offset)),
      h('code', { 'data-of': 'key' }, this.#inLine(key)), h('code', { 'data-of': 'value' }, this.#badge, this.#inLine(value)),
      this.#place()));
    this.element.addEventListener('toggle', () => this.#open(), { once: true });
    this.update(record);
  }

  /** @param {Shown} record the same one, read again */
  update(record) {
    this.record = record;
    const [badge, explanation] = OUTCOMES[record.transaction ?? ''] ?? ['', ''];
    mark(this.element, 'data-transaction', record.transaction);
    mark(this.#badge, 'title', explanation);
    say(this.#badge, badge);
    say(this.#outcome, explanation);
  }

  /** The match, unless the line shows it anyway. */
  #place() {
    const { match, key, value, headers } = readable(this.record);
    if (!match) {
      return null;
    }
    const [part, room] = match.in === 'KEY' ? [key, SEEN_CHARS.KEY] : [value, WIDE.matches ? SEEN_CHARS.VALUE_IF_WIDE : SEEN_CHARS.VALUE];
    if (match.header === null && part && `${part.note} ${part.text}`.trim().slice(0, room).includes(match.text.trim())) {
      return null;
    }
    const where = match.header === null ? `the ${match.in.toLowerCase()}` : `header ${headers[match.header]?.key?.text ?? `number ${match.header + 1}`}`;
    return h('span', { 'data-of': 'match' }, `In ${where}: `, h('code', {}, marked(match.before + match.text + match.after, [[match.before.length, match.before.length + match.text.length]])));
  }

  async #open() {
    const list = /** @type {HTMLElement} */ (h('dl'));
    this.element.append(list);
    this.#fill(list, readable(this.record));
    if (this.record.cut || this.record.decodedKey?.cut || this.record.decodedValue?.cut) {
      await this.#search.shown(this.record).then((whole) => {
        const lost = (this.record.decodedValue?.text && whole.decodedValue?.error) || (this.record.decodedKey?.text && whole.decodedKey?.error);
        return lost ? this.#fail(new Error(lost)) : this.#fill(list, readable(whole));
      }, (failure) => this.#fail(failure));
    }
    list.querySelectorAll('pre').forEach((box) => {
      box.scrollTop = (box.querySelector('mark')?.offsetTop ?? 0) - box.clientHeight / 2;
    });
  }

  /**
   * @param {HTMLElement} list
   * @param {Shown} record
   */
  #fill(list, { key, value, decodedValue, headers, headerCount, transaction, partition, offset }) {
    const headerLines = headers.map((each, index) => h('div', { 'data-of': 'header' },
      h('code', {}, this.#inLine(each.key), ': '), this.#whole(each.value, `header-${index}`)));
    const entries = [
      ['Key', this.#whole(key, 'key')],
      ['Headers', headerCount > 0 && [...headerLines, headerCount > headers.length ? count(headerCount - headers.length, 'more header') : '']],
      ['Transaction', transaction && this.#outcome],
      ['Schema', value?.binary && value.note.startsWith('schema id') && !decodedValue
        && 'To read and search such values as JSON, set highwater.schema.registry.url on the brokers.'],
      ['Value', [this.#whole(value, 'value'), h('p', { class: 'actions' }, value && this.#saveButton(value, 'value'),
        h('a', { href: recordsAddress(this.#search.topic, { from: 'offset', at: `${offset}`, partitions: `${partition}`, topicId: this.#search.bounds?.topicId ?? '' }) }, 'Read on from here'), this.#said)].flat()],
    ];
    list.replaceChildren(...entries.filter(([, content]) => content).flatMap(([term, content]) => [h('dt', {}, term), h('dd', {}, content)]));
  }

  /**
   * @param {Part} part
   * @param {string} name as the API has it
   */
  #whole(part, name) {
    const text = part && laidOut(part);
    const isBox = name === 'value' || text?.includes('\n') || part?.cut;
    return [h(isBox ? 'pre' : 'code', { tabindex: isBox && 0 }, this.#inLine(part, text, isBox ? '\n' : ' · ')),
      part?.cut && name !== 'value' ? h('p', { class: 'actions' }, this.#saveButton(part, name)) : ''];
  }

  /**
   * @param {NonNullable<Part>} part
   * @param {string} name
   */
  #saveButton(part, name) {
    return h('button', { type: 'button', onclick: () => this.#save(name).catch((failure) => this.#fail(failure)) },
      `Save the ${name.split('-')[0]} (${bytes(part.bytes)})`);
  }

  /** @param {string} name */
  async #save(name) {
    say(this.#said, '');
    const whole = await this.#search.bytes(this.record, name);
    saveFile(`${this.#search.topic}-${this.record.partition}-${this.record.offset}${name === 'value' ? '' : `-${name}`}.bin`, [whole]);
  }

  /** @param {Error} failure */
  #fail(failure) {
    say(this.#said, `The whole record cannot be read: ${failure.message}.`);
  }

  /**
   * @param {Part} part
   * @param {string | null} text
   */
  #inLine(part, text = null, afterNote = ' · ') {
    if (part === null || (part.bytes === 0 && part.text === '' && part.note === '')) {
      return [h('i', { class: 'soft' }, part === null ? '(null)' : '(empty)')];
    }
    return [part.note && h('b', {}, this.#marked(part.note), afterNote), ...this.#marked(text ?? part.text),
      part.cut ? h('i', { class: 'soft' }, `… (${bytes(part.bytes)} in all)`) : ''];
  }

  /**
   * Marks what the broker has matched, however the text is spaced here.
   * @param {string} text
   */
  #marked(text) {
    const signs = [...(this.record.match?.text ?? '').replace(/\s/g, '')];
    if (signs.length === 0) {
      return marked(text, []);
    }
    const pattern = new RegExp(signs.map((each) => `\\u{${each.codePointAt(0)?.toString(16)}}`).join('\\s*'), 'gu');
    /** @type {[number, number][]} */
    const places = [];
    for (let found = pattern.exec(text); found !== null && places.length < MAX_MARKS; found = pattern.exec(text)) {
      places.push([found.index, pattern.lastIndex]);
    }
    return marked(text, places);
  }
}

/**
 * With JSON in place of the parts that a schema registry has decoded, or with the reason why it has not.
 * @param {Shown} record
 * @returns {Shown}
 */
function readable(record) {
  /**
   * @param {Part} part
   * @param {Decoded | undefined} decoded
   */
  const shown = (part, decoded) => {
    if (part === null || decoded === undefined) {
      return part;
    }
    return decoded.text === undefined ? { ...part, note: `${part.note ? `${part.note}, ` : ''}not decoded: ${decoded.error}` }
      : { ...part, text: decoded.text, note: '', cut: decoded.cut, binary: false };
  };
  return { ...record, key: shown(record.key, record.decodedKey), value: shown(record.value, record.decodedValue) };
}
