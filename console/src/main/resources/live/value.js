// How a part of a record is laid out: JSON is indented, hexadecimal bytes stand in rows, and matches are marked.

import { h, RIGHT_TO_LEFT } from './dom.js';

const MAX_INDENT = 20;
const ROW_BYTES = 16;
const JSON_TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|\[\s*\]|\{\s*\}|[[\]{},:]|\s+/g;
/** A whole or a piece: it begins with a string in brackets, or has one that a colon or a comma follows. */
const HAS_JSON = /^\s*[[{]\s*["[{]|"\s*[:,]\s*(["[{]|-?\d|true|false|null)/;
const BETWEEN_QUOTES = /(?:[^"\\]+|\\.?)+|"/gs;

/**
 * A text as nodes, with these places marked. Each string of JSON runs in its own direction, and other text as a whole.
 * @param {string} text
 * @param {[number, number][]} places begin and end of each, in order
 * @returns {Node[]}
 */
export function marked(text, places) {
  if (!RIGHT_TO_LEFT.test(text)) {
    return withMarks(text, 0, places);
  }
  if (!HAS_JSON.test(text)) {
    return [h('bdi', { class: 'prose' }, withMarks(text, 0, places))];
  }
  const all = h('span');
  let done = 0;
  for (const { 0: piece, index } of text.matchAll(BETWEEN_QUOTES)) {
    if (RIGHT_TO_LEFT.test(piece)) {
      all.append(...withMarks(text.slice(done, index), done, places), h('bdi', {}, withMarks(piece, index, places)));
      done = index + piece.length;
    }
  }
  return [all, ...withMarks(text.slice(done), done, places)];
}

/**
 * @param {string} piece
 * @param {number} start of the piece in its text
 * @param {[number, number][]} places
 * @returns {Node[]}
 */
function withMarks(piece, start, places) {
  const nodes = [];
  let done = 0;
  for (const [begin, end] of places.filter((each) => each[0] < start + piece.length && each[1] > start)) {
    const from = Math.max(0, begin - start);
    nodes.push(new Text(piece.slice(done, from)), h('mark', {}, new Text(piece.slice(from, end - start))));
    done = end - start;
  }
  return [...nodes, new Text(piece.slice(done))];
}

/** @param {NonNullable<import('./api.js').Part>} part */
export function laidOut(part) {
  return part.binary ? rows(part.text.split(' ')) : indented(part.text);
}

/**
 * Changes only the space between tokens. Parsing and printing would round large numbers, and drop repeated names.
 * @param {string} text
 */
function indented(text) {
  try {
    JSON.parse(text);
  } catch {
    return text;
  }
  let depth = 0;
  const line = () => `\n${'  '.repeat(Math.min(depth, MAX_INDENT))}`;
  return text.replace(JSON_TOKEN, (token) => {
    switch (token) {
      case '{': case '[':
        depth++;
        return token + line();
      case '}': case ']':
        depth--;
        return line() + token;
      case ',':
        return token + line();
      case ':':
        return ': ';
      default:
        return token.startsWith('"') ? token : token.replace(/\s/g, '');
    }
  });
}

/** @param {string[]} digits two for each byte */
function rows(digits) {
  if (digits.length <= ROW_BYTES) {
    return digits.join(' ');
  }
  const lines = [];
  for (let at = 0; at < digits.length; at += ROW_BYTES) {
    const row = digits.slice(at, at + ROW_BYTES);
    const letters = String.fromCharCode(...row.map((each) => parseInt(each, 16))).replace(/[^ -~]/g, '.');
    lines.push(`${at.toString(16).padStart(4, '0')}  ${row.join(' ').padEnd(3 * ROW_BYTES - 1)}  ${letters}`);
  }
  return lines.join('\n');
}
