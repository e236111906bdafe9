"""The sizes and commands on the screen are those of what the reader has selected."""

import json
import shlex

import pytest

from support.fake_broker import Broker, Subscription, Topic, topic_name
from support.program import run
from ui.browser import api, column, fragment, plan_arguments, size_in
from ui.clusters import abandoned, generated_names, live, settings_with
from ui.proxy import Proxy

OWNERS = "owners: [{topic: 'acme/shop/a.*', owner: team-a}, {topic: 'acme/shop/b.*', owner: team-b}]\n"


def planned(browser, daemon):
    """Runs the command of the plan dialog with the path of the configuration file, as the dialog says. Returns the plan."""
    arguments = [str(daemon.config) if word == "CONFIG_FILE" else word for word in plan_arguments(browser)]
    browser.click("dialog button", "Close")
    assert arguments[-2] == "--out"
    result = run("plan", *arguments[:-2], "--format", "json")
    assert result.code != 2, (shlex.join(arguments), result)
    return result.json()


def names_in(plan, names):
    return [name for name in names if f'"{name}"' in json.dumps(plan)]


def test_command_plans_only_the_ticked_subscriptions(browser, broker, show):
    names = generated_names(6)
    broker.topics = [Topic("prices", *(abandoned(name, 190 if i < 3 else 50) for i, name in enumerate(names)))]
    daemon = show(broker.url, fragment("topic", topic=broker.topics[0].name))
    for name in names[:3]:
        browser.click(f"input[value='{name}']")
    browser.wait_text(".selection", "Removing 3 subscriptions frees 20.0 kB")
    plan = planned(browser, daemon)
    assert names_in(plan, names) == names[:3] and plan["frees_bytes"] == 20000


def test_command_plans_only_the_filtered_owner_or_the_open_subscription(browser, broker, show):
    names = ["first", "second", "third"]
    broker.topics = [Topic("a", abandoned("first"), abandoned("second")), Topic("b", abandoned("third"))]
    daemon = show(broker.url, fragment("subscriptions", owner="team-a"), **settings_with(broker, OWNERS))
    assert names_in(planned(browser, daemon), names) == ["first", "second"]
    browser.click("td a", "second")
    browser.wait_text("h1", "second")
    assert names_in(planned(browser, daemon), names) == ["second"]


def test_command_runs_with_two_clusters(browser, broker, show):
    with Broker([Topic("parcels", abandoned("east-only"))], cluster="east") as east:
        page = fragment("subscriptions", cluster="east")
        daemon = show(broker.url, page, url_settings=f"    name: west\n  - url: {east.url}\n    name: east")
        browser.wait_text("tbody", "east-only")
        assert names_in(planned(browser, daemon), ["gone", "east-only"]) == ["east-only"]


def test_any_of_5000_leftovers_can_be_kept(browser, broker, show):
    names = generated_names(5000)
    broker.topics = [Topic("orders", *map(abandoned, names), live())]
    show(broker.url, fragment("topic", topic=broker.topics[0].name))
    browser.click("button", "Select cleanup candidates")
    browser.wait_text(".selection", "Removing 5000 subscriptions frees 20.0 kB")
    browser.click(".pager a", "Next")
    browser.wait_text(".pager", "Rows 51–100 of 5,001")
    browser.click(f"input[value='{names[60]}']")
    browser.press("/", names[-1])
    browser.wait_rendered()
    browser.click(f"td input[value='{names[-1]}']")
    browser.wait_text(".selection", "Removing 4998 subscriptions frees 0 B")
    browser.driver.refresh()
    browser.wait_text(".selection", "Removing 4998 subscriptions")
    arguments = plan_arguments(browser)
    named = [value for option, value in zip(arguments, arguments[1:]) if option == "--subscription"]
    assert named == names[:60] + names[61:-1]


def test_ticks_stop_before_the_link_gets_too_long_for_a_request(browser, broker, show):
    names = generated_names(40, prefix="x" * 200)
    broker.topics = [Topic("orders", *map(abandoned, names), live())]
    show(broker.url, fragment("topic", topic=broker.topics[0].name))
    for name in names:
        browser.run("document.querySelector(arguments[0]).click()", f"input[value='{name}']")
    ticked = len(browser.all("input:checked"))
    assert 20 < ticked < 40
    assert "no room for more names" in browser.wait_text(".selection", f"Removing {ticked} subscriptions")
    assert plan_arguments(browser).count("--subscription") == ticked


@pytest.mark.parametrize("by_name", [False, True], ids=["candidates", "names"])
def test_selection_empties_when_its_subscriptions_are_gone(browser, broker, serve, by_name):
    names = generated_names(130)
    broker.topics = [Topic("orders", *map(abandoned, names), live())]
    daemon = serve(broker.url, poll__interval="2s")
    daemon.wait_ready()
    ticks = {"remove": names} if by_name else {"candidates": "true"}
    with Proxy(f"http://{daemon.address}/") as proxy:
        browser.open(proxy.url + fragment("topic", topic=broker.topics[0].name, **ticks))
        browser.wait_text(".selection", "Removing 130 subscriptions")
        broker.topics = [Topic("orders", live())]
        browser.wait(lambda: column(browser, "Cursor") == ["live"], "only one cursor is left")
        assert browser.texts(".notice") == (["130 selected subscriptions no longer exist."] if by_name else [])
        assert not browser.all("input:checked, #plan")
        browser.driver.get("about:blank")
    assert proxy.requests.count("api/v1/topic") <= proxy.requests.count("api/v1/status")


def test_subscription_on_only_one_partition_can_be_selected_from_any(browser, broker, show):
    broker.topics = [
        Topic("orders-partition-0", abandoned("everywhere"), live()),
        Topic("orders-partition-1", abandoned("everywhere"), live(), first_ledger=20),
        Topic("orders-partition-2", abandoned("everywhere"), abandoned("partial"), live(), first_ledger=30),
    ]
    daemon = show(broker.url, fragment("topic", topic=topic_name("orders-partition-0")))
    browser.click("input[value=everywhere]")
    browser.wait_text(".selection", "20.0 kB on this partition and 40.0 kB on all partitions")
    browser.click("input[value=partial]")
    text = browser.wait_text(".selection", "20.0 kB on this partition and 60.0 kB on all partitions")
    assert "in use" not in text and planned(browser, daemon)["frees_bytes"] == 60000
    browser.click("button", "Clear selection")
    browser.click("button", "Select cleanup candidates")
    browser.wait_text(".selection", "Removing 2 subscriptions frees 20.0 kB on this partition and 60.0 kB on all")


def test_member_of_a_group_shows_what_removing_only_it_frees(browser, broker, show):
    broker.topics = [Topic("carts", *map(abandoned, generated_names(3, prefix="cart")), live())]
    show(broker.url, fragment("subscriptions", state="abandoned"))
    browser.click(".expander", "cart-")
    alone = "0 B 20.0 kB together with equally slow cursors"
    browser.wait(lambda: column(browser, "Reclaimable") == ["20.0 kB", alone, alone, alone], "the members free nothing")
    browser.click("tr.member a")
    browser.wait_text(".stat", f"Reclaimable {alone}")


def test_group_names_all_its_owners(browser, broker, show):
    broker.topics = [Topic(name, abandoned("exporter")) for name in ("a1", "a2", "b1", "c1")]
    daemon = show(broker.url, **settings_with(broker, OWNERS))
    for page in "", "subscriptions":
        browser.open(f"http://{daemon.address}/#/{page}")
        browser.wait(lambda: column(browser, "Owner") == ["Unknown, team-a, team-b"], "the row has all owners")


def test_search_trims_spaces_and_finds_owners(browser, broker, show):
    broker.topics = [Topic("a", abandoned("legacy")), Topic("b", abandoned("other"))]
    daemon = show(broker.url, **settings_with(broker, OWNERS))
    for text, names in ("legacy ", ["legacy"]), (" TEAM-B", ["other"]):
        browser.open(f"http://{daemon.address}/#/subscriptions")
        browser.press("/", text)
        browser.wait(lambda names=names: column(browser, "Subscription") == names, f"only {names} is listed")


def test_unknown_owner_selects_and_plans_only_subscriptions_without_one(browser, broker, show):
    broker.topics = [Topic("orders", abandoned("owned"), abandoned("nameless"), live())]
    settings = settings_with(broker, "owners: [{subscription: owned, owner: Unknown}]\n")
    daemon = show(broker.url, fragment("subscriptions"), **settings)
    browser.wait(lambda: browser.texts("#filter-owner option") == ["All owners", "Unknown", "Unknown"], "the owners")
    browser.click("#filter-owner option:nth-child(2)")
    browser.wait(lambda: sorted(column(browser, "Subscription")) == ["live", "nameless"], "only those without an owner")
    assert names_in(planned(browser, daemon), ["owned", "nameless"]) == ["nameless"]


def test_opened_group_says_where_its_list_stops(browser, broker, show):
    names = [f"web-6tqg7r5tvm-b{number:04}" for number in range(60)]
    broker.topics = [Topic("orders", *map(abandoned, names), live())]
    show(broker.url, fragment("subscriptions"))
    browser.click(".expander")
    browser.wait_text("tr.member + tr.note", "These are the first 50 of the group. Show all 60")
    browser.click("tr.note a")
    browser.wait_text(".pager", "of 60")


def test_columns_sort_by_the_values_that_they_show(browser, broker, show):
    broker.topics = [
        *(Topic(f"shared-{i}", abandoned("left"), abandoned("right"), live()) for i in range(3)),
        Topic("large", abandoned("most", 190)),
        Topic("small", abandoned("some"), live()),
        Topic("a", *(abandoned(name, 50) for name in generated_names(2, prefix="some")), live()),
    ]
    daemon = show(broker.url, fragment("subscriptions", state="abandoned"))
    browser.wait(lambda: len(browser.all("tbody tr")) == 5, "five rows")
    ranked = [size_in(text) for text in column(browser, "Reclaimable")]
    assert ranked != sorted(ranked, reverse=True) and not browser.all("th[aria-sort]")
    for key, title, value, descending in [
        ("reclaimable", "Reclaimable", size_in, True),
        ("pinned", "Pinned", size_in, True),
        ("topic", "Topic", str, False),
        ("subscription", "Subscription", str, False),
    ]:
        browser.click(f"#sort-{key}")
        browser.wait_text("th[aria-sort]", title)
        browser.wait_rendered()
        values = list(map(value, column(browser, title)))
        assert values == sorted(values, reverse=descending), title
    rows = api(f"http://{daemon.address}/", "subscriptions", sort="age", order="asc")["subscriptions"]
    assert [row["state"] for row in rows[:5]] == ["ok"] * 5


def test_overview_says_why_a_row_is_not_in_the_total(browser, broker, show):
    broker.topics = [Topic("orders", Subscription("nightly", backlog=120, idle_days=1), live())]
    show(broker.url)
    browser.wait(lambda: column(browser, "Reclaimable") == ["20.0 kB not in the default plan"], "the row is marked")
    assert browser.texts(".totals") == ["Reclaimable with the default plan: 0 B."]
