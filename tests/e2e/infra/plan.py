"""Reads and edits cleanup plans, and parses the output of tidemark-cleanup."""

import re

import yaml


def key_of(entry):
    return re.sub(r"-partition-\d+$", "", entry["topic"].split("/", 4)[4]), entry["subscription"]


def predicted_and_freed(output):
    """Returns the two byte counts in the summary of `tidemark-cleanup --apply -v`."""
    return tuple(map(int, re.search(r"(?m)^In bytes: (\d+) predicted, (\d+) freed\.$", output).groups()))


class Plan:
    """A plan file, as Tidemark wrote it. Subscriptions are given as (local topic name, subscription name)."""

    def __init__(self, file):
        self.file = file
        self.text = file.read_text()
        document = yaml.safe_load(self.text)
        self.groups = document["remove"]
        self.entries = {}  # the cursors of each subscription, one per partition
        self.group_of = {}
        for group in self.groups:
            assert group["approved"] is False, "no plan starts with an approval"
            for cursor in group["cursors"]:
                self.entries.setdefault(key_of(cursor), []).append(cursor)
                self.group_of[key_of(cursor)] = group
        self.skipped = {key_of(entry): entry["reason"] for entry in document["skipped"]}

    def state(self, key):
        return self.entries[key][0]["state"]

    def frees_bytes(self, key):
        return sum(cursor["frees_bytes"] for cursor in self.entries[key])

    def risks(self, key):
        """Returns the risks of the subscription's group."""
        return " ".join(self.group_of[key].get("risks", []))

    def approve(self, keys):
        """Edits the file as a reviewer would: approves the groups of these subscriptions, and deletes the lines of their other members."""
        groups, lines, approved = iter(self.groups), [], False
        for line in self.text.splitlines(keepends=True):
            if line == "    approved: false\n":
                approved = any(key_of(cursor) in keys for cursor in next(groups)["cursors"])
                lines.append(line.replace("false", "true") if approved else line)
            elif not (approved and line.startswith("      - {")) or key_of(yaml.safe_load(line)[0]) in keys:
                lines.append(line)
        self.file.write_text("".join(lines))

    def approve_all(self):
        self.approve(self.entries)

    def __repr__(self):
        return self.text
