// Formats numbers and times in the same units as the command line. An unknown value (null) becomes a dash, never zero.

export const UNKNOWN = "–";
export const HOUR_MS = 3600e3;
export const DAY_MS = 24 * HOUR_MS;

/** @type {(format: (value: number, digits: number) => string) => (value?: number | null, digits?: number) => string} */
const known =
  (format) =>
  (value, digits = 1) =>
    value == null ? UNKNOWN : format(value, digits);

export const number = known((value, digits) =>
  value.toLocaleString("en-US", { maximumFractionDigits: digits, signDisplay: "negative" }),
);

const compact = new Intl.NumberFormat("en-US", { notation: "compact", maximumSignificantDigits: 3 });
export const shortNumber = known((value) => compact.format(value));

/** @type {(value: number, noun: string) => string} */
export const count = (value, noun) => `${number(value)} ${noun}${value === 1 ? "" : "s"}`;

/** Formats a ratio from 0 to 1. */
export const percent = known((ratio, digits) => `${Number((ratio * 100).toFixed(digits))}%`);

export const bytes = known((value) => {
  const units = ["B", "kB", "MB", "GB", "TB", "PB"];
  let step = 0;
  for (; Math.abs(value) >= 999.95 && step + 1 < units.length; step++) value /= 1000;
  return `${value.toFixed(step ? 1 : 0)}\u00a0${units[step]}`;
});

/** @type {[string, number][]} */
const TIME_UNITS = [
  ["d", DAY_MS],
  ["h", HOUR_MS],
  ["m", 60e3],
  ["s", 1e3],
];

/** Formats milliseconds with the two largest units, such as "7d 17h". */
export const duration = known((ms) => {
  const first = TIME_UNITS.findIndex(([, size]) => ms >= size);
  if (first < 0) return "0s";
  const [[unit, size], next] = TIME_UNITS.slice(first);
  const rest = next ? Math.floor((ms % size) / next[1]) : 0;
  return `${Math.floor(ms / size)}${unit}` + (rest ? `\u00a0${rest}${next[0]}` : "");
});

export const day = known((ms) => new Date(ms).toLocaleDateString("en-US", { month: "short", day: "numeric" }));

export const fullDay = known((ms) => new Date(ms).toLocaleDateString("en-US", { dateStyle: "medium" }));

export const clock = known((ms) =>
  new Date(ms).toLocaleTimeString("en-US", { hour: "2-digit", minute: "2-digit", hourCycle: "h23" }),
);

/** Formats Unix milliseconds in the browser's time zone. */
export const time = known((ms) => `${day(ms)}, ${clock(ms)}`);

/** Like time(), with the year and the name of the time zone, for a time that the reader may pass on. */
export const fullTime = known((ms) =>
  new Date(ms).toLocaleString("en-US", {
    year: "numeric",
    month: "short",
    day: "numeric",
    hour: "2-digit",
    minute: "2-digit",
    hourCycle: "h23",
    timeZoneName: "short",
  }),
);

/** @type {(name: string) => string} Turns an identifier such as "retention_filling" into "Retention filling". */
export const words = (name) => name.charAt(0).toUpperCase() + name.slice(1).replaceAll("_", " ");

/** @param {string} topic */
export const shortTopic = (topic) => topic.replace(/^persistent:\/\//, "");
