// Questions to the broker's HTTP API, and the types of its answers. Those follow the Java records that are named here.

/** The broker gives up after 30 s. That it is frozen, the stream notices much sooner. */
const TIMEOUT_MS = 35_000;

/**
 * Coverage, which each answer has.
 * @typedef {{complete: boolean, wallMs: number, gaps: string[], filtered?: boolean}} Coverage
 */

/**
 * ShownRecord and SearchReport, as they are with as=shown.
 * @typedef {{text: string, bytes: number, cut: boolean, binary: boolean, note: string, base64: string} | null} Part
 * @typedef {{in: 'KEY' | 'VALUE' | 'HEADER', header: number | null, before: string, text: string, after: string}} Match
 * @typedef {{partition: number, offset: number, timestamp: number, transactional: boolean,
 *   transaction: 'COMMITTED' | 'ABORTED' | 'OPEN' | null, key: Part, value: Part, decodedKey?: Decoded, decodedValue?: Decoded, decodedField?: string,
 *   headers: {key: Part, value: Part}[], headerCount: number, cut: boolean, match?: Match}} Shown
 * @typedef {{text?: string, cut: boolean, error?: string}} Decoded
 * @typedef {{records: number, reason: string, text: string}} Undecoded
 * @typedef {{partition: number, reason: string}} Waiting
 * @typedef {{partition: number, firstOffset: number, endOffset: number, reason: string, text: string}} Skipped
 * @typedef {{topicId: string, partitions: number, topicPartitions: number, sinceMs: number | null, untilMs: number | null}} Bounds
 * @typedef {{records: Shown[], next: string | null, passed: number, left: number, uncounted: number, waiting: Waiting[],
 *   skipped: Skipped[], undecoded?: Undecoded, note: string | null, bounds: Bounds, coverage: Coverage}} Step
 */

/**
 * SettingsRoute.Entry.
 * @typedef {{name: string, value: string | null, own: boolean, defaultValue: string | null}} Setting
 */

/**
 * UsageReport.
 * @typedef {{recordsIn: number, bytesIn: number, bytesOut: number}} Rates
 * @typedef {{name: string, records: number, bytes: number, replicatedBytes: number, rates: Rates | null, unknownPartitions: number}} TopicUsage
 * @typedef {{path: string, online: boolean, freeBytes: number, totalBytes: number, fullOf: string[]}} Directory
 * @typedef {{coverage: Coverage, brokers: {id: number, directories: Directory[], trouble: string | null}[], topics: TopicUsage[]}} Usage
 */

/**
 * HistoryReport.
 * @typedef {{wallMs: number, values: Record<string, number | undefined>, missing: number[]}} Point
 * @typedef {{wallMs: number, kind: string, number: number}} Mark
 * @typedef {{stepMs: number, topicId: string | null, points: Point[], marks: Mark[], coverage: Coverage}} History
 */

/**
 * WhyReport.
 * @typedef {{memberId: string, clientId: string, host: string}} Member
 * @typedef {{cause: string, trouble: boolean, member: Member | null, text: string, cluster: boolean, brokers: number[]}} Finding
 * @typedef {{wallMs: number, group: string, rebalance: boolean, cause: string, member: Member | null, durationMs: number, text: string}} GroupEvent
 * @typedef {{clusterId: string, addresses: {broker: number, listener: string, protocol: string, host: string, port: number}[]}} Advertised
 * @typedef {{summary: string, findings: Finding[], gaps: string[], events: GroupEvent[], advertised: Advertised | null, severity: string, coverage?: Coverage, impact?: string, description?: string, brief?: {findings: Finding[], gaps: string[]}}} Report
 */

/**
 * The answer at a path. A route gets its line here when a checked file asks it.
 * @template {string} P
 * @typedef {P extends `/api/records/${string}/${number}/${number}?as=shown&${string}` ? Shown
 *   : P extends `/api/records/${string}/${string}` ? unknown
 *   : P extends `/api/records/${string}` ? Step
 *   : P extends `/api/settings/${string}` ? {settings: Setting[], coverage: Coverage}
 *   : P extends `/api/history?${string}` ? History
 *   : P extends '/api/usage' | `/api/usage?${string}` ? Usage
 *   : P extends '/api/why' | `/api/why?${string}` ? Report
 *   : unknown} Answer
 */

let hearing = new AbortController();

/**
 * While the broker is silent, requests fail at once, except commands, those for records, which a save needs,
 * and those with a signal of their own.
 * @param {boolean} isSilent
 */
export function setSilent(isSilent) {
  if (isSilent) {
    hearing.abort();
  } else if (hearing.signal.aborted) {
    hearing = new AbortController();
  }
}

/**
 * One whole answer of the API; fails with the broker's own sentence, and the status as its cause.
 * @template {string} P
 * @param {P} path
 * @param {RequestInit & {timeoutMs?: number}} options
 * @returns {Promise<Answer<P>>}
 */
export async function ask(path, options = {}) {
  return request(path, options, (response) => response.json());
}

/**
 * The same for an answer that is a file.
 * @param {string} path
 */
export async function askBytes(path) {
  return new Uint8Array(await request(path, {}, (response) => response.arrayBuffer()));
}

/**
 * @template T
 * @param {string} path
 * @param {RequestInit & {timeoutMs?: number}} options
 * @param {(response: Response) => Promise<T>} read
 */
async function request(path, { timeoutMs = TIMEOUT_MS, signal, ...options }, read) {
  const timeout = AbortSignal.timeout(timeoutMs);
  /** @param {string} otherwise */
  const fail = (otherwise) => {
    throw new Error(timeout.aborted ? `the broker has not answered in ${timeoutMs / 1000} s` : otherwise);
  };
  const stop = signal ?? (options.method || path.startsWith('/api/records/') ? timeout : hearing.signal);
  const response = await fetch(path, { cache: 'no-store', ...options, signal: AbortSignal.any([timeout, stop]) })
    .catch(() => fail('the broker does not answer'));
  if (!response.ok) {
    /** @type {{error?: string}} */
    const refusal = await response.json().catch(() => ({}));
    throw new Error(refusal.error ?? `The broker answered ${response.status}`, { cause: response.status });
  }
  return read(response).catch(() => fail('the answer was cut off'));
}
