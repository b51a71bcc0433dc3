// What is wrong with a group, a topic or the cluster: the answer of /api/why, in a dialog or beside a page.

import { ask } from './api.js';
import { showCoverage } from './coverage.js';
import { byId, h, mark, rows, say } from './dom.js';
import { age, time } from './words.js';

/** @import { Coverage, Finding, GroupEvent, Report } from './api.js' */

const PERIOD_MS = 2000;
const FACTS_PERIOD_MS = 5000;

/** The tables and charts of a page show these. The dialog still has their sentences. */
const REPEATED = ['MEMBER', 'LAST_COMMITS', 'CONTENTS', 'READER', 'CATCHING_UP', 'PROGRESS_UNKNOWN'];

/**
 * @typedef {Pick<Finding, 'cause' | 'trouble' | 'text'> & {cluster?: boolean, coverage?: Coverage}} Line a finding, or what the answer lacks
 * @typedef {{kind: string, name: string}} Subject
 */

/** @param {string} id */
const part = (id) => /** @type {HTMLElement} */ (byId(id));

/**
 * @param {string} summary
 * @returns {Report}
 */
const only = (summary) => ({ summary, severity: 'ok', findings: [], gaps: [], events: [], advertised: null });

/**
 * The color of a report: red only if nodes or partitions have trouble.
 * @param {Report} report
 */
export function levelOf(report) {
  return { critical: 'trouble', warning: 'warning' }[report.severity] ?? (report.severity !== 'ok' ? 'unknown'
    : report.findings.some((each) => each.cause === 'STEP_MODE') ? 'warning' : 'well');
}

/** The sentences beside the page of a topic or a group. */
export class WhyFacts {
  /** @type {Subject | null} */
  #subject = null;

  /** @param {Subject} subject */
  async follow(subject) {
    this.#subject = subject;
    this.#show(only('Asking the brokers.'));
    while (this.#subject === subject) {
      const report = !document.hidden
        && await ask(`/api/why?${subject.kind}=${encodeURIComponent(subject.name)}`).catch((failure) => only(failure.message));
      if (report && this.#subject === subject) {
        this.#show(report);
      }
      await new Promise((resolve) => setTimeout(resolve, FACTS_PERIOD_MS));
    }
  }

  stop() {
    this.#subject = null;
  }

  /** @param {Report} report */
  #show(report) {
    mark(part('facts'), 'data-level', levelOf(report));
    say(part('facts-summary'), report.summary);
    const own = linesOf(report).filter((line) => !line.cluster); // the others are on top of the page
    showLines(part('facts-lines'), own.filter((line) => line.trouble || !REPEATED.includes(line.cause)));
  }
}

/** Opens for each button with data-why, and asks only while it is open. */
export class WhyDialog {
  #dialog = /** @type {HTMLDialogElement} */ (byId('why'));
  /** @type {Subject | null} */
  #subject = null;
  /** @type {Coverage | undefined} */
  #shown;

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
    this.#shown = undefined;
    say(part('why-title'), `Why: ${subject.kind} ${subject.name}`.trim());
    say(part('why-error'), '');
    show(only('Asking the brokers.'), subject);
    this.#dialog.showModal();
    this.#look(subject);
  }

  /** @param {Subject} subject */
  async #look(subject) {
    const isShown = () => this.#dialog.open && this.#subject === subject;
    if (isShown() && !document.hidden) {
      /** @type {'' | `?${string}`} */
      const query = subject.kind === 'cluster' ? '' : `?${subject.kind}=${encodeURIComponent(subject.name)}`;
      const answer = await ask(`/api/why${query}`).catch((/** @type {Error} */ failure) => failure);
      if (!isShown()) {
        return;
      }
      if (answer instanceof Error) {
        mark(part('why'), 'data-level', 'unknown');
        showCoverage(part('why-error'), [this.#shown], answer);
      } else {
        this.#shown = answer.coverage;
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
  mark(part('why'), 'data-level', levelOf(report));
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
 * @returns {Line[]}
 */
export function linesOf(report) {
  const { findings } = report.brief ?? report;
  const { coverage } = report;
  const gaps = coverage?.complete === false ? [{ cause: 'GAP', trouble: false, text: '', coverage }] : [];
  return [...findings.filter((each) => each.cluster), ...gaps, ...findings.filter((each) => !each.cluster)];
}

/**
 * @param {HTMLElement} list
 * @param {Line[]} lines
 */
export function showLines(list, lines) {
  if (list.childElementCount !== lines.length) {
    list.replaceChildren(...lines.map(() => h('li')));
  }
  lines.forEach((line, i) => {
    mark(list.children[i], 'data-cause', line.cause);
    mark(list.children[i], 'data-trouble', line.trouble);
    if (line.coverage) {
      showCoverage(/** @type {HTMLElement} */ (list.children[i]), [line.coverage]);
    } else {
      mark(list.children[i], 'data-coverage', false);
      say(list.children[i], line.text);
    }
  });
}

/** @param {GroupEvent} event */
function eventName(event) {
  return event.rebalance ? 'rebalance' : event.cause.toLowerCase().replaceAll('_', ' ');
}
