// The opening lines, the other warnings and the next steps of `tidemark scan`.
import { badge, card, command, configHint, link, muted, name } from "./components.js";
import { el } from "./dom.js";
import { href } from "./route.js";

const WARNINGS_SHOWN = 3;

function warningItem({ rule, severity, subject, summary }) {
  const details = link(href("findings", { rule, severity }), "Details");
  return el("li", badge(severity, severity), el("p", name(subject), ": ", summary, muted(" · "), details));
}

/** Shows the `answer` and the first `warnings` of the overview API. */
export function answerCard({ answer: [first, ...rest], warnings }, tone) {
  const items = warnings.slice(0, WARNINGS_SHOWN).map(warningItem);
  const hidden = warnings.length - items.length;
  if (hidden > 0) items.push(el("li", link(href("findings"), `${hidden} more`)));
  return el(
    `section.card.answer.${tone}`,
    el("h2", first),
    el("p", rest.join(" ")),
    items.length > 0 && el("ul", items),
  );
}

/** Lists the essential `actions`. Returns false if there is none. */
export function stepsCard({ actions }) {
  const steps = actions.filter((action) => action.essential);
  if (steps.length === 0) return false;
  const item = (step) => el("li", el("p", step.summary), step.command && command(step.command));
  const hint = configHint(steps.map((step) => step.command));
  return card(steps.length > 1 ? "Next steps" : "Next step", null, el("div.steps", el("ol", steps.map(item)), hint));
}
