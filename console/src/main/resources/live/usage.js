// The sizes and rates of topics, and the free space of brokers: the answer of /api/usage.

import { ask } from './api.js';
import { bytes, count, rate } from './words.js';

/** @import { Directory, TopicUsage, Usage } from './api.js' */

const PERIOD_MS = 3000;
/** A rate needs two answers that are a second apart, so the first ones follow each other sooner. */
const FIRST_PAUSES_MS = [1100, 1100];

/**
 * Asks for as long as the page is open.
 * @param {(usage: Usage) => void} onUsage gets each answer
 */
export async function followUsage(onUsage, round = 0) {
  if (!document.hidden) {
    const usage = await ask('/api/usage').catch(() => ({ complete: false, brokers: [], topics: [] }));
    onUsage(usage);
  }
  setTimeout(() => followUsage(onUsage, round + 1), FIRST_PAUSES_MS[round] ?? PERIOD_MS);
}

/**
 * @param {TopicUsage} topic
 * @param {boolean} isComplete
 */
export function topicLine(topic, isComplete) {
  const parts = [count(topic.records, 'record'), `${bytes(topic.bytes)}, ${bytes(topic.replicatedBytes)} with replicas`];
  if (topic.rates !== null) {
    parts.push(`in ${rate(topic.rates.recordsIn)} records/s, ${bytes(topic.rates.bytesIn)}/s`, `out ${bytes(topic.rates.bytesOut)}/s`);
  }
  return `${isComplete ? '' : 'at least '}${parts.join(' · ')}`;
}

/** @param {Directory} directory */
export function freeSpace(directory) {
  if (!directory.online) {
    return `${directory.path} has failed`;
  }
  return directory.freeBytes < 0 ? 'free space not known' : `${bytes(directory.freeBytes)} of ${bytes(directory.totalBytes)} free`;
}
