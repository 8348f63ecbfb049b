"""A holder whose zone is cut off stops before its successor starts, at Konsul's default timing."""

import time

from holders import HolderTest, main

TAKEOVER = 90
# The old holders reconnect within this time, and must not act again.
AFTER_HEALING = 15


class Partitions(HolderTest):
    def not_replaced(self):
        return [holder.name for holder, standby in self.contests
                if holder.is_acting() or not standby.is_acting()]

    def partition(self, zone):
        zone.cut()
        deadline = time.monotonic() + TAKEOVER
        while (late := self.not_replaced()) and time.monotonic() < deadline:
            time.sleep(0.5)
        zone.heal()
        time.sleep(AFTER_HEALING)
        self.assert_taken_over()
        self.assertEqual(late, [], "replaced only after the partition had healed")

    def contend_from(self, server, other):
        self.contend((server, other), (self.agent_in(server.zone), self.agent_in(other.zone)))

    def test_zone_of_a_follower(self):
        leader, follower, other = self.start_cluster()
        self.contend_from(follower, other)
        self.lead(leader)
        self.partition(follower.zone)

    def test_zone_of_the_leader(self):
        leader, follower, _ = self.start_cluster()
        self.contend_from(leader, follower)
        self.lead(leader)
        self.partition(leader.zone)

    def test_zone_with_only_an_agent(self):
        _, follower, _ = self.start_cluster()
        zone = self.zone(4)
        self.contend((self.agent_in(zone), self.agent_in(follower.zone)))
        self.partition(zone)


if __name__ == "__main__":
    main()
