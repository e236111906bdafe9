// What is shown instead of a page.
import { ApiError } from "../state/api.js";
import { el } from "./element.js";
import * as format from "./format.js";
import { href } from "../state/route.js";
import { name, prose } from "./text.js";

/** @import { Params, Route } from "../state/route.js" */

/** @type {(title: string, ...lines: Content[]) => Content} */
export const message = (title, ...lines) => el("div.message", el("h1", title), ...lines.map((line) => el("p", line)));

export const skeleton = () =>
  el("div.skeleton", { role: "status", "aria-label": "Loading" }, ...Array.from({ length: 6 }, () => el("div")));

/** @param {Error} error */
const statusOf = (error) => (error instanceof ApiError ? error.status : 0);

/** @type {(error: Error) => boolean} True if the page's object no longer exists. */
export const isGone = (error) => statusOf(error) === 404;

/** @type {(error: Error) => boolean} True if the link is at fault, and neither the daemon nor the connection. */
export const isBadLink = (error) => [400, 404, 414, 431].includes(statusOf(error));

/** @type {(text: string, page: string, params?: Params) => Content} */
const button = (text, page, params) => el("a.button", { href: href(page, params) }, text);

/**
 * @param {string} topic
 * @param {string} subscription
 * @param {Removal} removal
 */
function removedMessage(topic, subscription, { state, seen_ms: seenMs, removed_ms: removedMs }) {
  const followsGap = seenMs != null && removedMs - seenMs > format.HOUR_MS;
  const when = followsGap ? `between ${format.fullTime(seenMs)} and` : "by";
  return message(
    "Subscription removed",
    [
      name(subscription),
      " was removed from ",
      name(format.shortTopic(topic)),
      ` ${when} ${format.fullTime(removedMs)}.`,
    ],
    `Its last state was ${state}. A consumer that connects now gets a new subscription.`,
    button("Search subscriptions", "subscriptions", { search: format.shortTopic(topic) }),
  );
}

/**
 * @param {Error} error
 * @param {Route} route
 */
export function errorMessage(error, { page, params: { topic = "", subscription } }) {
  if (error instanceof ApiError && error.isUnmonitored) return message("Not monitored here", error.message);
  if (error instanceof ApiError && error.removed && subscription)
    return removedMessage(topic, subscription, error.removed);
  if (isGone(error) && (page === "topic" || page === "subscription")) {
    return message(
      `${format.words(page)} not found`,
      [name(subscription ?? topic), " is not in the last poll."],
      "It may no longer exist.",
      button("Search subscriptions", "subscriptions", { search: subscription ?? format.shortTopic(topic) }),
    );
  }
  if (isBadLink(error)) {
    const hasSelection = page === "topic" && statusOf(error) > 404;
    const next = hasSelection
      ? button("Clear selection", "topic", { topic })
      : button("Show all subscriptions", "subscriptions");
    return message("This link is not valid", error.message, next);
  }
  return message("Cannot load this page", prose(error.message), "This page retries automatically.");
}

/**
 * Keeps the header and the banner on screen if a page throws an exception. React logs it to the console.
 * @extends {React.Component<React.PropsWithChildren, {error?: Error}>}
 */
export class PageBoundary extends React.Component {
  /** @type {{error?: Error}} */
  state = {};

  /** @param {Error} error */
  static getDerivedStateFromError(error) {
    return { error };
  }

  render() {
    const { error } = this.state;
    return error ? message("Cannot show this page", error.message, "Reload it to try again.") : this.props.children;
  }
}
