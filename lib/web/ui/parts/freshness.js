// Decides whether the data on screen is current, and what the header and the banner say about it.
import * as format from "./format.js";
import { isBadLink } from "./messages.js";
import { MAX_STATUS_AGE_MS } from "../state/use_status.js";

/** @import { Connection } from "../state/use_status.js" */

const MAX_UPDATE_MS = 5e3;

/**
 * @typedef {object} Warning
 * @property {"critical" | "warning" | "neutral"} tone
 * @property {string} text
 * @property {boolean} [hasDetails] True if the Status page explains it.
 */

/**
 * @typedef {object} Freshness
 * @property {boolean} isCurrent The page shows the latest poll, which is recent and has reached a broker.
 * @property {boolean} isComplete That poll has also evaluated every monitored topic. A missing finding is good news only
 *   then, and only if the response has no `not_monitored`.
 * @property {string} [age] The text beside the header's dot.
 * @property {string} tone The color of the dot.
 * @property {Warning} [warning]
 */

/** @typedef {{poll?: Poll | null, error?: Error, startedMs?: number}} PageUpdate The poll on screen, and its update. */

/** @param {Poll} poll */
const failingBrokers = (poll) => poll.brokers.filter((broker) => !broker.reachable || broker.partial).length;

/** @param {Poll} poll */
const hasReadAllTopics = (poll) =>
  !failingBrokers(poll) && !poll.coverage.unknown && !poll.untracked_topics && !poll.untracked_subscriptions;

/**
 * @param {Warning | undefined} warning
 * @param {PageUpdate} page
 */
function toneOf(warning, { error }) {
  if (error && !isBadLink(error)) return "critical";
  return warning && warning.tone !== "neutral" ? warning.tone : "good";
}

/**
 * Says why the page may not show the daemon's latest poll.
 * @param {Connection} connection
 * @param {PageUpdate} page
 * @param {number} nowMs
 * @returns {Warning | undefined}
 */
function updateWarning(connection, page, nowMs) {
  const shown = page.poll?.reached_ms ? ` This page shows data from ${format.time(page.poll.reached_ms)}.` : "";
  if (connection.error) return { tone: "critical", text: connection.error.message + shown };
  if (nowMs - connection.receivedMs > MAX_STATUS_AGE_MS)
    return { tone: "warning", text: `Reconnecting to Tidemark.${shown}` };
  if (!page.poll) return undefined;
  if (page.error) return { tone: "critical", text: `The update failed. ${page.error.message}${shown}` };
  if (nowMs - (page.startedMs ?? nowMs) > MAX_UPDATE_MS)
    return { tone: "warning", text: `Tidemark is slow to send the update.${shown}` };
  return undefined;
}

/**
 * Says what the poll lacks.
 * @param {Poll} poll
 * @returns {Omit<Warning, "hasDetails"> | undefined}
 */
function pollWarning(poll) {
  if (poll.stale) {
    const text = poll.reached_ms
      ? `The data is out of date. A broker last responded at ${format.time(poll.reached_ms)}.`
      : "No broker has responded yet.";
    return { tone: "critical", text };
  }
  if (failingBrokers(poll)) {
    const brokers = `${failingBrokers(poll)} of ${format.count(poll.brokers.length, "broker")}`;
    return { tone: "warning", text: `Stats are missing from ${brokers}. Their topics keep the last known state.` };
  }
  const own = poll.problems.find(({ kind }) => kind === "limit_reached" || kind === "state_file");
  if (own) return { tone: "warning", text: own.summary };
  if (poll.pending_topics) {
    const timeLeft = poll.pending_time_left_ms ? ` About ${format.duration(poll.pending_time_left_ms)} left.` : "";
    return { tone: "neutral", text: `Not read yet: ${format.count(poll.pending_topics, "topic")}.${timeLeft}` };
  }
  return poll.not_monitored.length ? { tone: "neutral", text: poll.not_monitored.join(" ") } : undefined;
}

/**
 * @param {Connection} connection
 * @param {Poll | null | undefined} latest The last poll of the selected cluster.
 * @param {PageUpdate} page
 * @param {number} nowMs The browser's time. Ages use the daemon's clock, which may differ.
 * @returns {Freshness}
 */
export function freshnessOf(connection, latest, page, nowMs) {
  const { status, receivedMs } = connection;
  if (!status) return { isCurrent: false, isComplete: false, tone: "critical" };
  const notUpdated = updateWarning(connection, page, nowMs);
  // The page can still show a poll from an outage that has just ended.
  const poll = page.poll?.stale ? page.poll : latest;
  const lacks = poll && pollWarning(poll);
  const warning = notUpdated ?? (lacks ? { ...lacks, hasDetails: true } : undefined);
  const isCurrent = !notUpdated && poll?.stale === false;
  const reachedMs = (page.poll ?? latest)?.reached_ms;
  const ageMs = reachedMs && status.now_ms + (nowMs - receivedMs) - reachedMs;
  return {
    isCurrent,
    isComplete: isCurrent && hasReadAllTopics(poll),
    age: ageMs == null ? "No data" : `Data from ${format.duration(ageMs)} ago`,
    tone: poll || notUpdated ? toneOf(warning, page) : "neutral",
    warning,
  };
}
