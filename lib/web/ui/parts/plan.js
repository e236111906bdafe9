// The dialog with the command that writes a cleanup plan.
import { command, configHint } from "./command.js";
import { el, h } from "./element.js";
import { shortTopic } from "./format.js";
import { name } from "./text.js";
import { notice } from "./layout.js";
import { queryString } from "../state/route.js";
import { useScreen } from "../state/screen.js";
import { useLoad } from "../state/use_load.js";

/** @import { Params } from "../state/route.js" */

/** @param {NonNullable<ResponseOf<"plan-command">["plan"]>} plan */
const skips = ({ skipped, total_skipped: total }) =>
  total > 0 &&
  el(
    "details",
    el("summary", total > skipped.length ? `The first ${skipped.length} skipped subscriptions` : "Skipped subscriptions"),
    el(
      "ul",
      skipped.map(({ topic, subscription, reason }) =>
        el("li", { key: `${topic} ${subscription}` }, name(subscription), " on ", name(shortTopic(topic)), ": ", name(reason)),
      ),
    ),
  );

/** @param {ResponseOf<"plan-command">} plan */
function instructions(plan) {
  if (!plan.command || !plan.plan) return el("p", plan.description);
  return [
    el("p", plan.description, " It changes nothing in Pulsar."),
    el("p", el("strong", plan.plan.summary), " The command reads the cluster again, so its plan can differ."),
    skips(plan.plan),
    command(plan.command),
    configHint([plan.command]),
    el(
      "p",
      "The plan then prints the cleanup command, which asks about each group before it removes any. ",
      el("strong", "A removal cannot be undone."),
    ),
  ];
}

/** @param {{selection: Params, onClose: () => void}} props */
function PlanDialog({ selection, onClose }) {
  const { api, isCurrent } = useScreen();
  const dialog = React.useRef(/** @type {HTMLDialogElement | null} */ (null));
  const inputs = { subject: queryString(selection), key: "", version: api, attempt: isCurrent };
  const { value: plan, error } = useLoad(inputs, () => api.get("plan-command", selection));
  React.useEffect(() => dialog.current?.showModal(), []);
  return h(
    "dialog",
    { ref: dialog, "aria-labelledby": "plan-title", onClose },
    el(
      "header",
      el("h2", { id: "plan-title" }, "Cleanup plan"),
      el("button", { type: "button", onClick: () => dialog.current?.close() }, "Close"),
    ),
    el(
      "div.dialog-body",
      { "aria-live": "polite" },
      error && notice("critical", error.message),
      !error && !isCurrent && notice("critical", "This selection comes from data that is out of date."),
      plan ? instructions(plan) : !error && el("p.muted", "Loading…"),
    ),
  );
}

/** @param {{selection: Params}} props */
function PlanButton({ selection }) {
  const { route } = useScreen();
  // The dialog belongs to the URL at which it was opened, so Back closes it.
  const [openedAt, setOpenedAt] = React.useState(/** @type {object | null} */ (null));
  return [
    el("button.primary", { id: "plan", type: "button", onClick: () => setOpenedAt(route) }, "Cleanup plan…"),
    openedAt === route && h(PlanDialog, { selection, onClose: () => setOpenedAt(null) }),
  ];
}

/** @type {(selection?: Params) => Content} `selection` has the parameters of /api/v1/plan-command. */
export const planButton = (selection = {}) => h(PlanButton, { selection });
