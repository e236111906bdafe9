import { el } from "./element.js";
import { replaceParams, useRoute } from "../state/route.js";

/**
 * The text box of the parameter `search`. The key "/" moves the focus to it.
 * @param {{label: string}} props
 */
export function SearchBox({ label }) {
  const { params } = useRoute();
  const input = React.useRef(/** @type {HTMLInputElement | null} */ (null));
  React.useEffect(() => {
    /** @param {KeyboardEvent} event */
    function focusOnSlash(event) {
      if (event.key !== "/" || document.activeElement?.matches("input[type=search], select")) return;
      event.preventDefault();
      input.current?.focus();
    }
    addEventListener("keydown", focusOnSlash);
    return () => removeEventListener("keydown", focusOnSlash);
  }, []);
  return el("input", {
    ref: input,
    id: "search",
    type: "search",
    value: params.search ?? "",
    onChange: ({ currentTarget }) => replaceParams({ search: currentTarget.value, offset: null, open: null }),
    autoComplete: "off",
    spellCheck: false,
    placeholder: `${label} (press /)`,
    "aria-label": label,
  });
}
