// Building blocks that several pages use. A "tone" is a CSS class that sets the color --tone, such as "warning".
import { el } from "./dom.js";
import * as format from "./format.js";
import { href, hrefWith } from "./route.js";

export const PAGE_SIZE = 50;

export const sum = (values) => values.reduce((total, value) => total + (value ?? 0), 0);

export const muted = (...content) => el("span.muted", content);

export const link = (target, ...content) => el("a", { href: target }, content);

/** Shows a name from the cluster. Lines break only after a separator. */
export const name = (text) =>
  el(
    "bdi.name",
    { title: text },
    text.split(/(?<=[/._])/).map((part, i) => [i > 0 && el("wbr"), part]),
  );

export const topicLink = (topic) => link(href("topic", { topic }), name(format.shortTopic(topic)));

export const subscriptionLink = (topic, subscription) =>
  link(href("subscription", { topic, subscription }), name(subscription));

export const namespaceLink = (namespace) => link(href("subscriptions", { namespace }), name(namespace));

export const ownerLink = (owner) => (owner ? link(href("subscriptions", { owner }), name(owner)) : muted("Unknown"));

export const badge = (tone, text, title) => el(`span.badge.${tone}`, { title }, text);

export const stateTone = ({ state, severity }) => ({ ok: "good", unknown: "neutral" })[state] ?? severity;

/** Shows why cleanup keeps a subscription. Returns false if it is neither protected nor silenced. */
const keptBadge = (cursor) =>
  cursor.protected != null
    ? badge("neutral", "protected", cursor.protected)
    : cursor.silenced != null && badge("neutral", "silenced", cursor.silenced);

const SUSPECT_HINT = "The backlog is old and no recent use is known. Inactivity is not proven.";

/** Shows the state of a subscription or cursor, and whether it is stale, protected or silenced. */
export const stateBadges = (cursor) =>
  el(
    "span.badges",
    badge(stateTone(cursor), cursor.state, cursor.state === "suspect" ? SUSPECT_HINT : null),
    cursor.members_in_state < cursor.members &&
      muted(`${format.number(cursor.members_in_state)}\u00a0of\u00a0${format.number(cursor.members)}`),
    cursor.stale && badge("neutral", "stale", "This is the last confirmed state."),
    keptBadge(cursor),
  );

/** On a phone, the topic and state go below a subscription's name, which leaves room for its sizes. */
export const phoneDetails = (row, topic) => el("div.phone-only", el("div.muted.quiet", topic), stateBadges(row));

/** Names the groups that pin the same ledgers as a group, and gives their joint size. */
export const overlapNote = ({ overlap }) =>
  overlap &&
  el(
    "div.muted.overlap",
    `${format.bytes(overlap.joint_bytes)} together with `,
    overlap.groups.map((group, i) => [i > 0 && ", ", name(group)]),
    overlap.group_count > overlap.groups.length &&
      ` and ${format.number(overlap.group_count - overlap.groups.length)} more`,
  );

/** Shows a sentence from the API, in which backticks mark code. */
export const prose = (text) => text.split("`").map((part, i) => (i % 2 ? el("code", part) : part));

export const inactiveFor = (row) =>
  row.state === "ok" || !row.age_seconds
    ? format.UNKNOWN
    : (row.age_is_estimate ? "~\u00a0" : row.age_is_lower_bound ? "≥\u00a0" : "") +
      format.duration(row.age_seconds * 1000);

export const backlogAge = (row) =>
  row.backlog_age_seconds ? `≥\u00a0${format.duration(row.backlog_age_seconds * 1000)}` : format.UNKNOWN;

/** Formats one of a subscription's sizes, with a tilde if it is an estimate. */
export const size = (row, bytes) => (row.sizes_estimated && bytes ? "~\u00a0" : "") + format.bytes(bytes);

/** Shows what removing a row frees. The size is muted if a cleanup plan does not list the row. */
export const reclaimable = (row) => [
  el(row.plannable ? "strong" : "span.muted", size(row, row.reclaimable_bytes)),
  overlapNote(row),
];

/** Says how old a subscription's sizes are. Returns false if they are current. */
export const sizeAge = (row) =>
  row.size_age_seconds != null && `measured ${format.duration(row.size_age_seconds * 1000)}\u00a0ago`;

/** Shows what a row pins. Most sizes are a few polls old, so an age below an hour is only a tooltip. */
export const pinned = (row) => [
  el("span", { title: sizeAge(row) }, size(row, row.pinned_bytes)),
  row.size_age_seconds * 1000 >= format.HOUR_MS && el("div.muted", sizeAge(row)),
];

export const heading = (title, subtitle, ...actions) =>
  el(
    "header.page-heading",
    el("div", el("h1", title), subtitle && el("p.muted", subtitle)),
    el("div.actions", actions),
  );

export const card = (title, note, ...content) =>
  el("section.card", el("header", el("h2", title), note && el("div.muted", note)), content);

export const stat = (label, value, note, { tone = "", target } = {}) =>
  el(
    `${target ? "a" : "div"}.stat.${tone}`,
    { href: target },
    el("span.label", label),
    el("strong", value),
    el("span.muted", note),
  );

export const empty = (title, ...content) => el("div.empty", el("strong", title), el("p", content));

export const notice = (tone, ...content) => el(`div.notice.${tone}`, content);

/** Explains the placeholder in the commands, if one has it. */
export const configHint = (commands) =>
  commands.some((text) => text.includes("--config CONFIG_FILE")) &&
  el(
    "p.muted",
    prose("Replace `CONFIG_FILE` with the path of the daemon's configuration file."),
  );

export const swatch = (tone) => el(`span.swatch.${tone}`);

/** A horizontal bar that is filled to `ratio`. It only illustrates a number next to it. */
export const meter = (ratio, tone) =>
  el(`span.meter.${tone}`, el("span", { style: { width: format.percent(Math.min(ratio || 0, 1)) } }));

/** Lists the [label, value] pairs that are not false. */
export const facts = (...pairs) =>
  el(
    "dl.facts",
    pairs.filter(Boolean).map(([label, value]) => el("div", el("dt", label), el("dd", value))),
  );

/** A shell command. Browsers offer the clipboard only over HTTPS and on localhost; elsewhere the button selects the text. */
export function command(text) {
  const code = el(
    "code",
    text.split(/( )/).map((word) => (word === " " ? word : el("span", word))),
  );
  async function copy({ target }) {
    const copied = await navigator.clipboard?.writeText(text).then(
      () => true,
      () => false,
    );
    if (!copied) getSelection().selectAllChildren(code);
    target.textContent = copied ? "Copied" : "Selected";
  }
  return el("div.command", code, el("button", { type: "button", onclick: copy }, "Copy"));
}

/**
 * A table with one row per item. A column has a `title`, a function `cell(item)`, and optionally a CSS `kind` and a `sorted`
 * direction. Falsy columns are skipped. `rowKind(item)` returns the CSS class of a row.
 */
export function table(label, columns, items, rowKind = () => "") {
  columns = columns.filter(Boolean);
  const header = ({ title, kind = "", sorted }) => el(`th.${kind}`, { scope: "col", "aria-sort": sorted }, title);
  const row = (item) =>
    el(
      `tr.${rowKind(item)}`,
      columns.map(({ cell, kind = "" }) => el(`td.${kind}`, cell(item))),
    );
  return el(
    "div.table",
    { role: "group", "aria-label": label, tabindex: 0 },
    el("table", el("thead", el("tr", columns.map(header))), el("tbody", items.map(row))),
  );
}

/** A drop-down list that sets the URL parameter `key`. It also offers the current value if `values` lacks it. */
export function filterSelect(key, label, values, current) {
  const onchange = ({ target }) => location.assign(hrefWith({ [key]: target.value }));
  return el(
    "select",
    { id: `filter-${key}`, "aria-label": format.words(key), onchange },
    el("option", { value: "" }, label),
    [...new Set([...values, current])]
      .filter(Boolean)
      .sort()
      .map((value) => el("option", { value, selected: value === current }, value)),
  );
}

/** Shows each of the URL parameters `keys` that is set, as a link that removes it. */
export const filterChips = (params, keys) =>
  keys
    .filter((key) => params[key])
    .map((key) =>
      el(
        "a.chip",
        {
          href: hrefWith({ [key]: null }),
          "aria-current": "true",
          "aria-label": `Remove the ${key} filter ${params[key]}`,
        },
        `${format.words(key)}:`,
        name(format.shortTopic(params[key])),
        "×",
      ),
    );

/** Replaces a list whose `offset` is past its last row, as after a cleanup. Returns false for any other API response. */
export const pastLastPage = ({ offset, total }) =>
  total > 0 &&
  offset >= total &&
  empty("This page is past the end of the list", link(hrefWith({}), "Show the first page"));

/** Links to the adjacent pages of an API response. The API returns no rows beyond `maxRows`. */
export function pager({ offset, limit, total }, maxRows = Infinity) {
  const step = (label, to, enabled) =>
    el(
      "a.button",
      {
        id: `page-${label}`,
        href: enabled && hrefWith({ offset: to || null }),
        role: "link",
        "aria-disabled": !enabled && "true",
      },
      label,
    );
  const end = Math.min(offset + limit, total);
  return el(
    "footer.pager",
    muted(
      `Rows ${format.number(offset + 1)}–${format.number(end)} of ${format.number(total)}`,
      end < total && end >= maxRows && ". Add a filter to see the rest.",
    ),
    total > limit && [
      step("Previous", Math.max(offset - limit, 0), offset > 0),
      step("Next", end, end < Math.min(total, maxRows)),
    ],
  );
}
