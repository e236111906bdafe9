// The opening lines and the first actions of `tidemark scan`.
import { command, configHint } from "./components.js";
import { el } from "./dom.js";

const ACTIONS_SHOWN = 3;

/** Takes a response of /api/v1/overview. */
export function answerCard({ answer: [first, ...rest], actions }) {
  const shown = actions.filter((action, index) => index < ACTIONS_SHOWN || action.essential);
  return el(
    "section.card.answer",
    el("h2", first),
    rest.map((line) => el("p", line)),
    el(
      "ol",
      shown.map((action) => el("li", el("p", action.summary), action.command ? command(action.command) : [])),
    ),
    configHint(shown.map((action) => action.command)),
  );
}
