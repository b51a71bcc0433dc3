// The sizes and rates of topics, and the free space of brokers: the answer of /api/usage.

import { withQuery } from './address.js';
import { ask } from './api.js';
import { Poll } from './poll.js';
import { bytes, count, rate, UNKNOWN } from './words.js';

/** @import { Directory, TopicUsage, Usage } from './api.js' */

const PERIOD_MS = 3000;
/** A rate needs two answers that are a second apart, so the first ones follow each other sooner. */
const FIRST_PAUSES_MS = [1100, 1100];

/** Asks for as long as the page is open. */
export class UsagePoll {
  #poll;
  #path = '';

  /** @param {(usage: Usage | undefined, failure: Error | null) => void} show */
  constructor(show) {
    this.#poll = new Poll(show, (round) => FIRST_PAUSES_MS[round] ?? PERIOD_MS);
  }

  /** @param {Record<string, string>} selection of topics */
  want(selection) {
    const path = withQuery('/api/usage', selection);
    if (path !== this.#path) {
      this.#path = path;
      this.#poll.follow(() => ask(path));
    }
  }
}

/**
 * One of a topic's sums: a dash if it is not known, and a lower bound if it lacks partitions.
 * @param {TopicUsage | undefined} topic
 * @param {number | undefined} value
 * @param {(value: number) => string} text
 */
export function sumOf(topic, value, text) {
  if (!topic || value === undefined || value < 0 || (topic.unknownPartitions > 0 && value === 0)) {
    return UNKNOWN;
  }
  return `${topic.unknownPartitions > 0 ? '≥\u00a0' : ''}${text(value)}`;
}

/**
 * @param {TopicUsage} topic
 * @param {boolean} isComplete
 */
export function topicLine(topic, isComplete) {
  if (sumOf(topic, topic.records, String) === UNKNOWN) {
    return 'size not known';
  }
  const parts = [count(topic.records, 'record'), `${bytes(topic.bytes)}, ${bytes(topic.replicatedBytes)} with replicas`];
  if (topic.rates !== null && topic.unknownPartitions === 0) {
    parts.push(`in ${rate(topic.rates.recordsIn)} records/s, ${bytes(topic.rates.bytesIn)}/s`, `out ${bytes(topic.rates.bytesOut)}/s`);
  }
  return `${isComplete && topic.unknownPartitions === 0 ? '' : 'at least '}${parts.join(' · ')}`;
}

/** @param {Directory} directory */
export function freeSpace(directory) {
  if (!directory.online) {
    return `${directory.path} has failed`;
  }
  return directory.freeBytes < 0 ? 'free space not known' : `${bytes(directory.freeBytes)} of ${bytes(directory.totalBytes)} free`;
}
