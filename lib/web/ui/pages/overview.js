// The Overview page: how full the disks are, where the space went, and where to start.
import { answerCard, stepsCard } from "../parts/answer.js";
import { diskCard } from "./disk_card.js";
import { el, h } from "../parts/element.js";
import { largestGroupsCard, loadLargestGroups } from "./largest_groups.js";
import { removalsCard } from "./removals_card.js";
import { useScreen } from "../state/screen.js";
import { shareCards, unknownSizesCard, usageCard } from "../parts/storage.js";

/** @import { Page } from "./pages.js" */

/** @param {{overview: Overview, bookies: Bookie[], groups: ResponseOf<"subscriptions">, poll: Poll}} props */
function OverviewPage({ overview, bookies, groups, poll }) {
  const { isCurrent, isComplete } = useScreen();
  const { storage } = overview;
  return [
    el("h1.visually-hidden", "Overview"),
    answerCard(overview, isCurrent),
    el(
      "div.outlook",
      diskCard(overview, bookies, poll.shard),
      el("div.stack", stepsCard(overview), usageCard(overview.usage)),
    ),
    largestGroupsCard(groups, overview, isComplete),
    removalsCard(overview.removals),
    unknownSizesCard(storage),
    shareCards(storage),
  ];
}

/** @type {Page} */
export async function loadOverview(api, _route, poll) {
  const [overview, { bookies }, groups] = await Promise.all([
    api.get("overview"),
    api.get("bookies"),
    loadLargestGroups(api),
  ]);
  return h(OverviewPage, { overview, bookies, groups, poll });
}
