"""The overlap check reports planted overlaps, and only those."""

import unittest

from tenures import Sample, longest_gap, overlaps


def samples(picture, duration=0.1):
    """One character a second: `x` acts, `-` declines, and a space gives no response."""
    return [Sample(time, time + duration, mark == "x") for time, mark in enumerate(picture) if mark != " "]


class Tenures(unittest.TestCase):
    def test_overlaps(self):
        for first, second, expected in (("xxx---", "---xxx", 0), ("xx--xx", "--xx--", 0), ("", "xx", 0),
                                        ("xxxx--", "--xxxx", 1), ("xxxxxx", "--x---", 1),
                                        ("x    x", "--xx--", 1), ("xxx-xxx", "xxxxxxx", 2)):
            with self.subTest(first=first, second=second):
                self.assertEqual(len(overlaps(samples(first), samples(second))), expected)
                self.assertEqual(len(overlaps(samples(second), samples(first))), expected)

    def test_a_slow_response_is_no_overlap(self):
        self.assertEqual(overlaps(samples("xx", duration=3), samples("--xxxx")), [])

    def test_longest_gap(self):
        for picture, expected in (("xxxxxx", 1), ("xx  xx", 3), ("xx----", 5), ("", 6)):
            self.assertEqual(longest_gap(samples(picture, duration=0), 0, 6), expected)


if __name__ == "__main__":
    unittest.main()
