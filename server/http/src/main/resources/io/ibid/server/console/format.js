const whole = new Intl.NumberFormat('en-US');
const rounded = new Intl.NumberFormat('en-US', { maximumSignificantDigits: 3 });
const relative = new Intl.RelativeTimeFormat('en-US', { numeric: 'auto' });

/** `1,000,000` */
export const formatCount = (count) => whole.format(count);

/** `0.333`, `12,300`: three significant digits. */
export const formatRounded = (number) => rounded.format(number);

/** `1 document`, `2 documents` */
export const plural = (count, one, many = `${one}s`) => `${formatCount(count)} ${Number(count) === 1 ? one : many}`;

/** Picks the largest of the units, given as `[name, size]` in ascending order, of which the value has at least one. */
function unitFor(value, units) {
  return units.findLast(([, size]) => Math.abs(value) >= size) ?? units[0];
}

function formatIn(value, units) {
  const [name, size] = unitFor(Number(value), units);
  return `${rounded.format(Number(value) / size)} ${name}`;
}

const BYTE_UNITS = ['B', 'kB', 'MB', 'GB', 'TB'].map((name, power) => [name, 1000 ** power]);
const DURATION_UNITS = Object.entries({ ms: 1, s: 1e3, min: 6e4, h: 36e5, d: 864e5 });
const AGE_UNITS = Object.entries({ second: 1e3, minute: 6e4, hour: 36e5, day: 864e5, month: 2592e6, year: 31536e6 });

/** `1.25 MB` */
export const formatBytes = (bytes) => formatIn(bytes, BYTE_UNITS);

/** `0.25 ms`, `1.5 s` */
export const formatDuration = (ms) => formatIn(ms, DURATION_UNITS);

/**
 * Formats milliseconds since 1970 or an ISO 8601 string in local time, as `2030-01-31 18:00:00`. Any other value is
 * returned as a string.
 */
export function formatTime(time) {
  const date = new Date(typeof time === 'string' ? time : Number(time));
  return Number.isNaN(date.getTime()) ? String(time) : date.toLocaleString('sv-SE');
}

/** Formats a time as `5 minutes ago` or `in 3 days`. Accepts the same values as `formatTime`. */
export function formatAge(time) {
  const ms = (typeof time === 'string' ? Date.parse(time) : Number(time)) - Date.now();
  if (!Number.isFinite(ms)) return String(time);
  const [unit, size] = unitFor(ms, AGE_UNITS);
  return relative.format(Math.round(ms / size), unit);
}
