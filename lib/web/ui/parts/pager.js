// Splits a list into pages, by the parameter `offset`.
import { el } from "./element.js";
import * as format from "./format.js";
import { empty } from "./layout.js";
import { hrefWith } from "../state/route.js";
import { link, muted } from "./text.js";

export const PAGE_SIZE = 50;

/** @typedef {{offset: number, limit: number, total: number}} Range */

/** @type {(range: Range) => Content} Replaces a list whose `offset` is past its last row, as after a cleanup. */
export const pastLastPage = ({ offset, total }) =>
  total > 0 &&
  offset >= total &&
  empty("This page is past the end of the list", link(hrefWith({}), "Show the first page"));

/**
 * @param {Range} range
 * @param {number} maxRows
 */
function pager({ offset, limit, total }, maxRows) {
  /** @type {(label: string, rel: string, to: number, enabled: boolean) => Content} */
  const step = (label, rel, to, enabled) =>
    el(
      "a.button",
      // A disabled step keeps the focus, so that the last page does not send the keyboard back to the header.
      {
        rel,
        href: enabled ? hrefWith({ offset: to || null }) : undefined,
        role: "link",
        tabIndex: 0,
        "aria-disabled": !enabled,
      },
      label,
    );
  const end = Math.min(offset + limit, total);
  return el(
    "div.pager",
    muted(
      `Rows ${format.number(offset + 1)}–${format.number(end)} of ${format.number(total)}`,
      end < total && end >= maxRows && ". Add a filter to see the rest.",
    ),
    total > limit && [
      step("Previous", "prev", Math.max(offset - limit, 0), offset > 0),
      step("Next", "next", end, end < Math.min(total, maxRows)),
    ],
  );
}

/**
 * Puts the links to the adjacent pages below the rows, and also above them if there are several pages.
 * @param {Range} range
 * @param {Content} rows
 * @param {number} maxRows The API returns no later rows.
 */
export const paged = (range, rows, maxRows = Infinity) => [
  range.total > range.limit && pager(range, maxRows),
  rows,
  pager(range, maxRows),
];
