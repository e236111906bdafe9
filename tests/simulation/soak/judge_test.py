#!/usr/bin/env python3
"""What the soak calls growth, and that it says so where a run is too short to tell."""
import contextlib
import io
import unittest

from run import DAY, INTERVAL, LEAST_DAYS, judge


def judged(days, **grown):
    """What `judge` finds and prints of a run that is flat but for `grown`, whose last third is as many times the rest."""
    columns = ("cpu", "allocated", "resident", "descriptors", "requests")
    polls = int(days * DAY // INTERVAL)
    samples = [[1000 * (grown.get(name, 1) if i >= polls * 2 // 3 else 1) for name in columns] for i in range(polls)]
    said = io.StringIO()
    with contextlib.redirect_stdout(said):
        return judge(samples), said.getvalue()


class Judge(unittest.TestCase):
    def test_growth(self):
        self.assertEqual(judged(LEAST_DAYS)[0], [])
        for name, factor in {"cpu": 2.1, "allocated": 1.11, "resident": 1.11, "descriptors": 1.01, "requests": 1.11}.items():
            with self.subTest(name):
                self.assertEqual(len(judged(LEAST_DAYS, **{name: factor})[0]), 1)
        self.assertEqual(judged(LEAST_DAYS, cpu=1.4)[0], [])

    def test_a_run_that_is_too_short_says_so(self):
        found, said = judged(LEAST_DAYS - 1, allocated=3)
        self.assertEqual(found, [])
        self.assertIn("NOT judged: 8 simulated days", said)
        self.assertNotIn("NOT judged", judged(LEAST_DAYS)[1])


if __name__ == "__main__":
    unittest.main()
