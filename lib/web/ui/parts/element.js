// Creates React elements without JSX, so that the UI needs no compiler. Strings are never parsed as HTML.

/** @typedef {React.AllHTMLAttributes<any> & React.ClassAttributes<any>} Attributes */

/** Creates the element of a component. */
export const h = React.createElement;

// Control characters other than line feeds and tabs, and characters that are invisible or reorder a line.
const UNPRINTABLE = /(?![\n\t])[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\u115f\u1160\u3164]/gu;

/** @type {(text: string) => string} Escapes as the command line does, so that no name can look like another. */
export const printable = (text) =>
  text.replace(UNPRINTABLE, (character) => {
    const code = character.codePointAt(0) ?? 0;
    const hex = code.toString(16);
    if (code < 0x80) return `\\x${hex.padStart(2, "0")}`;
    return code <= 0xffff ? `\\u${hex.padStart(4, "0")}` : `\\U${hex.padStart(8, "0")}`;
  });

/** @type {(child: Content) => Content} */
function printableChild(child) {
  if (typeof child === "string") return printable(child);
  return Array.isArray(child) ? child.map(printableChild) : child;
}

/**
 * Creates an HTML element. Its texts are made printable().
 * @param {string} selector A tag name with optional classes, such as "td.number".
 * @param {...(Attributes | Content)} children The first may be an object with attributes.
 * @returns {React.ReactElement}
 */
export function el(selector, ...children) {
  const [tag, ...classes] = selector.split(".");
  const hasAttributes = children[0]?.constructor === Object && !React.isValidElement(children[0]);
  const attributes = /** @type {Attributes} */ (hasAttributes ? children.shift() : {});
  const className = classes.filter(Boolean).join(" ") || undefined;
  return h(tag, { className, ...attributes }, .../** @type {Content[]} */ (children).map(printableChild));
}

/**
 * Pairs each item with a key that is unique in the list. React keeps an item's elements as long as its key stays.
 * @template T
 * @param {T[]} items
 * @param {(item: T) => string} keyOf
 * @returns {[string, T][]}
 */
export function withKeys(items, keyOf) {
  /** @type {Map<string, number>} */
  const counts = new Map();
  return items.map((item) => {
    const key = keyOf(item);
    const count = (counts.get(key) ?? 0) + 1;
    counts.set(key, count);
    return [count > 1 ? `${key} #${count}` : key, item];
  });
}
