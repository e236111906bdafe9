"""A fake broker for benchmarks with thousands of topics."""

import collections

from support.fake_broker import Broker


class IndexedBroker(Broker):
    """Answers a request about one topic or namespace without searching all of them."""

    def __init__(self, topics):
        super().__init__(topics)
        self.by_name = collections.defaultdict(list)
        self.by_namespace = collections.defaultdict(list)
        for topic in topics:
            self.by_namespace[topic.ns].append(topic)
            for name in {topic.local, topic.local.partition("-partition-")[0]}:
                self.by_name[topic.ns, name].append(topic)

    def narrowed(self, path):
        parts = path.split("/")
        ns = "/".join(parts[4:6])
        topics = self.by_name[ns, parts[6]] if len(parts) > 7 else self.by_namespace.get(ns, self.topics)
        view = object.__new__(Broker)
        vars(view).update(vars(self), topics=topics)
        return view

    def response_for(self, path):
        return self.narrowed(path).response_for(path)

    def remove(self, path):
        return self.narrowed(path).remove(path)
