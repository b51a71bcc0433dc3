// The time zone in which the page of records reads and shows times.

export const OWN_ZONE = new Intl.DateTimeFormat().resolvedOptions().timeZone ?? 'UTC';

const SHIFTS_MS = [-120, -60, -30, 30, 60, 120].map((minutes) => minutes * 60_000);

export class Zone {
  #format;

  /** @param {string} name one that the browser does not know becomes UTC */
  constructor(name) {
    try {
      this.#format = formatIn(name);
    } catch {
      this.#format = formatIn('UTC');
    }
    this.name = this.#format.resolvedOptions().timeZone;
  }

  /**
   * 2026-03-01 14:03:59.120. A producer can set any timestamp, so it may stay a number.
   * @param {number} wallMs
   */
  time(wallMs) {
    if (wallMs < 0 || Number.isNaN(new Date(wallMs).getTime())) {
      return `${wallMs}`;
    }
    const part = Object.fromEntries(this.#format.formatToParts(wallMs).map((each) => [each.type, each.value]));
    return `${part.year}-${part.month}-${part.day} ${part.hour}:${part.minute}:${part.second}.${part.fractionalSecond}`;
  }

  /**
   * As a search reads it. A time that comes twice, because clocks are set back, gets its offset.
   * @param {number} wallMs
   */
  typed(wallMs) {
    const time = this.time(wallMs);
    const offset = (/** @type {number} */ at) => new Intl.DateTimeFormat('en', { timeZone: this.name, timeZoneName: 'longOffset' })
      .formatToParts(at).find((each) => each.type === 'timeZoneName')?.value;
    const comesTwice = time !== `${wallMs}` && SHIFTS_MS.some((shift) => this.time(wallMs + shift) === time);
    return time.replace(/\.000$/, '') + (comesTwice ? ` ${offset(wallMs)}` : '');
  }
}

/** @param {string} timeZone */
function formatIn(timeZone) {
  return new Intl.DateTimeFormat('en', { timeZone, year: 'numeric', month: '2-digit', day: '2-digit', hourCycle: 'h23',
    hour: '2-digit', minute: '2-digit', second: '2-digit', fractionalSecondDigits: 3 });
}
