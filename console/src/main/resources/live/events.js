// The feed of what happened, with causes, and what a screen reader hears of it.

import { showCoverage } from './coverage.js';
import { byId, h, mark, say } from './dom.js';
import { brokers, count, family, kind, kindsOf, time } from './words.js';

const MOST_KEPT = 1000;
const MOST_SHOWN = 150;
/** What many partitions do at the same moment is told as one. */
const TOGETHER_MS = 3000;
/** Nobody is spoken to more often. */
const QUIET_MS = 6000;

const OLDER = 'Older events are not listed.';

const oldestFirst = (a, b) => a.wallMs - b.wallMs;
/** Each broker records the loss of a leader, and their reports can come in different answers. */
const isLoss = (event) => event.kind === 'OFFLINE';
const lossOf = (event) => `${event.topic}:${event.partition}:${event.leaderEpoch}`;

/** Planned and ordinary steps get kinds of their own, which are not shown as trouble. */
function shownKind(event) {
  return event.endsMove ? 'MOVED' : event.routine ? 'ALIGNED' : event.kind;
}

/** Newest first; what came twice, because a stream begins again, is told once. */
export class Events {
  #list = byId('events');
  #kinds = byId('event-kinds');
  #seen = new Set();
  #kept = [];
  #open;
  #told = [];
  #speakTimer = null;
  /** The latest item by what can be told together. */
  #groups = new Map();
  #begun = false;
  #internal = byId('internal');
  #internalTopics = new Set();
  /** Of the newest answer; undefined until one has come. */
  #coverage;
  #lacksOlder = false;

  /** open(topic, partition) explains one; onWanted() is called when other kinds are wanted. */
  constructor(open, onWanted) {
    this.#open = open;
    this.#kinds.addEventListener('change', () => {
      this.#seen.clear();
      this.#kept = [];
      this.#coverage = undefined;
      this.#lacksOlder = false;
      this.#begun = false;
      this.#all();
      onWanted();
    });
    this.#internal.addEventListener('change', () => this.#all());
    this.#placeholder();
  }

  /** Parameters of the stream: the brokers filter before they cut. */
  get wanted() {
    return this.#kinds.value === 'all' ? {} : { kind: `${kindsOf(this.#kinds.value)}${this.#kinds.value === 'trouble' ? ',ISR_UPDATED' : ''}` };
  }

  /** What /api/cluster says. */
  cluster(report) {
    const names = report.totals.internalTopics;
    if (names.some((name) => !this.#internalTopics.has(name))) {
      this.#internalTopics = new Set(names);
      this.#all();
    }
  }

  add({ events, more, coverage }) {
    // The first answer has the newest events, and the others go forward.
    this.#lacksOlder ||= more && this.#coverage === undefined;
    this.#coverage = coverage;
    this.#keep(events);
    this.#placeholder();
  }

  #keep(events) {
    const firstToSee = new Map(this.#kept.filter(isLoss).map((event) => [lossOf(event), event.broker]));
    const fresh = events.filter((event) => {
      if (isLoss(event) && (firstToSee.get(lossOf(event)) ?? event.broker) !== event.broker) {
        return false;
      }
      const id = `${event.broker}:${event.number}:${event.wallMs}`;
      const isNew = !this.#seen.has(id);
      this.#seen.add(id);
      return isNew;
    }).map((event) => ({ ...event, kind: shownKind(event) }));
    if (fresh.length === 0) {
      return;
    }
    // Brokers answer at different times, so an event can arrive after a later one.
    const newestMs = this.#kept.at(-1)?.wallMs ?? 0;
    fresh.sort(oldestFirst);
    this.#kept = [...this.#kept, ...fresh].sort(oldestFirst);
    if (this.#kept.length > MOST_KEPT) {
      this.#kept = this.#kept.slice(-MOST_KEPT);
      this.#lacksOlder = true;
      this.#seen = new Set(this.#kept.map((event) => `${event.broker}:${event.number}:${event.wallMs}`));
    }
    const top = this.#list.scrollTop;
    const height = this.#list.scrollHeight;
    if (fresh[0].wallMs < newestMs) {
      this.#all();
    } else {
      this.#show(fresh);
    }
    if (top > 0) {
      this.#list.scrollTop = top + this.#list.scrollHeight - height;
    }
    if (this.#begun) {
      this.#speak(fresh.filter((event) => this.#fits(event)));
    }
    this.#begun = true;
  }

  #all() {
    this.#list.replaceChildren();
    this.#groups.clear();
    this.#show(this.#kept);
    this.#placeholder();
  }

  #placeholder() {
    const coverage = this.#coverage && { ...this.#coverage, gaps: [...this.#coverage.gaps, ...(this.#lacksOlder ? [OLDER] : [])] };
    showCoverage(byId('events-note'), [coverage]);
    if (this.#list.childElementCount === 0) {
      this.#list.append(h('li', { class: 'nothing' }));
    }
    const nothing = this.#list.querySelector('.nothing');
    if (nothing) {
      const sure = this.#kinds.value === 'all' ? 'Nothing has happened yet.' : 'The brokers remember no such event.';
      say(nothing, !coverage ? 'Asking the brokers.' : coverage.gaps.length > 0 ? 'No event is known.' : sure);
    }
  }

  #fits(event) {
    const wanted = this.#kinds.value;
    const isShown = this.#internal.checked || !this.#internalTopics.has(event.topic) || family(event.kind) === 'trouble';
    return isShown && (wanted === 'all' || family(event.kind) === wanted || (wanted === 'trouble' && event.kind === 'ISR_UPDATED' && event.removed.length > 0));
  }

  #show(events) {
    for (const event of events) {
      if (!this.#fits(event)) {
        continue;
      }
      const name = [event.kind, event.broker, event.removed, event.added].join(';');
      const group = this.#groups.get(name);
      if (group !== undefined && group.takes(event)) {
        group.add(event);
        continue;
      }
      this.#list.querySelector('.nothing')?.remove();
      const item = new Item(event, this.#open);
      this.#groups.set(name, item);
      this.#list.prepend(item.element);
    }
    if (this.#groups.size > MOST_SHOWN) {
      this.#groups.clear();
    }
    while (this.#list.childElementCount > MOST_SHOWN) {
      this.#list.lastElementChild.remove();
      this.#lacksOlder = true;
    }
  }

  #speak(events) {
    this.#told.push(...events);
    if (this.#speakTimer !== null || this.#told.length === 0) {
      return;
    }
    this.#speakTimer = setTimeout(() => {
      const last = this.#told[this.#told.length - 1];
      const rest = this.#told.length - 1;
      say(byId('announce'), `${last.topic === '' ? brokers([last.broker]) : `${last.topic}-${last.partition}`}: ${last.text}${rest > 0 ? `. And ${count(rest, 'event')} before it` : ''}`);
      this.#told = [];
      this.#speakTimer = setTimeout(() => {
        this.#speakTimer = null;
        this.#speak([]);
      }, QUIET_MS);
    }, 300);
  }
}

/** One event, or one thing that happened to many partitions. */
class Item {
  element;
  #wallMs;
  #partitions;
  #where = h('span', { class: 'soft' });

  constructor(event, open) {
    this.#wallMs = event.wallMs;
    this.#partitions = new Set([`${event.topic}-${event.partition}`]);
    this.element = h('li', { 'data-kind': event.kind, 'data-family': family(event.kind), 'data-loss': event.removed.length > 0 && event.kind !== 'MOVED' },
      h('p', { class: 'head' },
        h('time', { datetime: new Date(event.wallMs).toISOString() }, time(event.wallMs)), ' ',
        h('b', {}, kind(event)), ' ', h('span', { class: 'soft' }, brokers([event.broker])), ' ',
        event.topic === '' ? '' : h('button', { type: 'button', class: 'where', onclick: () => open(event.topic, event.partition) },
          h('span', { title: event.topic }, event.topic), `-${event.partition}`), ' ',
        this.#where),
      h('p', { class: 'text' }, event.text));
  }

  /** Whether this is told with it: at the same moment, of another partition. */
  takes(event) {
    return event.wallMs - this.#wallMs < TOGETHER_MS && !this.#partitions.has(`${event.topic}-${event.partition}`);
  }

  add(event) {
    this.#partitions.add(`${event.topic}-${event.partition}`);
    say(this.#where, `and ${count(this.#partitions.size - 1, 'other partition')}`);
    mark(this.#where, 'title', [...this.#partitions].slice(0, 50).join(', '));
  }
}
