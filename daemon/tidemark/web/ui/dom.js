// Builds DOM elements. Strings always become text nodes, so names from the cluster are never parsed as HTML.

/** Flattens nested children and drops the results of conditions that were false, such as `count > 0 && el(...)`. */
const nodesOf = (children) => children.flat(Infinity).filter((child) => child || child === 0);

/**
 * Creates an element from a tag name with optional classes, such as "td.number".
 * An optional plain object after it sets attributes, `on*` listeners and `style` properties. The rest are children.
 */
export function el(selector, ...children) {
  const [tag, ...classes] = selector.split(".");
  const element = document.createElement(tag);
  element.classList.add(...classes.filter(Boolean));
  const attributes = children[0]?.constructor === Object ? children.shift() : {};
  for (const [key, value] of Object.entries(attributes)) {
    if (value == null || value === false) continue;
    if (key.startsWith("on")) element.addEventListener(key.slice(2), value);
    else if (key === "style")
      Object.assign(element.style, value); // The Content-Security-Policy forbids the attribute.
    else element.setAttribute(key, value === true ? "" : value);
  }
  element.append(...nodesOf(children));
  return element;
}

/** Replaces the children of `parent`. The keyboard focus moves to the control with the same `id`, or else the same index. */
export function replace(parent, ...children) {
  const controls = () => [...parent.querySelectorAll("a, button, input, select, summary, [tabindex]")];
  const focused = document.activeElement;
  const index = controls().indexOf(focused);
  parent.replaceChildren(...nodesOf(children));
  if (index < 0) return;
  const successor = document.getElementById(focused.id) ?? controls()[index];
  successor?.focus({ preventScroll: true });
  if (focused.type === "search") successor?.setSelectionRange?.(focused.selectionStart, focused.selectionEnd);
}
