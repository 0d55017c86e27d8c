"""Members that are sick but not dead: leadership leaves them and stays away, while clients write.

The times are reported, not asserted, because they depend on the machine.
"""

import contextlib
import signal
import threading
import time

import pytest

import disk
from checked_load import CheckedLoad
from load import wait_for_progress
from network import links
from polling import eventually
from world import ROUNDS, World, need

pytestmark = pytest.mark.tern
slow = pytest.mark.slow

# How long a fault lasts after the cluster has dealt with it.
HOLD = 4 * ROUNDS
LOSS = "numgen random mod 5 == 0"
TRANSFER = "slow-leader-transferred"


class PriorityWorld(World):
    """The member `a` has the highest priority."""

    def configuration(self, extra):
        return super().configuration(extra).replace('name = "a"\n', 'name = "a"\npriority = 100\n')


@pytest.fixture
def world(filters):
    """A new cluster for each test, because members remember their delays."""
    need(disk.missing())
    with PriorityWorld("ext4") as world:
        yield world


def metric(member, name):
    lines = member.get("/metrics", timeout=10).splitlines()
    return next(float(line.split()[1]) for line in lines if line.startswith(f"{name} "))


def term(members):
    return max(metric(member, "tern_raft_term") for member in members)


def transfers(members):
    return sum(member.log.read_text().count(TRANSFER) for member in members)


def roles(world):
    """The leader, which is `a`, and the followers."""
    first, *others = world.members
    if not first.is_leader():
        own = first.get("/metrics").split('etcd_server_id{server_id="')[1].split('"')[0]
        world.etcdctl(world.leader())("move-leader", own)
    eventually(first.is_leader)
    return first, *others


def slow_disk(net, member, *others):
    need(disk.missing_throttle())
    return member.disk.throttled(member.process.pid, 5)


@contextlib.contextmanager
def starved(net, member, *others):
    """It runs for 5 ms in every 100, as under a CPU quota."""
    is_over = threading.Event()

    def throttle():
        while not is_over.wait(0.005):
            member.signal(signal.SIGSTOP)
            is_over.wait(0.095)
            member.signal(signal.SIGCONT)

    thread = threading.Thread(target=throttle)
    thread.start()
    try:
        yield
    finally:
        is_over.set()
        thread.join()


def lossy(net, member, *others):
    return net.filtered(links(*((member.name, other.name) for other in others), what=LOSS))


def unheard(net, member, *others):
    return net.filtered([(member.name, other.name, "") for other in others])


def deaf(net, member, *others):
    return net.filtered([(other.name, member.name, "") for other in others])


def marked_slow(*faults):
    return [pytest.param(fault, marks=slow) for fault in faults]


@pytest.mark.parametrize("fault", [slow_disk, *marked_slow(starved, lossy, unheard, deaf)])
def test_a_sick_leader_is_replaced_for_good(filters, world, tell, fault):
    with CheckedLoad(world, watchers=1) as load:
        wait_for_progress(load)
        sick, *others = roles(world)
        with fault(filters, sick, *others):
            start = time.monotonic()
            eventually(lambda: any(m.is_leader() for m in others), 30, "another member leads", interval=0.02)
            took, first = time.monotonic() - start, term(others)
            wait_for_progress(load)
            time.sleep(HOLD)
            assert eventually(lambda: any(m.is_leader() for m in others)) and not transfers(others)
            elections = term(others) - first
        world.wait_healthy()
        load.stop()
        filters.wait_until_delivered()
        load.check()
    tell(f"replaced after {took:.2f} s, with {transfers([sick])} transfers; {elections:.0f} more terms")


@slow
@pytest.mark.parametrize("fault", [slow_disk, starved, lossy, unheard, deaf])
def test_a_sick_follower_disturbs_nobody(filters, world, tell, fault):
    with CheckedLoad(world, watchers=1) as load:
        wait_for_progress(load)
        leader, sick, other = roles(world)
        before = term([leader])
        with fault(filters, sick, leader, other):
            time.sleep(HOLD)
            wait_for_progress(load)
        world.wait_healthy()
        load.stop()
        filters.wait_until_delivered()
        load.check()
        assert term(world.members) == before
    tell(f"{load.writes} acknowledged writes")


@slow
def test_priority_does_not_bring_back_a_slow_leader(filters, world):
    with CheckedLoad(world, watchers=1) as load:
        wait_for_progress(load)
        sick, *others = roles(world)
        with slow_disk(filters, sick):
            second = eventually(lambda: next((m for m in others if m.is_leader()), None), 30)
            wait_for_progress(load)
            second.kill()
            assert world.leader() is not sick
            wait_for_progress(load, 30, 3)
        second.start()
        world.wait_healthy()
        load.stop()
        load.check()


@slow
def test_nobody_moves_if_all_disks_are_slow(filters, world, tell):
    with CheckedLoad(world, watchers=1) as load:
        wait_for_progress(load)
        leader, *followers = roles(world)
        before = term([leader])
        with contextlib.ExitStack() as faults:
            for member in [leader, *followers]:
                faults.enter_context(slow_disk(filters, member))
            time.sleep(HOLD)
            wait_for_progress(load, 30, 20)
            assert term(world.members) == before
            # An election must succeed although each vote's sync outlasts the shortest timeout.
            leader.kill()
            start = time.monotonic()
            world.leader()
            tell(f"a killed leader was replaced after {time.monotonic() - start:.2f} s")
        leader.start()
        world.wait_healthy()
        load.stop()
        load.check()


@slow
@pytest.mark.parametrize("seconds", [1.5, 7])
def test_a_member_returns_despite_stale_connections(filters, world, tell, seconds):
    """After 7 s, TCP alone would wait 6 s more before it retransmits."""
    with CheckedLoad(world, watchers=1) as load:
        wait_for_progress(load)
        lost, *others = roles(world)
        with filters.filtered(links(*((lost.name, other.name) for other in others))):
            time.sleep(seconds)
            wait_for_progress(load, writes=1)
            before = term(others)
            index = max(metric(other, "tern_raft_commit_index") for other in others)
        start = time.monotonic()
        eventually(lambda: metric(lost, "tern_raft_applied_index") >= index, 30, interval=0.02)
        tell(f"caught up {time.monotonic() - start:.2f} s after the link was back")
        load.stop()
        filters.wait_until_delivered()
        load.check()
        assert term(world.members) == before


@slow
def test_distant_members_keep_their_leader(filters, world, tell):
    """Each member is 15 ms from the bridge, so a round trip between two takes 60 ms."""
    with contextlib.ExitStack() as delays:
        for member in world.members:
            delays.enter_context(filters.delayed(member.name, 15))

        def timeouts():
            return [metric(member, "tern_raft_election_timeout_seconds") for member in world.members]

        eventually(lambda: min(timeouts()) >= 0.3, 60, timeouts, ignoring=(OSError,))
        world.wait_healthy()
        before = term(world.members)
        with CheckedLoad(world, watchers=1) as load:
            wait_for_progress(load, 60, 200 * ROUNDS)
            load.stop()
            load.check()
        assert term(world.members) == before
        tell(f"election timeouts of {timeouts()} s")
