// What is wrong with a group, a topic or the cluster: the answer of /api/why in a dialog.

import { byId, h, mark, rows, say } from './dom.js';
import { ask } from './stream.js';
import { age, time } from './words.js';

const PERIOD_MS = 2000;

/**
 * @typedef {{memberId: string, clientId: string, host: string}} Member
 * @typedef {{cause: string, trouble: boolean, text: string, cluster?: boolean}} Finding
 * @typedef {{wallMs: number, group: string, rebalance: boolean, cause: string, member: Member | null, durationMs: number, text: string}} GroupEvent
 * @typedef {{summary: string, findings: Finding[], gaps: string[], events: GroupEvent[]}} Report
 * @typedef {{kind: string, name: string}} Subject
 */

/** @param {string} id */
const part = (id) => /** @type {HTMLElement} */ (byId(id));

/**
 * A button that opens the dialog.
 * @param {'group' | 'topic'} kind
 * @param {string} name
 */
export function whyButton(kind, name) {
  return h('button', { type: 'button', class: 'why', 'data-why': kind, 'data-name': name, 'aria-label': `Why: ${kind} ${name}` }, 'Why?');
}

/** Opens for each whyButton of the page, and asks only while it is open. */
export class WhyDialog {
  #dialog = /** @type {HTMLDialogElement} */ (byId('why'));
  /** @type {Subject | null} */
  #subject = null;

  listen() {
    document.addEventListener('click', (event) => {
      const target = /** @type {HTMLElement} */ (event.target);
      const { why, name } = target.dataset;
      if (why !== undefined && name !== undefined) {
        this.#open({ kind: why, name });
      } else if (target === this.#dialog || target.id === 'why-close') {
        this.#dialog.close();
      }
    });
  }

  /** @param {Subject} subject */
  #open(subject) {
    this.#subject = subject;
    say(part('why-title'), `Why: ${subject.kind} ${subject.name}`.trim());
    say(part('why-error'), '');
    show({ summary: 'Asking the brokers.', findings: [], gaps: [], events: [] }, subject);
    this.#dialog.showModal();
    this.#look(subject);
  }

  /** @param {Subject} subject */
  async #look(subject) {
    const isShown = () => this.#dialog.open && this.#subject === subject;
    if (isShown() && !document.hidden) {
      const query = subject.kind === 'cluster' ? '' : `?${subject.kind}=${encodeURIComponent(subject.name)}`;
      const answer = await ask(`/api/why${query}`).catch((failure) => failure);
      if (isShown() && answer instanceof Error) {
        say(part('why-error'), answer.message);
      } else if (isShown()) {
        say(part('why-error'), '');
        show(answer, subject);
      }
    }
    if (isShown()) {
      setTimeout(() => this.#look(subject), PERIOD_MS);
    }
  }
}

/**
 * @param {Report} report
 * @param {Subject} subject
 */
function show(report, subject) {
  say(part('why-summary'), report.summary);
  showLines(part('why-findings'), linesOf(report));
  rows(part('why-events'), 'Events, the newest first', ['Began', 'Event', 'Took', 'Cause'],
    report.events.map((event) => [time(event.wallMs), eventName(event), age(event.durationMs),
      subject.kind === 'topic' ? `${event.group}: ${event.text}` : event.text]),
    'The brokers remember none.');
}

/**
 * The nodes first, then what could not be checked, then the rest.
 * @param {Report} report
 * @returns {Finding[]}
 */
export function linesOf(report) {
  return [...report.findings.filter((each) => each.cluster), ...report.gaps.map((text) => ({ cause: 'GAP', trouble: false, text })),
    ...report.findings.filter((each) => !each.cluster)];
}

/**
 * @param {HTMLElement} list
 * @param {Finding[]} lines
 */
export function showLines(list, lines) {
  if (list.childElementCount !== lines.length) {
    list.replaceChildren(...lines.map(() => h('li')));
  }
  lines.forEach((line, i) => {
    mark(list.children[i], 'data-cause', line.cause);
    mark(list.children[i], 'data-trouble', line.trouble);
    say(list.children[i], line.text);
  });
}

/** @param {GroupEvent} event */
function eventName(event) {
  return event.rebalance ? 'rebalance' : event.cause.toLowerCase().replaceAll('_', ' ');
}
