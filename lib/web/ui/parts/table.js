import { el, withKeys } from "./element.js";

/**
 * @template T
 * @typedef {object} Column
 * @property {Content} title
 * @property {(item: T) => Content} cell
 * @property {string} [kind] CSS classes, separated by dots.
 * @property {"ascending" | "descending"} [sorted]
 */

/**
 * A table with one row per item. It scrolls sideways if it is too wide.
 * @template T
 * @param {object} table
 * @param {string} table.label
 * @param {T[]} table.items
 * @param {(item: T) => string} table.keyOf Identifies a row across polls.
 * @param {(Column<T> | false)[]} table.columns
 * @param {(item: T) => string} [table.rowKind] Returns the CSS class of a row.
 * @param {(item: T) => Content} [table.noteAfter] Returns the content of a row that follows the item's and spans all columns.
 */
export function table({ label, items, keyOf, columns, rowKind = () => "", noteAfter = () => null }) {
  const headers = columns.map(
    (column) => column && el(`th.${column.kind ?? ""}`, { scope: "col", "aria-sort": column.sorted }, column.title),
  );
  const rows = withKeys(items, keyOf).flatMap(([key, item]) => {
    const cells = columns.map((column) => column && el(`td.${column.kind ?? ""}`, column.cell(item)));
    const row = el(`tr.${rowKind(item)}`, { key }, ...cells);
    const note = noteAfter(item);
    return note ? [row, el("tr.note", { key: `${key} note` }, el("td", { colSpan: columns.length }, note))] : [row];
  });
  return el(
    "div.table",
    { role: "group", "aria-label": label, tabIndex: 0 },
    el("table", el("thead", el("tr", ...headers)), el("tbody", rows)),
  );
}
