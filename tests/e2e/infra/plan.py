"""Reads and edits cleanup plans, and parses the output of tidemark-cleanup."""
import re

import yaml


def key_of(entry):
    return entry["topic"].split("/", 4)[4], entry["subscription"]


def predicted_and_freed(output):
    """Returns the two byte counts in the summary of `tidemark-cleanup --apply`."""
    return tuple(map(int, re.findall(r"(?m)^(?:Predicted|Freed): +(\d+)", output)))


class Plan:
    """A plan file, as it was when this object was created. Subscriptions are given as (local topic name, subscription name)."""

    def __init__(self, file):
        self.file = file
        self.text = file.read_text()
        document = yaml.safe_load(self.text)
        self.entries = {key_of(entry): entry for entry in document["remove"]}
        self.skipped = {key_of(entry): entry["reason"] for entry in document["skipped"]}
        self.approved = {key for key, entry in self.entries.items() if entry.get("approved") is True}

    def risks(self, key):
        return " ".join(self.entries[key].get("risks", []))

    def approve(self, keys):
        """Sets `approved: true` for these subscriptions in the file, and changes nothing else."""
        order = iter(self.entries)
        self.file.write_text(re.sub(r"(?m)^    approved: \w+$", lambda line: "    approved: true" if next(order) in keys else line[0], self.text))

    def approve_all(self):
        self.approve(self.entries)

    def __repr__(self):
        return self.text
