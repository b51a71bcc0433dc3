// The live view. Start reading here: each part of the page is an object, and the stream tells them what is new.

import { currentAddress } from './address.js';
import { Brokers } from './brokers.js';
import { byId, mark, revealed, say } from './dom.js';
import { Events } from './events.js';
import { Findings } from './findings.js';
import { GroupList } from './group-list.js';
import { GroupPage } from './group-page.js';
import { LostNotice } from './lost.js';
import { PartitionDialog } from './partition.js';
import { RecordsPage } from './records.js';
import { StepMode } from './step.js';
import { Stream } from './stream.js';
import { TopicList } from './topic-list.js';
import { TopicPage } from './topic-page.js';
import { PartitionGrid } from './topics.js';
import { Transactions } from './transactions.js';
import { UsagePoll } from './usage.js';
import { Verdict } from './verdict.js';
import { WhyDialog } from './why.js';

/** How often the broker looks at the partitions on screen, in times a second. */
const HZ = 2;
/** Nothing is waited for any longer before the page is shown. */
const PATIENCE_MS = 1500;
const PAGES_WITH_GROUPS = ['topic', 'groups', 'group'];

const brokers = new Brokers();
const verdict = new Verdict();
const lost = new LostNotice();
const step = new StepMode(() => ready('step'));
const dialog = new PartitionDialog(() => want());
const open = (topic, partition) => dialog.open(topic, partition);
const events = new Events(open, () => want());
const grid = new PartitionGrid(() => want(), open);
const usage = new UsagePoll((answer, failure) => {
  brokers.usage(failure ? { brokers: [] } : answer);
  learn({ usage: answer, usageFailure: failure });
});
/** The newest answers about the cluster, its usage and its groups; see Known in topic-list.js. */
const known = { pending: new Set() };
const reselect = () => learn({});
/** Each may have open(address), draw() for when something is newly known, close(), and selection() for a long list. */
const pages = {
  topics: new TopicList(known, reselect),
  topic: new TopicPage(known, grid, reselect),
  records: new RecordsPage(),
  groups: new GroupList(known, reselect),
  group: new GroupPage(known),
  transactions: new Transactions(),
  findings: new Findings(),
};
const stream = new Stream(told, connection);
const awaited = new Set(['cluster', 'step']);
let view = 'topics';
let selected = '{}';
let state = { state: 'connecting' };

/** Asks for what is on screen and for nothing else. */
function want() {
  const keys = new Set(grid.visible);
  if (dialog.key !== null) {
    keys.add(dialog.key);
  }
  const parameters = { cluster: 1, events: 1, hz: HZ, ...events.wanted, ...select() };
  if (PAGES_WITH_GROUPS.includes(view)) {
    parameters.groups = 1;
  }
  if (keys.size > 0) {
    parameters.partitions = [...keys].sort().join();
  }
  stream.want(parameters);
}

/** The page filters and sorts a list that it has whole. A longer one, the broker must filter and sort before it cuts it. */
function select() {
  const { cluster, groups } = known;
  const hasGroups = PAGES_WITH_GROUPS.includes(view);
  const isLong = (cluster && cluster.totals.topics > cluster.topics.length) || (hasGroups && groups && groups.total > groups.groups.length);
  const selection = Object.fromEntries(Object.entries((isLong && pages[view].selection?.()) || {})
    .filter(([name, value]) => name !== 'filter' || value !== ''));
  if (JSON.stringify(selection) !== selected) {
    selected = JSON.stringify(selection);
    known.pending = new Set(['cluster', 'groups']);
  }
  usage.want(hasGroups ? { topic: selection.topic ?? '' } : selection);
  return selection;
}

function learn(news) {
  Object.assign(known, news);
  want();
  pages[view].draw?.();
}

function told(name, data, isAsWanted) {
  if (isAsWanted) {
    known.pending.delete(name);
  }
  switch (name) {
    case 'cluster':
      ready('cluster');
      brokers.cluster(data);
      lost.cluster(data);
      step.cluster(data);
      learn({ cluster: data });
      events.cluster(data);
      mark(document.body, 'data-unread', data.metadataOffset < 0);
      if (data.controller < 0 || data.brokers.some((broker) => broker.late && broker.state === 'RUNNING')) {
        verdict.doubt();
      }
      verdict.refresh();
      break;
    case 'partitions':
      grid.partitions(data.partitions);
      data.partitions.forEach((each) => dialog.update(each));
      if (`${data.coverage.gaps}` !== `${known.partitions?.gaps}`) {
        learn({ partitions: data.coverage });
      }
      break;
    case 'events':
      events.add(data);
      break;
    case 'groups':
      learn({ groups: data });
      break;
    default:
      // A newer broker may tell more than this page knows.
  }
}

const CONNECTION = { connecting: 'Connecting', live: 'Live', hidden: 'Paused while hidden', lost: 'Not connected' };

function connection(now) {
  const changed = now.state !== state.state;
  state = now;
  if (now.state === 'live') {
    lost.onLive();
  } else if (now.state === 'lost') {
    brokers.onLost();
  }
  if (changed) {
    mark(byId('connection'), 'data-state', now.state);
    mark(document.body, 'data-connection', now.state);
    say(byId('connection-text'), CONNECTION[now.state]);
    verdict.refresh();
  }
  if (changed || now.state === 'lost') {
    lost.show(now.state === 'lost' ? now.reason : null);
    countDown();
  }
}

/** For the eye alone: an alert is read once, not each second. */
function countDown() {
  if (state.state === 'lost') {
    const seconds = Math.ceil((state.retryAtMs - Date.now()) / 1000);
    say(byId('retry'), seconds > 0 ? `Try now (${seconds} s)` : 'Trying');
  }
}

/** The page is shown at once, and not moved about by what comes a moment later. */
function ready(part) {
  awaited.delete(part);
  if (awaited.size === 0) {
    document.body.removeAttribute('data-waits');
  }
}

function choose() {
  const address = currentAddress();
  const focused = document.activeElement;
  pages[view].close?.();
  document.querySelectorAll('dialog').forEach((each) => each.close());
  view = address.page;
  document.title = `${revealed(address.name || address.tab)} · Highwater`;
  mark(document.body, 'data-page', view);
  document.querySelectorAll('[data-pages]').forEach((part) => mark(part, 'hidden', !part.dataset.pages.split(' ').includes(view)));
  document.querySelectorAll('nav a').forEach((tab) => mark(tab, 'aria-current', tab.dataset.view === address.tab && 'page'));
  pages[view].open?.(address);
  learn({ partitions: undefined });
  if (focused.closest('[hidden]')) {
    byId('main').focus({ preventScroll: true });
  }
  if (history.state === null) { // a new entry; for Back, the browser restores the position
    history.replaceState('seen', '');
    scrollTo(0, 0);
  }
}

byId('retry').addEventListener('click', () => stream.retry());
document.querySelector('.skip').addEventListener('click', (event) => {
  event.preventDefault(); // its address would replace that of the page
  byId('main').focus();
});
new WhyDialog().listen();
addEventListener('hashchange', choose);
setInterval(countDown, 1000);
choose();
setTimeout(() => awaited.forEach(ready), PATIENCE_MS);
