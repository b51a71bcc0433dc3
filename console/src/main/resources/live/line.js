// A record as a line of a saved file, which `highwater produce --json` reads.

/** @import { Part, Shown } from './api.js' */
/** @typedef {{key: Uint8Array | null, value: Uint8Array | null}} Pair */
/** @typedef {Pair & {headers: Pair[]}} Parts */

const UTF_8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
const CHUNK_BYTES = 8192;

/**
 * @param {string} topic
 * @param {number | undefined} partitions how many it has
 * @param {Shown} record
 * @param {Parts} parts
 * @param {string} [decoded] as JSON text, because a number in it may have more digits than JavaScript's
 */
export function lineOf(topic, partitions, { partition, offset, timestamp, transaction }, { key, value, headers }, decoded) {
  const line = JSON.stringify({ topic, partition, partitions, offset, timestamp, transaction, key: exactly(key),
    value: exactly(value), headers: headers.map((each) => ({ key: exactly(each.key), value: exactly(each.value) })) });
  return `${decoded ? `${line.slice(0, -1)},"decoded":${decoded}}` : line}\n`;
}

/**
 * Of a record that is not cut.
 * @param {Shown} record
 * @returns {Parts}
 */
export function shownParts(record) {
  /** @param {Part} part */
  const bytes = (part) => {
    if (part === null) {
      return null;
    }
    const text = atob(part.base64);
    return new Uint8Array(text.length).map((zero, i) => text.charCodeAt(i));
  };
  /** @param {{key: Part, value: Part}} each */
  const pair = (each) => ({ key: bytes(each.key), value: bytes(each.value) });
  return { ...pair(record), headers: record.headers.map(pair) };
}

/**
 * Of the answer to part=record, in which each part follows its length, and the headers their number.
 * @param {Uint8Array} stored
 * @returns {Parts}
 */
export function storedParts(stored) {
  let at = 0;
  const varint = () => {
    let zigzag = 0;
    let shift = 0;
    do {
      zigzag |= (stored[at] & 0x7f) << shift;
      shift += 7;
    } while (stored[at++] & 0x80);
    return (zigzag >>> 1) ^ -(zigzag & 1);
  };
  const part = () => {
    const length = varint();
    return length < 0 ? null : stored.subarray(at, at += length);
  };
  const pair = () => ({ key: part(), value: part() });
  return { ...pair(), headers: Array.from({ length: varint() }, pair) };
}

/**
 * As `consume --json` does: UTF-8 without NUL as text, and other bytes in Base64.
 * @param {Uint8Array | null} bytes
 */
function exactly(bytes) {
  if (bytes === null) {
    return null;
  }
  try {
    const text = UTF_8.decode(bytes);
    return text.includes('\0') ? inBase64(bytes) : text;
  } catch {
    return inBase64(bytes);
  }
}

/** @param {Uint8Array} bytes */
function inBase64(bytes) {
  let text = '';
  for (let at = 0; at < bytes.length; at += CHUNK_BYTES) {
    text += Reflect.apply(String.fromCharCode, null, bytes.subarray(at, at + CHUNK_BYTES));
  }
  return { base64: btoa(text) };
}
