// The controls that filter a list. They show and change the URL, so they never wait for a response.
import { el } from "./element.js";
import * as format from "./format.js";
import { currentRoute, hrefWith, navigate } from "../state/route.js";
import { name } from "./text.js";

/** @import { Params } from "../state/route.js" */

/** @type {(values: string[], current: string) => string[]} */
const offered = (values, current) => [...new Set([...values, current])].filter(Boolean).sort();

/**
 * A drop-down list that sets the parameter `key`. It also offers the current value if `values` lacks it.
 * @param {string} key
 * @param {string} label
 * @param {string[]} values
 */
export function filterSelect(key, label, values) {
  const current = currentRoute().params[key] ?? "";
  return el(
    "select",
    {
      id: `filter-${key}`,
      "aria-label": format.words(key),
      value: current,
      onChange: ({ currentTarget }) => navigate(hrefWith({ [key]: currentTarget.value })),
    },
    el("option", { value: "" }, label),
    offered(values, current).map((value) => el("option", { key: value, value }, value)),
  );
}

/**
 * Like filterSelect() for the parameter `owner`, with an entry that sets `unknown_owner` instead.
 * @param {string[]} owners
 */
export function ownerSelect(owners) {
  const { owner = "", unknown_owner: unknownOwner } = currentRoute().params;
  const unknown = "\0"; // An owner may be named "Unknown".
  /** @param {string} value */
  const changes = (value) =>
    value === unknown ? { owner: null, unknown_owner: true } : { owner: value, unknown_owner: null };
  return el(
    "select",
    {
      id: "filter-owner",
      "aria-label": "Owner",
      value: unknownOwner === "true" ? unknown : owner,
      onChange: ({ currentTarget }) => navigate(hrefWith(changes(currentTarget.value))),
    },
    el("option", { value: "" }, "All owners"),
    el("option", { value: unknown }, "Unknown"),
    offered(owners, owner).map((value) => el("option", { key: value, value }, value)),
  );
}

/** @type {(id: string, changes: Params, isActive: boolean, ...content: Content[]) => Content} */
export const chip = (id, changes, isActive, ...content) =>
  el("a.chip", { id, key: id, href: hrefWith(changes), "aria-current": isActive || undefined }, ...content);

/** @type {(keys: string[]) => Content} Shows each of these parameters that is set, as a link that removes it. */
export const filterChips = (keys) =>
  keys.map((key) => {
    const value = currentRoute().params[key];
    const label = `Remove the ${key} filter ${value}`;
    return (
      value &&
      el(
        "a.chip",
        { key, href: hrefWith({ [key]: null }), "aria-current": true, "aria-label": label },
        el("span.nowrap", `${format.words(key)}:`),
        name(format.shortTopic(value)),
        "×",
      )
    );
  });
