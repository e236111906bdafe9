// The light or dark theme. The choice is kept in the browser.

const STORAGE_KEY = "tidemark-theme";
const systemIsDark = matchMedia("(prefers-color-scheme: dark)");

function storedChoice() {
  try {
    return localStorage.getItem(STORAGE_KEY) ?? "";
  } catch {
    return ""; // The browser blocks storage.
  }
}

/** @param {() => void} listener */
function subscribe(listener) {
  systemIsDark.addEventListener("change", listener);
  return () => systemIsDark.removeEventListener("change", listener);
}

/**
 * @typedef {object} Theme
 * @property {string} choice "light", "dark", or "" for the system's theme.
 * @property {string} shown "light" or "dark".
 * @property {(choice: string) => void} choose
 */

/** @returns {Theme} */
export function useTheme() {
  const [choice, setChoice] = React.useState(storedChoice);
  const system = React.useSyncExternalStore(subscribe, () => (systemIsDark.matches ? "dark" : "light"));
  // This runs before the effects in which charts read the colors.
  React.useInsertionEffect(() => {
    document.documentElement.style.colorScheme = choice;
  }, [choice]);
  /** @param {string} chosen */
  function choose(chosen) {
    setChoice(chosen);
    try {
      localStorage.setItem(STORAGE_KEY, chosen);
    } catch {
      // The browser blocks storage, so the choice lasts until the page is reloaded.
    }
  }
  return { choice, shown: choice || system, choose };
}
