// Elections and fenced brokers: on the time axis of a chart, and in words.

import { h } from './dom.js';
import { count, time } from './words.js';

/** @import { Mark } from './api.js' */

/** Elections that follow the first one so soon are listed with it. */
const TOGETHER_MS = 10_000;

/** @type {Record<string, {sign: string, color: string, text: (number: number) => string}>} */
const KINDS = {
  FENCED: { sign: '■', color: 'bad', text: (id) => `broker ${id} fenced` },
  UNFENCED: { sign: '●', color: 'good', text: (id) => `broker ${id} running` },
  ELECTIONS: { sign: '▲', color: 'ink', text: (number) => `${count(number, 'leader')} elected` },
  CONTROLLER: { sign: '◆', color: 'ink', text: (id) => `controller ${id} elected` },
  NO_CONTROLLER: { sign: '◇', color: 'bad', text: () => 'no controller' },
  PAUSED: { sign: '○', color: 'soft', text: (id) => `broker ${id} had paused, or its clock jumped` },
};

/**
 * Items of a list, the newest first.
 * @param {Mark[]} marks
 */
export function markItems(marks) {
  /** @type {Mark[]} */
  const listed = [];
  for (const each of marks.filter(({ kind }) => kind in KINDS)) {
    const last = listed[0];
    if (each.kind === 'ELECTIONS' && last?.kind === each.kind && each.wallMs - last.wallMs < TOGETHER_MS) {
      last.number += each.number;
    } else {
      listed.unshift({ ...each });
    }
  }
  return listed.map(({ kind, wallMs, number }) => h('li', { 'data-color': KINDS[kind].color },
    h('span', { 'aria-hidden': 'true' }, KINDS[kind].sign), ' ', h('time', {}, time(wallMs)), ` ${KINDS[kind].text(number)}`));
}

/**
 * Elections stand on the axis. Brokers get a line, and the time in which one was fenced, or no controller was active, is shaded.
 * @param {import('./plot.js').Plot} plot
 * @param {Mark[]} marks
 * @param {(name: string) => string} color
 */
export function drawMarks(plot, marks, color) {
  const { ctx, bbox: { left, top, width, height } } = plot;
  const xOf = (/** @type {Mark} */ mark) => Math.round(plot.valToPos(mark.wallMs, 'x', true));
  ctx.save();
  ctx.font = `${10 * devicePixelRatio}px system-ui, sans-serif`;
  ctx.textAlign = 'center';
  ctx.textBaseline = 'middle';
  for (const mark of marks.filter((each) => each.kind in KINDS && xOf(each) >= left)) {
    const x = xOf(mark);
    const isElection = ['ELECTIONS', 'CONTROLLER'].includes(mark.kind);
    ctx.fillStyle = color(KINDS[mark.kind].color);
    if (mark.kind === 'FENCED' || mark.kind === 'NO_CONTROLLER') {
      const back = marks.find((each) => each.wallMs >= mark.wallMs
        && (mark.kind === 'FENCED' ? each.kind === 'UNFENCED' && each.number === mark.number : each.kind === 'CONTROLLER'));
      ctx.globalAlpha = 0.07;
      ctx.fillRect(x, top, (back ? xOf(back) : left + width) - x, height);
    }
    if (!isElection) {
      ctx.globalAlpha = 0.5;
      ctx.fillRect(x, top, devicePixelRatio, height);
    }
    ctx.globalAlpha = 1;
    ctx.fillText(KINDS[mark.kind].sign, x, isElection ? top + height : top - 2 * devicePixelRatio);
  }
  ctx.restore();
}
