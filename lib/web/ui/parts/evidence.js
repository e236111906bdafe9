// Turns a finding's evidence into labels and values. A key ends with its unit, so a new key needs no change here.
import * as format from "./format.js";

// Milliseconds above this are dates. As a duration, it would be over 30 years.
const MIN_DATE_MS = 1e12;

/** @param {number} ms */
function timeOrDuration(ms) {
  if (ms >= MIN_DATE_MS) return format.time(ms);
  return ms < 10e3 ? `${format.number(ms)}\u00a0ms` : format.duration(ms);
}

/** @type {(text: (value: number) => string) => (value: number) => string} In Pulsar's policies, -1 means no limit. */
const limit = (text) => (value) => (value < 0 ? "Unlimited" : text(value));

/** @type {Record<string, {label: string, text: (value: number) => string}>} `label` is for a key that is only a unit. */
const UNITS = {
  bytes: { label: "Size", text: format.bytes },
  megabytes: { label: "Size", text: limit((value) => format.bytes(value * 2 ** 20)) },
  ms: { label: "Time", text: timeOrDuration },
  seconds: { label: "Time", text: (value) => format.duration(value * 1e3) },
  minutes: { label: "Time", text: limit((value) => format.duration(value * 60e3)) },
  hours: { label: "Time", text: (value) => format.duration(value * format.HOUR_MS) },
  days: { label: "Time", text: (value) => format.duration(value * format.DAY_MS) },
  percent: { label: "Share", text: (value) => format.percent(value / 100, 2) },
  ratio: { label: "Share", text: (value) => format.percent(value, 2) },
};

const KEY = new RegExp(`^(.*?)(?:(?:^|_)(${Object.keys(UNITS).join("|")}))?(?:_per_(second|minute|hour|day))?$`);

/** @type {Record<string, string | undefined>} */
const PLAIN_WORDS = {
  id: "ID",
  ids: "IDs",
  ttl: "TTL",
  dirs: "directories",
  max: "maximum",
  min: "minimum",
  p90: "90th percentile",
  physical: "on disk",
};

/** @param {string} stem */
const labelOf = (stem) => format.words(stem.replace(/[^_]+/g, (word) => PLAIN_WORDS[word] ?? word));

/**
 * Returns the label and the text of one entry, such as ["Limit", "1.0 GB"] for limit_bytes.
 * @param {string} key
 * @param {string | number | boolean | null} value
 * @returns {[string, string]}
 */
function describe(key, value) {
  if (typeof value === "boolean") return [labelOf(key), value ? "Yes" : "No"];
  if (typeof value === "string") return [labelOf(key), value];
  const [, stem = key, unitName = "", period] = key.match(KEY) ?? [];
  const unit = UNITS[unitName];
  const label = labelOf(stem) || (period ? "Growth" : unit.label);
  if (value == null) return [label, "Unknown"];
  if (key.endsWith("_id")) return [label, String(value)];
  return [label, (unit ? unit.text(value) : format.number(value, 2)) + (period ? ` per ${period}` : "")];
}

/** @param {Finding["evidence"]} evidence */
export const describeEvidence = (evidence) => Object.entries(evidence).map(([key, value]) => describe(key, value));
