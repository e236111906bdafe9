// The opening lines, the other warnings and the next steps of `tidemark scan`.
import { badge } from "./badges.js";
import { command, configHint } from "./command.js";
import { el, withKeys } from "./element.js";
import * as format from "./format.js";
import { card } from "./layout.js";
import { href } from "../state/route.js";
import { link, muted, name, prose } from "./text.js";

const WARNINGS_SHOWN = 3;

/** @param {Overview["warnings"]} warnings */
function warningList(warnings) {
  const items = withKeys(warnings.slice(0, WARNINGS_SHOWN), ({ rule }) => rule).map(([key, warning]) => {
    const { rule, severity, subject, summary } = warning;
    const details = link(href("findings", { rule, severity }), "Details");
    return el(
      "li",
      { key },
      badge(severity, severity),
      el("p", name(subject), ": ", prose(summary), muted(" · "), details),
    );
  });
  const hidden = warnings.length - items.length;
  return el("ul", items, hidden > 0 && el("li", link(href("findings"), `${hidden} more`)));
}

/**
 * @param {Overview} overview
 * @param {boolean} isCurrent
 */
export function answerCard(
  { answer: [first, ...rest], warnings, findings_by_severity: counts, at_ms: atMs },
  isCurrent,
) {
  const tone = (counts.critical > 0 && "critical") || (counts.warning > 0 && "warning") || "";
  return el(
    `section.card.answer.${tone}`,
    !isCurrent && el("p.muted", `The poll at ${format.time(atMs)} reported:`),
    el("h2", first),
    el("p", prose(rest.join(" "))),
    warnings.length > 0 && warningList(warnings),
  );
}

/** @param {Overview} overview */
export function stepsCard({ actions }) {
  const steps = actions.filter((action) => action.essential);
  if (steps.length === 0) return false;
  const items = withKeys(steps, ({ cause, object }) => `${cause} ${object}`).map(([key, step]) =>
    el("li", { key }, el("p", prose(step.summary)), step.command && command(step.command)),
  );
  const hint = configHint(steps.map((step) => step.command));
  return card(steps.length > 1 ? "Next steps" : "Next step", null, el("div.steps", el("ol", items), hint));
}
