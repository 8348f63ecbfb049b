"""Finds the periods in which a process acted as a lock's holder, and their overlaps.

All times are seconds of CLOCK_MONOTONIC, which every process of the machine shares.
"""

import itertools
from typing import NamedTuple


class Sample(NamedTuple):
    """At some instant from `begin` to `end`, the process acted as the holder, or declined to."""
    begin: float
    end: float
    acting: bool


class Tenure(NamedTuple):
    """The process acted no later than `begin` and no earlier than `end`, and never declined between."""
    begin: float
    end: float


def tenures(samples):
    runs = (list(run) for acting, run in itertools.groupby(samples, lambda one: one.acting) if acting)
    return [Tenure(run[0].end, run[-1].begin) for run in runs]


def overlaps(first, second):
    """The pairs of tenures in which each of two processes certainly acted after the other had begun."""
    return [(a, b) for a in tenures(first) for b in tenures(second) if a.begin < b.end and b.begin < a.end]


def longest_gap(samples, begin, end):
    """The longest time from `begin` to `end` without an action."""
    times = [begin, *(one.end for one in samples if one.acting and begin < one.end < end), end]
    return max(later - earlier for earlier, later in itertools.pairwise(times))
