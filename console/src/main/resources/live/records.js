// The records of a topic: the form, the progress and the list. The address has the search.

import { currentAddress, keepInAddress, recordsAddress, topicAddress } from './address.js';
import { showCoverage } from './coverage.js';
import { byId, h, mark, say } from './dom.js';
import { RecordRow } from './record-row.js';
import { MatchFile } from './save.js';
import { Search } from './search.js';
import { count, number } from './words.js';
import { OWN_ZONE, Zone } from './zone.js';

const SAVE = 'Save as JSON lines';
const PARAMETERS = ['text', 'case', 'in', 'from', 'at', 'since', 'until', 'zone', 'partitions', 'topicId'];
const DEFAULT_SINCE_MS = 600_000;

/** @param {string} name */
const field = (name) => /** @type {HTMLInputElement} */ (byId(`search-${name}`));

export class RecordsPage {
  #list = byId('records');
  /** @type {Map<string, RecordRow>} */
  #rows = new Map();
  #search = new Search('', {}, () => {});
  #zone = new Zone(OWN_ZONE);
  /** @type {MatchFile | null} */
  #file = null;
  /** @type {Map<string, {text: string, wallMs: number}>} The times that this page has written into fields. */
  #times = new Map();
  /** The address with which the search began, until its times are fixed. */
  #typedAddress = '';

  constructor() {
    byId('search').addEventListener('submit', (event) => {
      event.preventDefault();
      this.#submit();
    });
    field('from').addEventListener('change', () => showStartField() || this.#submit());
    field('zone').addEventListener('change', () => this.#changeZone());
    byId('search-save').addEventListener('click', () => (this.#file?.isRunning ? this.#file.stop() : this.#save()));
    byId('search-stop').addEventListener('click', () => (this.#search.state === 'running' ? this.#search.stop() : this.#search.run()));
    byId('records-more').addEventListener('click', () => this.#search.run());
  }

  /** @param {import('./address.js').Address} address */
  open({ name, parameters }) {
    byId('records-title').replaceChildren(h('a', { href: topicAddress(name) }, name), ' › Records');
    const query = Object.fromEntries(PARAMETERS.map((each) => [each, parameters.get(each) ?? '']));
    this.#zone = new Zone(query.zone || OWN_ZONE);
    query.zone ||= this.#zone.name;
    query.at = digits(query.at);
    this.#times.clear();
    this.#typedAddress = location.hash;
    field('zone').replaceChildren(...[...new Set([this.#zone.name, OWN_ZONE, 'UTC'])].map((each) => h('option', {}, each)));
    ['text', 'until', 'partitions'].forEach((each) => { field(each).value = query[each]; });
    field('case').checked = query.case === 'exact';
    field('in').value = query.in || 'all';
    field('from').value = query.from || 'end';
    field('offset').value = query.from === 'offset' ? query.at : '0';
    field('time').value = query.since;
    if (!query.since) {
      this.#writeTime('time', query.from === 'time' ? Number(query.at) : Math.floor((Date.now() - DEFAULT_SINCE_MS) / 1000) * 1000);
    }
    byId('records-shared').hidden = !parameters.has('shared');
    say(byId('records-zone'), `Time (${this.#zone.name})`);
    if (!this.#file?.isRunning) {
      say(byId('search-saved'), '');
    }
    showStartField();
    this.#search = new Search(name, query, () => this.#show());
    this.#search.run();
  }

  /** A file that is being saved is finished all the same. */
  close() {
    this.#search.stop();
  }

  #save() {
    const search = this.#search;
    this.#file = new MatchFile(search, (sentence) => {
      say(byId('search-saved'), search === this.#search ? sentence : `The earlier search in ${search.topic}. ${sentence}`);
      this.#showSaveButton();
    });
    this.#file.run();
  }

  #showSaveButton() {
    say(byId('search-save'), this.#file?.isRunning ? 'Stop and save' : SAVE);
    byId('search-save').hidden = this.#search.found === 0 && !this.#file?.isRunning;
  }

  /**
   * @param {string} name of the field
   * @param {number} wallMs
   */
  #writeTime(name, wallMs) {
    field(name).value = this.#zone.typed(wallMs);
    this.#times.set(name, { text: field(name).value, wallMs });
  }

  /** Each time stays the same moment, except one that has just been typed. */
  #changeZone() {
    this.#zone = new Zone(field('zone').value);
    this.#times.forEach(({ text, wallMs }, name) => field(name).value === text && this.#writeTime(name, wallMs));
    this.#submit();
  }

  /**
   * Writes what the first step has fixed into the form and the address, so that "10 min ago" keeps its meaning.
   * @param {import('./api.js').Bounds} bounds
   */
  #fix({ sinceMs, untilMs, topicId }) {
    const { query } = this.#search;
    /** @type {[string, string, number | null][]} */
    const times = [['since', 'time', sinceMs], ['until', 'until', untilMs]];
    for (const [parameter, name, wallMs] of times) {
      if (query[parameter] && wallMs !== null && wallMs >= 0) {
        keepInAddress(parameter, this.#zone.typed(wallMs));
        keepInAddress('zone', this.#zone.name);
        if (field(name).value === query[parameter]) {
          this.#writeTime(name, wallMs);
        }
      }
    }
    if (query.from === 'offset') { // a topic that is created again has other records there
      keepInAddress('topicId', topicId);
    }
  }

  #submit() {
    const from = field('from').value;
    const since = from === 'time' ? field('time').value.trim() : '';
    const until = field('until').disabled ? '' : field('until').value.trim();
    // A typed time must mean the same to whoever gets the address.
    const zone = since || until || field('zone').value !== OWN_ZONE ? field('zone').value : '';
    const address = recordsAddress(this.#search.topic, { text: field('text').value, case: field('case').checked ? 'exact' : '',
      in: field('in').value.replace('all', ''), from: from.replace('end', ''), at: from === 'offset' ? digits(field('offset').value) : '',
      since, until, zone, partitions: field('partitions').value.trim() });
    if (address === location.hash) {
      this.close();
      this.open(currentAddress());
    } else {
      location.hash = address;
    }
  }

  #show() {
    const search = this.#search;
    if (search.bounds !== null && this.#typedAddress === location.hash) {
      this.#typedAddress = '';
      this.#fix(search.bounds);
    }
    mark(byId('view-records'), 'data-search', search.state);
    say(byId('records-note'), search.error === '' ? progressLine(search) : `The search has stopped: ${search.error}`);
    mark(byId('records-note'), 'data-bad', search.error !== '');
    mark(byId('search-progress'), 'value', search.uncounted === 0 && search.passed / Math.max(1, search.passed + search.left));
    byId('search-progress').hidden = search.follows || search.state === 'ended' || !search.query.text;
    byId('search-stop').hidden = search.state === 'ended';
    say(byId('search-stop'), search.state === 'running' ? 'Stop' : 'Continue');
    this.#showSaveButton();
    byId('records-more').hidden = search.state !== 'paused' || search.follows || search.found === 0;
    showCoverage(byId('search-gaps'), [search.coverage]);
    this.#showRows(search);
  }

  /** @param {Search} search */
  #showRows(search) {
    for (const [place, row] of this.#rows) {
      if (!search.records.has(place)) {
        row.element.remove();
        this.#rows.delete(place);
      }
    }
    for (const [place, record] of search.records) {
      const known = this.#rows.get(place);
      if (known === undefined) {
        const row = new RecordRow(search, record, this.#zone);
        row.element.open = place === currentAddress().parameters.get('open');
        row.element.addEventListener('toggle', () => keepOpen(place, row.element.open));
        this.#rows.set(place, row);
        this.#list.insertBefore(row.element, search.follows ? this.#list.firstChild : null);
      } else if (known.record !== record) {
        known.update(record);
      }
    }
    byId('records-frame').hidden = this.#rows.size === 0;
  }
}

/**
 * The address has the record that was opened last.
 * @param {string} place
 * @param {boolean} isOpen
 */
function keepOpen(place, isOpen) {
  const { page, parameters } = currentAddress();
  if (page === 'records' && (isOpen || parameters.get('open') === place)) {
    keepInAddress('open', isOpen ? place : '');
  }
}

/**
 * The page prints offsets with commas.
 * @param {string} text
 */
function digits(text) {
  return text.replace(/[,\s]/g, '');
}

/** Returns whether the chosen start needs a field. */
function showStartField() {
  const names = ['offset', 'time'];
  names.forEach((name) => mark(field(name), 'disabled', field('from').value !== name));
  mark(field('until'), 'disabled', field('from').value === 'now');
  return names.includes(field('from').value);
}

/** @param {Search} search */
function progressLine(search) {
  const kept = search.found > search.records.size ? `, of which the last ${search.records.size} are shown` : '';
  const found = `${count(search.found, search.query.text ? 'matching record' : 'record')}${kept}.${search.hint && ` ${search.hint}`}`;
  if (search.follows) {
    return `${search.state === 'running' ? 'Following new records' : 'Stopped'}. ${found}${search.left > 0 ? ` ${count(search.left, 'offset')} behind.` : ''}`;
  }
  const skipped = search.skipped > 0 ? ` ${count(search.skipped, 'offset')} could not be read.` : '';
  if (search.state === 'ended') {
    const hint = search.found === 0 && search.query.case === 'exact' ? ' Upper and lower case differ in this search.' : '';
    return `${found} Finished after ${count(search.passed, 'offset')}.${skipped}${hint}`;
  }
  if (search.uncounted > 0) {
    const partitions = `${number(search.uncounted)} of ${count(search.bounds?.partitions ?? 0, 'partition')}`;
    return `${found} Read ${count(search.passed, 'offset')}, and nothing in ${partitions}, whose size is not known.${skipped}`;
  }
  const all = search.passed + search.left;
  return all === 0 ? 'Nothing read yet.' : `${found} Read ${number(search.passed)} of ${count(all, 'offset')}.${skipped}`;
}
