"""Orders the integration tests so that all workers finish at about the same time."""


def start_rank(item):
    """The tests of a group run one after another, so they start first. The recorded cases are short, and fill the gaps at the end."""
    if item.get_closest_marker("xdist_group"):
        return 0
    return 2 if item.path.parent.name == "cases" else 1


def pytest_collection_modifyitems(items):
    items.sort(key=start_rank)
