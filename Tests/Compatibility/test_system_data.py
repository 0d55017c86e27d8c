"""Data directories with users, alarms and changed members open unchanged, at other addresses."""

import archives
from local_cluster import LocalCluster
from stored_data import stopped_cluster
from system_data import FIXTURE, contents


def test_users_alarms_and_members_are_served_as_they_were_stored():
    expected = archives.expectation(FIXTURE)
    with stopped_cluster("abd") as cluster:
        archives.extract(FIXTURE, cluster.directory)
        LocalCluster(cluster.binary, cluster.directory).tern("check", "data")

        for member in cluster.members:
            member.start()

        assert [contents(member) for member in cluster.members] == [expected] * 3
