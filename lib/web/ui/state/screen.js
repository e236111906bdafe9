// What every page may know of the screen around it.

/** @import { Api } from "./api.js" */
/** @import { Route } from "./route.js" */

/**
 * @typedef {object} Screen
 * @property {Route} route The current URL. The page's data can still be that of the previous one.
 * @property {Api} api Reads the latest poll of the cluster in the header.
 * @property {boolean} isCurrent See Freshness.
 * @property {boolean} isComplete See Freshness.
 * @property {string} theme Changes when the colors do.
 */

export const ScreenContext = React.createContext(/** @type {Screen | null} */ (null));

/** Returns the screen, and renders the component again when it changes. */
export const useScreen = () => /** @type {Screen} */ (React.useContext(ScreenContext));
