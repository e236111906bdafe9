"""Many who catch up at once: what a bookie reads ahead for one, the others have pushed out of its cache before it is asked for."""
import pulsar

from client import PATIENCE
from states.repeated import Repeated
from states.scenario import Found, Scenario

TOPICS, MESSAGES, SIZE = 8, 1000, 10_000


class ReadCacheThrash(Scenario):
    reading = None

    def play(self):
        topics = [self.new_topic(f"old-{i}", ["keeps"]) for i in range(TOPICS)]
        for topic in topics:
            producer = self.clients.client.create_producer(topic, batching_enabled=False, block_if_queue_full=True, max_pending_messages=100)
            for _ in range(MESSAGES):
                producer.send_async(bytes(SIZE), None)
            producer.flush()
            producer.close()
        self.expect([Found("read_cache_thrash", there=False)])

        self.catch_up(topics)
        self.expect([Found("read_cache_thrash")])

        self.catch_up(topics[:1])
        self.expect([Found("read_cache_thrash", there=False)], polls=15)

    def catch_up(self, topics):
        """From here on these are read, in step and again and again, and no others."""
        def once():
            readers = [self.clients.client.create_reader(topic, pulsar.MessageId.earliest, receiver_queue_size=1) for topic in topics]
            for reader in readers * MESSAGES:
                reader.read_next(1000 * PATIENCE)
            for reader in readers:
                reader.close()
        self.close()
        self.reading = Repeated(0, once)

    def close(self):
        if self.reading:
            self.reading.stop()
