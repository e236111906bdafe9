// The opening lines and the next steps of `tidemark scan`, and the findings that they do not mention.
import { badge, card, command, configHint, link, muted } from "./components.js";
import { el } from "./dom.js";
import { isAboutFillingDisks, subjectOf } from "./findings.js";
import * as format from "./format.js";
import { href } from "./route.js";

const STEPS_SHOWN = 3;

/**
 * Returns the largest `critical` finding of each rule, and the rules that have `warnings`. Leaves out those about
 * filling disks, which the opening lines describe.
 */
export async function loadOtherFindings(api, { findings_by_rule: counts }) {
  const search = (filter) => api.get("findings/search", filter);
  const rulesOf = (severity) =>
    counts
      .filter((count) => count.severity === severity && count.rule !== "disk_full_forecast")
      .map(({ rule }) => rule);
  const [cluster, ...pages] = await Promise.all([
    search({ severity: "warning", level: "cluster" }),
    ...rulesOf("critical").map((rule) => search({ severity: "critical", rule, limit: 1 })),
  ]);
  const hasDiskWarning = counts.some(({ rule, severity }) => rule === "disk_full_forecast" && severity !== "info");
  const repeated = hasDiskWarning ? cluster.findings.filter(isAboutFillingDisks).map(({ rule }) => rule) : [];
  return {
    critical: pages.flatMap(({ findings, total }) => findings.map((finding) => ({ ...finding, others: total - 1 }))),
    warnings: rulesOf("warning")
      .filter((rule) => !repeated.includes(rule))
      .sort(),
  };
}

/** Numbers the steps. `first` are step 1 and the step that the chart shows, and `later` are the next most important. */
export function splitSteps({ actions, disk_after_step: after }) {
  const steps = actions.map((action, index) => ({ ...action, number: index + 1 }));
  const first = steps.filter(({ number }) => number === 1 || number === after?.step);
  const later = steps.filter((step) => !first.includes(step) && (step.number <= STEPS_SHOWN || step.essential));
  return { first, later };
}

const quotes = (step, finding) => finding.others === 0 && step.summary.includes(finding.summary);

function criticalItem(finding) {
  const { rule, severity, summary, others } = finding;
  const label = others > 0 ? `${format.number(others)} more` : "Details";
  return el(
    "li",
    badge("critical", "critical"),
    el("p", summary, " ", subjectOf(finding), muted(" · "), link(href("findings", { rule, severity }), label)),
  );
}

const warningsItem = (rules) =>
  el(
    "li",
    badge("warning", "warning"),
    el(
      "p",
      rules.map((rule, i) => [i > 0 && ", ", link(href("findings", { rule }), rule)]),
    ),
  );

/** Shows the opening lines and a result of loadOtherFindings(), without the findings that one of `steps` quotes. */
export function answerCard([first, ...rest], tone, { critical, warnings }, steps) {
  const items = critical.filter((finding) => !steps.some((step) => quotes(step, finding))).map(criticalItem);
  if (warnings.length) items.push(warningsItem(warnings));
  return el(
    `section.card.answer.${tone}`,
    el("h2", first),
    el("p", rest.join(" ")),
    items.length > 0 && el("ul", items),
  );
}

/** Lists steps of splitSteps(), and marks those that quote a `critical` finding. Returns false if there is no step. */
export function stepsCard(title, steps, critical = []) {
  const item = (step) =>
    el(
      "li",
      { value: step.number },
      el("p", critical.some((finding) => quotes(step, finding)) && [badge("critical", "critical"), " "], step.summary),
      step.command && command(step.command),
    );
  return (
    steps.length > 0 &&
    card(title, null, el("div.steps", el("ol", steps.map(item)), configHint(steps.map((step) => step.command))))
  );
}
