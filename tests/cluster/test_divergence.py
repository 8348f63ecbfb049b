"""A replica whose tables were corrupted is detected by its digest and rebuilt."""

import ctypes
import mmap
import pathlib
import struct
import unittest

from harness import ClusterTest, quietly, wait_until

KEY, GOOD, BAD = "the-key", b"the-stored-value", b"a-corrupt-value!"
MISMATCHES = "konsul_state_digest_mismatches"


def checksum(key, value):
    """Of a row (docs/internals/formats/tables.md)."""
    xxh3 = ctypes.CDLL("libxxhash.so.0").XXH3_64bits_withSeed
    xxh3.argtypes, xxh3.restype = (ctypes.c_char_p, ctypes.c_size_t, ctypes.c_uint64), ctypes.c_uint64
    return struct.pack("=I", xxh3(value, len(value), xxh3(key, len(key), 0)) & 0xFFFFFFFF)


class Divergence(ClusterTest):
    def corrupt(self, server):
        """Stores a wrong value with a valid checksum, as a bug in the state machine would.

        False while the row is still in the write buffer.
        """
        path, = pathlib.Path(server.directory).rglob("data.mdb")
        with path.open("r+b") as file, mmap.mmap(file.fileno(), 0) as data:
            middle = 0
            while (middle := data.find(GOOD, middle + 1, 8 << 20)) > 0:
                start = data.rfind(KEY.encode(), 0, middle) + len(KEY)
                for end in range(middle, middle + 200):
                    if data[end:end + 4] == checksum(KEY.encode(), data[start:end]):
                        value = data[start:end].replace(GOOD, BAD)
                        data[start:end + 4] = value + checksum(KEY.encode(), value)
        return server.get(KEY, "?stale") == BAD

    def test_a_held_feature_level_refuses_what_would_diverge(self):
        source, held = self.single(), self.single("-feature-level-max=0")
        wait_until("the feature level", lambda: source.api.metrics()["konsul_feature_level"])
        archive = source.api.request("GET", "/v1/snapshot").body
        self.assertRegex(held.api.request("PUT", "/v1/snapshot", archive).body, b"needs feature level.*: n1")
        source.stop()
        refused = self.konsul("agent", *source.args, "-feature-level-max=0")
        self.assertIn("this server supports only level 0", refused.stderr)

    def test_a_diverged_leader_is_rebuilt_from_the_majority(self):
        cluster = self.cluster(3)
        victim = cluster.wait_for_leader()
        victim.put(KEY, GOOD)
        cluster.wait_until_caught_up()
        before = cluster.ids()
        wait_until("the corrupt value", lambda: self.corrupt(victim))
        victim.put(KEY, GOOD)  # a change only on the victim, whose ModifyIndex now differs

        def entries():
            return {server.api.request("GET", f"/v1/kv/{KEY}?stale").body for server in cluster}

        self.assertEqual(len(entries()), 2)
        wait_until("the report", lambda: victim.api.metrics()[MISMATCHES] == 2)
        self.assertIn("state digests differ", victim.log())
        wait_until("equal replicas", lambda: len(quietly(entries) or ()) == 1)
        cluster.wait_for_voters(cluster.servers)
        self.assertEqual(victim.get(KEY, "?stale"), GOOD)
        self.assertEqual([name for name, id_ in cluster.ids().items() if before[name] != id_],
                         [victim.name])
        wait_until("no mismatch", lambda: not any(s.api.metrics()[MISMATCHES] for s in cluster))

        # Rebuilding again and again would keep the cluster short of a voter.
        rebuilt = cluster.ids()
        wait_until("the corrupt value", lambda: self.corrupt(victim))
        victim.put(KEY, GOOD)
        wait_until("the refusal", lambda: "differs again after a rebuild" in victim.log())
        self.assertEqual(cluster.ids(), rebuilt)


if __name__ == "__main__":
    unittest.main(verbosity=2)
