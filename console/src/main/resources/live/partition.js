// Everything there is to say about one partition, in a dialog.

import { recordsAddress } from './address.js';
import { ask } from './api.js';
import { showCoverage } from './coverage.js';
import { byId, h, rows, say } from './dom.js';
import { Poll } from './poll.js';
import { holder } from './transactions.js';
import { age, bytes, count, kind, list, number, time } from './words.js';

const HISTORY_MS = 3000;
const MOST_EVENTS = 30;

export class PartitionDialog {
  #dialog = byId('partition');
  #body = byId('partition-body');
  #topic = null;
  #partition = null;
  #facts = h('dl', { class: 'figures' });
  #trouble = h('p', { class: 'note', role: 'status' });
  #replicas = h('div', { class: 'wide' });
  #remote = h('div', { class: 'wide' });
  #tiered = h('div', { 'data-of': 'remote' }, h('h3', {}, 'Remote store'), this.#remote);
  #waiting = h('div', { class: 'wide' });
  #changes = h('div', { class: 'wide' });
  #events = h('ol', { class: 'history' });
  #records = h('a', { id: 'records-read', class: 'button' }, 'Show its records');
  #note = h('p', { class: 'gap' });
  #history = new Poll((answers, failure) => this.#showHistory(answers, failure), () => HISTORY_MS);
  #onChange;

  /** onChange() is called when another partition is looked at. */
  constructor(onChange) {
    this.#onChange = onChange;
    byId('partition-close').addEventListener('click', () => this.#dialog.close());
    this.#dialog.addEventListener('click', (event) => event.target === this.#dialog && this.#dialog.close());
    this.#dialog.addEventListener('close', () => this.#closed());
    this.#body.append(this.#trouble, this.#facts, h('h3', {}, 'Replicas'), this.#replicas, this.#tiered, h('p', { class: 'actions' }, this.#records),
      h('h3', {}, 'Waiting produces'), this.#waiting,
      h('h3', {}, 'Who was out of the ISR'), this.#changes, h('h3', {}, 'Events'), this.#events, this.#note);
  }

  /** Its key, or null. */
  get key() {
    return this.#topic === null ? null : `${this.#topic}-${this.#partition}`;
  }

  open(topic, partition) {
    this.#topic = topic;
    this.#partition = partition;
    say(byId('partition-title'), `${topic}-${partition}`);
    [this.#facts, this.#replicas, this.#waiting, this.#changes, this.#events].forEach((part) => part.replaceChildren());
    this.#tiered.hidden = true;
    this.#records.href = recordsAddress(topic, { partitions: `${partition}` });
    say(this.#trouble, '');
    if (!this.#dialog.open) {
      this.#dialog.showModal();
    }
    this.#onChange();
    ask(`/api/partitions/${encodeURIComponent(topic)}/${partition}`).then((state) => this.update(state), (failure) => say(this.#trouble, failure.message));
    this.#events.shownEvents = null;
    showCoverage(this.#note, []);
    const query = `partition=${encodeURIComponent(this.key)}`;
    this.#history.follow(() => Promise.all([ask(`/api/isr-changes?${query}`), ask(`/api/events?${query}&limit=${MOST_EVENTS}`)]));
  }

  update(state) {
    if (`${state.topic}-${state.partition}` !== this.key) {
      return;
    }
    say(this.#trouble, state.error ?? '');
    table(this.#facts, facts(state));
    rows(this.#replicas, 'Replicas', ['Broker', 'State', 'LEO', 'Its HW', 'Log start', 'Behind', 'Behind for', 'Last fetch', 'Why'],
      state.replicas.map((each) => [each.broker, each.leading ? 'leader' : each.inSync ? 'in the ISR' : 'out of the ISR', number(each.logEnd), number(each.highWatermark),
        number(each.logStart), each.leading ? '' : number(each.lagRecords), each.leading ? '' : age(each.lagMs), each.leading ? '' : age(each.lastFetchAgeMs),
        each.reason ?? (each.known ? '' : 'its numbers have not arrived')]), 'There are none.');
    this.#showRemote(state.replicas.filter((each) => each.remote));
    rows(this.#waiting, 'Waiting produces', ['Offset', 'For', 'Waits for'],
      state.waitingProduces.slice(0, 20).map((each) => [number(each.offset), age(each.ageMs),
        each.waitsFor.length > 0 ? `broker ${list(each.waitsFor)}` : `more in-sync replicas than ${state.isr.length}`]),
      state.logEnd < 0 ? 'Not known.' : 'No produce waits for longer than 100 ms.');
  }

  #showRemote(replicas) {
    this.#tiered.hidden = replicas.length === 0;
    rows(this.#remote, 'Remote store', ['Broker', 'Local start', 'Copied end', 'Size', 'Segments', 'Problem'],
      replicas.map(({ broker, remote }) => [broker, number(remote.localStart), number(remote.copiedEnd), bytes(remote.bytes),
        number(remote.segments), remote.problem ?? 'none']), '');
  }

  #showHistory(answers = [], failure) {
    const [isr, journal] = answers;
    showCoverage(this.#note, answers.map((each) => each.coverage), failure);
    if (isr) {
      rows(this.#changes, 'ISR changes', ['Broker', 'Removed', 'Out in all', 'Now', 'Last reason'],
        isr.changes.map((each) => [each.broker, count(each.timesRemoved, 'time'), age(each.totalMsOut),
          each.outSinceWallMs === null ? 'in' : `out since ${time(each.outSinceWallMs)}`, each.lastReason ?? 'not known']),
        'Nobody, as far as the brokers remember.');
      this.#showEvents([...journal.events].reverse());
    }
  }

  #showEvents(events) {
    const text = events.map((event) => `${event.broker}:${event.number}`).join();
    if (this.#events.shownEvents !== text || events.length === 0) {
      this.#events.shownEvents = text;
      this.#events.replaceChildren(...(events.length === 0 ? [h('li', { class: 'soft' }, 'Nothing among the latest events of the cluster.')]
        : events.map((event) => h('li', {}, h('time', {}, time(event.wallMs)), ` broker ${event.broker}, `, h('b', {}, kind(event)), `: ${event.text}`))));
    }
  }

  #closed() {
    this.#history.stop();
    this.#topic = null;
    this.#partition = null;
    this.#onChange();
  }
}

function facts(state) {
  const pending = state.pendingAlterPartition;
  const ifKnown = (text) => (state.logEnd < 0 ? 'not known' : text);
  return [
    ['Leader', number(state.leader)], ['Leader epoch', number(state.leaderEpoch)], ['Partition epoch', number(state.partitionEpoch)],
    ['Log start', number(state.logStart)], ['High watermark', number(state.highWatermark)], ['Last stable offset', number(state.lastStableOffset)],
    ['Open transaction', state.openTransaction ? holder(state.openTransaction) : ifKnown('none')],
    ['Log end offset', number(state.logEnd)], ['ISR', state.isr.join(', ') || 'empty'], ['Assigned', state.assigned.join(', ') || 'nobody'],
    ['Minimum ISR', number(state.minInsyncReplicas)], ['ELR', state.elr.join(', ') || 'empty'], ['Last known ELR', state.lastKnownElr.join(', ') || 'empty'],
    ['AlterPartition', pending ? `asks for ${list(pending.isr)} since ${age(pending.sinceMs)}` : ifKnown('none under way')],
  ];
}

/** A list of terms that keeps its elements while its terms stay. */
function table(element, pairs) {
  if (element.childElementCount !== pairs.length) {
    element.replaceChildren(...pairs.map(([term]) => h('div', {}, h('dt', {}, term), h('dd'))));
  }
  pairs.forEach(([, text], i) => say(element.children[i].lastElementChild, text));
}
