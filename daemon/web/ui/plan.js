// The dialog that previews a cleanup plan and offers it for download. The server writes the plan and applies its protections.
import { command, empty, muted, name, notice, prose, sum, table } from "./components.js";
import { el, replace } from "./dom.js";
import * as format from "./format.js";

const LISTED_ENTRIES = 100;
const NAMED_PER_WARNING = 3;
const MAX_URL_LENGTH = 8000; // the default limit of common reverse proxies

/** Merges the entries for the partitions of a topic. */
function bySubscription(entries) {
  const merged = new Map();
  for (const entry of entries) {
    const topic = entry.topic.replace(/-partition-\d+$/, "");
    const key = `${topic}\n${entry.subscription}`;
    const earlier = merged.get(key)?.frees_bytes;
    merged.set(key, {
      ...entry,
      topic,
      frees_bytes: earlier == null ? entry.frees_bytes : earlier + entry.frees_bytes,
    });
  }
  return [...merged.values()];
}

const entryTable = (title, entries, ...columns) =>
  entries.length > 0 && [
    el(
      "h3",
      title,
      entries.length > LISTED_ENTRIES && muted(` (the first ${LISTED_ENTRIES} of ${format.number(entries.length)})`),
    ),
    table(
      title,
      [
        { title: "Subscription", cell: (entry) => name(entry.subscription) },
        { title: "Topic", cell: (entry) => name(format.shortTopic(entry.topic)) },
        ...columns,
      ],
      entries.slice(0, LISTED_ENTRIES),
    ),
  ];

/** Lists each distinct risk and warning once, with the subscriptions that it applies to. */
function warningList(entries) {
  const affected = new Map();
  for (const entry of entries) {
    for (const warning of [...entry.risks, ...entry.warnings]) {
      if (!affected.has(warning)) affected.set(warning, []);
      affected.get(warning).push(entry);
    }
  }
  const item = ([warning, matching]) =>
    el(
      "li",
      el("strong", warning),
      matching
        .slice(0, NAMED_PER_WARNING)
        .map((entry) => el("div", name(entry.subscription), " on ", name(format.shortTopic(entry.topic)))),
      matching.length > NAMED_PER_WARNING &&
        el("div", `and ${format.number(matching.length - NAMED_PER_WARNING)} more, which the plan file lists`),
    );
  // The most widespread come first, because a warning that contains a size applies to few subscriptions.
  const items = [...affected].sort((a, b) => b[1].length - a[1].length).map(item);
  return items.length > 0 && notice("warning", el("ul.warnings", { "aria-label": "Warnings", tabindex: 0 }, items));
}

async function preview(api, filter) {
  if (api.url("plan", filter).href.length > MAX_URL_LENGTH)
    throw new Error("Too many rows are selected. Select fewer, or use a filter instead.");
  // The files come with the preview. A second request could see a later poll, and remove more than the preview shows.
  const { json: plan, ...files } = await api.get("plan", { ...filter, format: "bundle" });
  const [removed, skipped] = [bySubscription(plan.remove), bySubscription(plan.skipped)];
  const skippedTable = entryTable("Skipped", skipped, { title: "Reason", cell: (entry) => prose(entry.reason) });
  if (!removed.length) {
    return [
      empty("Nothing to remove", "A plan removes only abandoned and unused subscriptions that are not protected."),
      skippedTable,
    ];
  }
  const tally = (approved) => {
    const freed = removed.filter((entry) => entry.approved === approved).map((entry) => entry.frees_bytes);
    return [
      el("strong", format.count(freed.length, "subscription")),
      `, freeing ${freed.includes(null) ? "at least " : ""}`,
      el("strong", format.bytes(sum(freed))),
    ];
  };
  const download = (kind, text, file, label) =>
    el(`a.button.${kind}`, { href: URL.createObjectURL(new Blob([text])), download: file }, label);
  return [
    el(
      "p.lead",
      "Approved: ",
      tally(true),
      ". Waiting for approval: ",
      tally(false),
      " more.",
      skipped.length > 0 && ` Skipped: ${format.number(skipped.length)}.`,
    ),
    warningList(removed),
    el(
      "div.actions",
      download("primary", files.yaml, "plan.yaml", "Download plan"),
      download("", files.markdown, "plan.md", "Download checklist for owners"),
    ),
    el("p", "Downloading changes nothing in Pulsar. Review the file, and check it with a dry run:"),
    command("tidemark-cleanup plan.yaml"),
    el(
      "p",
      "Then add --apply. It asks about each subscription that waits for approval. ",
      el("strong", "An unsubscribe cannot be undone."),
    ),
    skippedTable,
    entryTable(
      "To remove",
      removed.sort((a, b) => b.frees_bytes - a.frees_bytes),
      { title: "Owner", cell: (entry) => (entry.owner ? name(entry.owner) : muted("Unknown")) },
      { title: "Last consumer", cell: ({ last_consumer: last }) => (last?.name ? name(last.name) : muted("Unknown")) },
      { title: "Approved", cell: (entry) => (entry.approved ? "Yes" : "No") },
      { title: "Frees", kind: "number", cell: (entry) => format.bytes(entry.frees_bytes) },
    ),
  ];
}

async function openPlan(api, filter) {
  const body = el("div.dialog-body", { "aria-live": "polite" }, empty("Writing the plan…"));
  function onclose() {
    for (const link of dialog.querySelectorAll("a[download]")) URL.revokeObjectURL(link.href);
    dialog.remove();
  }
  const dialog = el(
    "dialog",
    { "aria-labelledby": "plan-title", onclose },
    el(
      "header",
      el("h2", { id: "plan-title" }, "Cleanup plan"),
      el("button", { type: "button", onclick: () => dialog.close() }, "Close"),
    ),
    body,
  );
  document.body.appendChild(dialog).showModal();
  replace(
    body,
    await preview(api, filter).catch((error) => notice("critical", `Cannot write the plan. ${error.message}`)),
  );
}

/** A button that opens the plan for `filter`, which holds parameters of /api/v1/plan. */
export const planButton = (api, label, filter) =>
  el("button.primary", { id: "plan", type: "button", onclick: () => openPlan(api, filter) }, label);

/** Returns the value of the `select` parameter for a subscription. */
export const selectorOf = (topic, subscription) => `${topic}\n${subscription}`;
