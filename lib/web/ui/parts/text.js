// Names from the cluster, and the links to their pages.
import { el } from "./element.js";
import * as format from "./format.js";
import { href } from "../state/route.js";

/** @param {...Content} content */
export const muted = (...content) => el("span.muted", ...content);

/** @type {(target: string, ...content: Content[]) => Content} */
export const link = (target, ...content) => el("a", { href: target }, ...content);

/** @type {(text: string) => Content} Shows a whole name. Lines break after a separator if there is one. */
export const name = (text) =>
  el("bdi.name", ...text.split(/(?<=[/._])/).flatMap((part, i) => [i > 0 && el("wbr"), part]));

// A name in single quotes, which may contain backticks, or else words in backticks.
const NAME_OR_CODE = /(?<=^|[\s(])('.*?'|`[^`]+`)(?=$|[\s.,;:)])/;

/** @type {(text: string) => Content} Shows a sentence from the daemon, which puts commands and keys in backticks. */
export const prose = (text) =>
  text.split(NAME_OR_CODE).map((part, i) => (i % 2 && part.startsWith("`") ? el("code", part.slice(1, -1)) : part));

/** @param {Content[]} items */
export const commaSeparated = (items) => items.map((item, i) => [i > 0 && ", ", item]);

/** @param {string} topic */
export const topicLink = (topic) => link(href("topic", { topic }), name(format.shortTopic(topic)));

/** @type {(topic: string, subscription: string) => Content} */
export const subscriptionLink = (topic, subscription) =>
  link(href("subscription", { topic, subscription }), name(subscription));

/** @type {(namespace: string | null, group: string) => Content} */
export const groupLink = (namespace, group) => link(href("subscriptions", { namespace, group }), name(group));

/** @param {string} namespace */
export const namespaceLink = (namespace) => link(href("subscriptions", { namespace }), name(namespace));

/** @param {string | null} owner */
export const ownerLink = (owner) => (owner ? link(href("subscriptions", { owner }), name(owner)) : muted("Unknown"));
