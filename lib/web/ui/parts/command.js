// Shell commands that the reader copies.
import { el, h } from "./element.js";

/**
 * Browsers offer the clipboard only over HTTPS and on localhost. Elsewhere the button selects the text.
 * @param {{text: string}} props
 */
function Command({ text }) {
  const code = React.useRef(/** @type {HTMLElement | null} */ (null));
  const [done, setDone] = React.useState({ text: "", label: "" });
  async function copy() {
    try {
      await navigator.clipboard.writeText(text);
      setDone({ text, label: "Copied" });
    } catch {
      if (code.current) getSelection()?.selectAllChildren(code.current);
      setDone({ text, label: "Selected" });
    }
  }
  const words = text.split(/( )/).map((word) => (word === " " ? word : el("span", word)));
  return el(
    "div.command",
    el("code", { ref: code }, words),
    el("button", { type: "button", onClick: copy }, done.text === text ? done.label : "Copy"),
  );
}

/** @param {string} text */
export const command = (text) => h(Command, { text });

/** @type {(commands: string[]) => Content} Explains the placeholder in the commands, if one has it. */
export const configHint = (commands) =>
  commands.some((text) => text.includes("--config CONFIG_FILE")) &&
  el("p.muted", "Replace ", el("code", "CONFIG_FILE"), " with the path of the daemon's configuration file.");
