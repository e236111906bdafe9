// Restores the scroll position and the focus after Back, Forward and Reload. The browser would do so before the rows arrive.

/** @import { Route } from "./route.js" */
/** @typedef {{top: number, link?: string | null}} Place */

const STORAGE_KEY = "tidemark-places";
const MAX_STORED_PLACES = 100;

/** @returns {Map<number, Place>} */
function storedPlaces() {
  try {
    return new Map(JSON.parse(sessionStorage.getItem(STORAGE_KEY) ?? "[]"));
  } catch {
    return new Map(); // The browser blocks storage.
  }
}

/** The places by the ID of their history entry. */
const places = storedPlaces();

/** @type {{id: number, subject: string, route: Route} | undefined} The history entry whose rows are on screen. */
let shown;

function remember() {
  if (!shown || history.state?.id !== shown.id) return;
  places.set(shown.id, { top: scrollY, link: document.activeElement?.closest("#page a")?.getAttribute("href") });
}

function store() {
  remember();
  try {
    sessionStorage.setItem(STORAGE_KEY, JSON.stringify([...places].slice(-MAX_STORED_PLACES)));
  } catch {
    // The browser blocks storage, so a reload starts at the top.
  }
}

history.scrollRestoration = "manual";
addEventListener("scroll", remember);
addEventListener("click", remember, { capture: true });
addEventListener("pagehide", store);

/** @type {(selector: string) => HTMLElement | null} */
const find = (selector) => document.querySelector(selector);

/** @param {Place} place */
function restore({ top, link }) {
  scrollTo(0, top);
  if (link) find(`#page a[href="${CSS.escape(link)}"]`)?.focus({ preventScroll: true });
}

/** Moves to the pager above the rows, so that the next press of Enter turns another page. */
function showFirstRow() {
  const step = document.activeElement?.closest(".pager a")?.getAttribute("rel");
  find(".pager")?.scrollIntoView({ block: "nearest" });
  if (step) find(`.pager a[rel=${step}]`)?.focus({ preventScroll: true });
}

/**
 * @param {string} subject Identifies the page and its object.
 * @param {Route} route
 */
function arrive(subject, route) {
  if (shown?.subject !== subject) {
    scrollTo(0, 0);
    if (shown && document.activeElement?.id !== "cluster") find("#page")?.focus({ preventScroll: true });
    find("#page [aria-expanded=true], #page details[open]")?.scrollIntoView({ block: "center" });
  } else if (shown.route.params.bookie !== route.params.bookie) {
    scrollTo(0, 0);
  } else if (shown.route.params.offset !== route.params.offset) {
    showFirstRow();
  }
}

/**
 * Moves to the reader's place when the page of a history entry is ready.
 * @param {string} subject Identifies the page and its object.
 * @param {Route} route
 * @param {boolean} isReady
 */
export function usePlace(subject, route, isReady) {
  React.useLayoutEffect(() => {
    if (!isReady) {
      if (shown && shown.subject !== subject) shown = { ...shown, id: NaN, subject: "" };
      return;
    }
    if (!history.state?.id) history.replaceState({ id: Math.random() }, "");
    const { id } = history.state;
    if (id !== shown?.id) {
      const place = places.get(id);
      if (place) restore(place);
      else arrive(subject, route);
    }
    shown = { id, subject, route };
  });
}
