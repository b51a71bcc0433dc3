// The sizes and rates of topics, and the free space of brokers: the answer of /api/usage.

import { say } from './dom.js';
import { ask } from './stream.js';
import { bytes, number } from './words.js';

const PERIOD_MS = 3000;

/**
 * @typedef {{recordsIn: number, bytesIn: number, bytesOut: number}} Rates
 * @typedef {{name: string, bytes: number, replicatedBytes: number, rates: Rates | null}} Topic
 * @typedef {{path: string, online: boolean, freeBytes: number, totalBytes: number}} Directory
 * @typedef {{complete: boolean, brokers: {id: number, directories: Directory[]}[], topics: Topic[]}} Usage
 */

/** Fills the elements with data-usage or data-space, for as long as the page is open. */
export async function followUsage() {
  if (!document.hidden) {
    show(await ask('/api/usage').catch(() => ({ complete: false, brokers: [], topics: [] })));
  }
  setTimeout(followUsage, PERIOD_MS);
}

/** @param {Usage} usage */
function show(usage) {
  const topics = new Map(usage.topics.map((topic) => [topic.name, topic]));
  for (const element of document.querySelectorAll('[data-usage]')) {
    const topic = topics.get(element.getAttribute('data-usage') ?? '');
    say(element, topic === undefined ? 'size not known' : topicLine(topic, usage.complete));
  }
  for (const element of document.querySelectorAll('[data-space]')) {
    const broker = usage.brokers.find((each) => `${each.id}` === element.getAttribute('data-space'));
    say(element, broker === undefined ? 'free space not known' : broker.directories.map(space).join(' · '));
  }
}

/**
 * @param {Topic} topic
 * @param {boolean} isComplete
 */
function topicLine(topic, isComplete) {
  const parts = [`${bytes(topic.bytes)}, ${bytes(topic.replicatedBytes)} with replicas`];
  if (topic.rates !== null) {
    parts.push(`in ${number(Math.round(topic.rates.recordsIn))} records/s, ${bytes(topic.rates.bytesIn)}/s`, `out ${bytes(topic.rates.bytesOut)}/s`);
  }
  return `${isComplete ? '' : 'at least '}${parts.join(' · ')}`;
}

/** @param {Directory} directory */
function space(directory) {
  if (!directory.online) {
    return `${directory.path} has failed`;
  }
  return directory.freeBytes < 0 ? 'free space not known' : `${bytes(directory.freeBytes)} of ${bytes(directory.totalBytes)} free`;
}
