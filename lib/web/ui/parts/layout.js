// The boxes of a page. A "tone" is a CSS class that sets the color --tone, such as "warning".
import { el } from "./element.js";
import * as format from "./format.js";
import { prose } from "./text.js";

/** @type {(title: Content, subtitle?: Content, ...actions: Content[]) => Content} */
export const heading = (title, subtitle, ...actions) =>
  el(
    "header.page-heading",
    el("div", el("h1", title), subtitle && el("p.muted", subtitle)),
    el("div.actions", ...actions),
  );

/** @type {(title: Content, note: Content, ...content: Content[]) => Content} */
export const card = (title, note, ...content) =>
  el("section.card", el("header", el("h2", title), note && el("div.muted", note)), ...content);

/** @type {(label: string, value: Content, note: Content, options?: {tone?: string, target?: string}) => Content} */
export const stat = (label, value, note, { tone = "", target } = {}) =>
  el(
    `${target ? "a" : "div"}.stat.${tone}`,
    { href: target },
    el("span.label", label),
    el("strong", value),
    el("span.muted", note),
  );

/** @type {(title: string, ...content: Content[]) => Content} */
export const empty = (title, ...content) => el("div.empty", el("strong", title), el("p", ...content));

/** @type {(tone: string, ...content: Content[]) => Content} */
export const notice = (tone, ...content) => el(`div.notice.${tone}`, ...content);

/** @param {string} tone */
export const swatch = (tone) => el(`span.swatch.${tone}`);

/** @type {(ratio: number, tone: string, title?: string) => Content} A part of a meter. */
export const meterPart = (ratio, tone, title) =>
  el(`span.${tone}`, { title, style: { width: format.percent(Math.min(Math.max(ratio || 0, 0), 1)) } });

/** @type {(...parts: Content[]) => Content} A horizontal bar. It only illustrates a number next to it. */
export const meter = (...parts) => el("span.meter", ...parts);

/** @type {(pairs: ([string, Content] | false)[]) => Content} Lists the pairs of label and value that are not false. */
export const facts = (pairs) =>
  el("dl.facts", ...pairs.map((pair) => pair && el("div", el("dt", pair[0]), el("dd", pair[1]))));

/** @type {(tag: "ul" | "ol", lines: string[]) => Content} */
export const sentences = (tag, lines) => el(`${tag}.sentences`, ...lines.map((line) => el("li", prose(line))));
