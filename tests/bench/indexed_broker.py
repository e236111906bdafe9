"""A fake broker for benchmarks with thousands of topics."""

import collections

from support.fake_broker import Broker


class IndexedBroker(Broker):
    """Answers a request about one topic without searching all of them."""

    def __init__(self, topics):
        super().__init__(topics)
        self.by_name = collections.defaultdict(list)
        for topic in topics:
            for name in {topic.local, topic.local.partition("-partition-")[0]}:
                self.by_name[name].append(topic)

    def narrowed(self, path):
        parts = path.split("/")
        view = object.__new__(Broker)
        vars(view).update(vars(self), topics=self.by_name[parts[6]] if len(parts) > 7 else self.topics)
        return view

    def response_for(self, path):
        return self.narrowed(path).response_for(path)

    def remove(self, path):
        return self.narrowed(path).remove(path)
