// The brokers, and the cluster in numbers.

import { byId, h, mark, say } from './dom.js';
import { inTrouble, RackLines } from './racks.js';
import { freeSpace } from './usage.js';
import { brokerState, count, UNKNOWN } from './words.js';

const SHAPES = { RUNNING: '●', FENCED: '■', SHUTTING_DOWN: '◐', UNREACHABLE: '?' };
/** Two rows of cards on a laptop. A larger cluster gets a line for each rack instead. */
const MAX_CARDS = 8;
/** One row. */
const MAX_CARDS_OF_TROUBLE = 4;

/** A card for each broker of a small cluster. A large one has cards only for trouble, and the others in a dialog. */
export class Brokers {
  #cards = new Cards(byId('brokers'));
  #racks = new RackLines((group) => this.#open(group));
  #more = byId('brokers-more');
  #dialog = byId('rack');
  #dialogCards = new Cards(byId('rack-brokers'));
  #idsInDialog = [];
  #report = null;
  /** What each broker has said in the newest answer of /api/usage. */
  #usage = null;
  #lastSpace = new Map();

  constructor() {
    this.#more.addEventListener('click', () => this.#open({ name: 'Brokers in trouble', brokers: inTrouble(this.#brokers()) }));
    this.#dialog.addEventListener('click', ({ target }) => (target === this.#dialog || target.id === 'rack-close') && this.#dialog.close());
  }

  cluster(report) {
    this.#report = report;
    say(byId('cluster'), `cluster ${report.clusterId}`);
    this.#sum(report);
    this.#draw();
  }

  usage(usage) {
    this.#usage = new Map(usage.brokers.map((broker) => [broker.id, broker]));
    usage.brokers.forEach((broker) => this.#lastSpace.set(broker.id, broker.directories.map(freeSpace).join(' · ')));
    if (this.#report !== null) {
      this.#draw();
    }
  }

  #draw() {
    const all = this.#brokers();
    const isLarge = all.length > MAX_CARDS;
    const troubled = isLarge ? inTrouble(all) : [];
    mark(byId('racks'), 'hidden', !isLarge);
    this.#racks.show(isLarge ? all : []);
    this.#cards.show(isLarge ? troubled.slice(0, MAX_CARDS_OF_TROUBLE) : all, this.#report);
    mark(this.#more, 'hidden', troubled.length <= MAX_CARDS_OF_TROUBLE);
    say(this.#more, `Show all ${troubled.length} brokers in trouble`);
    const inDialog = this.#dialog.open ? this.#idsInDialog.flatMap((id) => all.find((broker) => broker.id === id) ?? []) : [];
    this.#dialogCards.show(inDialog, this.#report);
  }

  #brokers() {
    return this.#report.brokers.map((broker) => ({ ...broker, space: this.#space(broker.id), trouble: this.#usage?.get(broker.id)?.trouble ?? null }));
  }

  #space(id) {
    if (!this.#lastSpace.has(id)) {
      return this.#usage === null ? '\u00a0' : 'free space not known';
    }
    return `${this.#lastSpace.get(id)}${this.#usage.has(id) ? '' : ' when it last answered'}`;
  }

  #open({ name, brokers }) {
    this.#idsInDialog = brokers.map((broker) => broker.id);
    say(byId('rack-title'), name);
    this.#dialog.showModal();
    this.#draw();
    this.#dialog.scrollTop = 0;
  }

  /** The broker that has counted them may itself be missing now. */
  onLost() {
    document.querySelectorAll('.summary dd').forEach((each) => figure(each.id, UNKNOWN, false));
    figure('sum-brokers', 'not known', true);
  }

  #sum(report) {
    const total = (of) => report.totals[of];
    const running = report.brokers.filter((broker) => broker.state === 'RUNNING').length;
    const isStale = report.controller < 0;
    // Only a controller can tell a slow broker from a dead one.
    const isUnread = report.metadataOffset < 0;
    const isUnsure = isUnread || (isStale && report.brokers.some((broker) => broker.late));
    figure('sum-brokers', isUnsure ? 'not known' : `${running} of ${report.brokers.length}`, isUnsure || running < report.brokers.length);
    const isBroker = report.brokers.some((broker) => broker.id === report.controller);
    figure('sum-controller', isStale ? 'none' : `${isBroker ? 'broker' : 'node'} ${report.controller}`, isStale);
    figure('sum-partitions', isUnread ? 'not known' : total('partitions').toLocaleString('en'), isUnread);
    // Without a controller, nobody records that a leader or a replica has gone.
    figure('sum-under', isStale ? 'not known' : total('underReplicated').toLocaleString('en'), isStale || (total('underReplicated') > 0 && 'warning'));
    // A topic with one replica is always at its minimum, which is no news.
    figure('sum-at-min', isStale ? 'not known' : total('atMinIsr').toLocaleString('en'), isStale || (report.totals.fallenToMinIsr && 'warning'));
    figure('sum-under-min', isStale ? 'not known' : total('underMinIsr').toLocaleString('en'), isStale || total('underMinIsr') > 0);
    figure('sum-offline', isStale ? 'not known' : total('offline').toLocaleString('en'), isStale || total('offline') > 0);
  }
}

function figure(id, text, isBad) {
  say(byId(id), text);
  mark(byId(id), 'data-bad', isBad);
}

class Cards {
  #list;
  #items = new Map();

  constructor(list) {
    this.#list = list;
  }

  show(brokers, report) {
    const ids = brokers.map((broker) => broker.id);
    if (ids.join() !== [...this.#items.keys()].join()) {
      this.#items = new Map(ids.map((id) => [id, new Item()]));
      this.#list.replaceChildren(...[...this.#items.values()].map((item) => item.element));
    }
    brokers.forEach((broker) => this.#items.get(broker.id).update(broker, report));
  }
}

class Item {
  #shape = h('span', { class: 'shape', 'aria-hidden': 'true' });
  #name = h('b');
  #state = h('span', { class: 'broker-state' });
  #facts = h('span');
  #address = h('span');
  #space = h('p', { class: 'soft' });
  #trouble = h('p', { class: 'broker-trouble' });
  element = h('li', {}, h('p', {}, this.#shape, this.#name, ' ', this.#state), h('p', { class: 'soft' }, this.#facts, ' · ', this.#address), this.#space, this.#trouble);

  update(broker, report) {
    mark(this.element, 'data-state', broker.state);
    mark(this.element, 'data-late', broker.late);
    mark(this.element, 'data-broker', broker.id);
    mark(this.#space, 'data-space', broker.id);
    mark(this.#trouble, 'data-trouble-of', broker.id);
    say(this.#space, broker.space);
    say(this.#trouble, broker.trouble ? `▲ ${broker.trouble}` : '');
    say(this.#shape, SHAPES[broker.state] ?? '?');
    say(this.#name, `Broker ${broker.id}`);
    const roles = [brokerState(broker.state)];
    if (broker.drained) {
      roles.push(broker.replicas > 0 ? 'being drained' : 'drained');
    }
    if (broker.late && broker.state === 'RUNNING') {
      roles.push('answers late');
    }
    if (broker.id === report.controller) {
      roles.push('controller');
    }
    if (broker.id === report.brokerId) {
      roles.push('serves this page');
    }
    say(this.#state, roles.join(' · '));
    const host = broker.host.includes(':') ? `[${broker.host}]` : broker.host;
    const place = `${host}:${broker.port}${broker.rack ? ` · rack ${broker.rack}` : ''}`;
    say(this.#address, place);
    say(this.#facts, `leads ${broker.leaders.toLocaleString('en')} of ${count(broker.replicas, 'partition')}`);
  }
}
