"""Generates calls of etcd's API from a seed, valid and invalid, over so few keys, leases and users that they
keep meeting."""

import random

KEYS = [
    b"a",
    b"a\0",
    b"aa",
    b"ab",
    b"b",
    b"b/1",
    b"b/2",
    b"b/3",
    b"c",
    b"d",
    b"\0",
    b"\xff",
    b"\xff\xff",
    b"k" * 600,
]
VALUES = [b"", b"1", b"2", b"10", b"\0\xff", b"v" * 300]
LEASES = [1, 2, 3, 4, -5, 2**62]
USERS = ["alice", "bob", "carol", "dave"]
ROLES = ["red", "green", "blue", "root"]
PASSWORDS = ["one", "two"]
UNKNOWN_MEMBER = 0x1234


class Generator:
    """`revision` and `compacted` follow the store, so that most revisions in requests exist."""

    def __init__(self, seed):
        self.random = random.Random(seed)
        self.revision = 1
        self.compacted = 0
        self.grants = {}

    def chance(self, probability):
        return self.random.random() < probability

    def pick(self, choices, rare=(), probability=0.04):
        return self.random.choice(rare if rare and self.chance(probability) else choices)

    def some(self, probability, **fields):
        """Returns each of the fields with this probability."""
        return {name: value for name, value in fields.items() if self.chance(probability)}

    def key(self):
        return self.pick(KEYS, [b""], 0.01)

    def span(self):
        key = self.key()
        return {"key": key, "range_end": self.pick([b"", b"", b"\0", self.key(), key + b"\xff", b"c"])}

    def past(self):
        usual = [self.random.randint(max(self.compacted, 1), self.revision), self.revision]
        return self.pick(usual, [-1, 0, self.compacted - 1, self.compacted, self.revision + 1], 0.25)

    def lease(self):
        return self.pick(LEASES, [99])

    def user(self):
        return self.pick(USERS, ["", "nobody"])

    def role(self):
        return self.pick(ROLES, ["", "nothing"])

    def range(self):
        flags = self.some(0.15, keys_only=True, count_only=True, serializable=True)
        order = self.some(0.3, sort_order=self.random.randint(0, 2), sort_target=self.random.randint(0, 4))
        bounds = ["min_mod_revision", "max_mod_revision", "min_create_revision", "max_create_revision"]
        filters = self.some(0.08, **{name: self.past() for name in bounds})
        extent = self.some(0.25, limit=self.pick([1, 2, 5], [-1]), revision=self.past())
        # etcd's sort is not stable, so only targets without ties have one right order. Mod revisions tie
        # within a transaction.
        if order.get("sort_target"):
            return {"key": self.key(), **flags, **order, **filters, **extent}
        return {**self.span(), **flags, **order, **filters, **extent}

    def put(self):
        request = {"key": self.key(), **self.some(0.25, lease=self.lease(), prev_kv=True)}
        request |= self.some(0.06, ignore_value=True, ignore_lease=True)
        if "ignore_value" not in request or self.chance(0.2):
            request["value"] = self.pick(VALUES)
        return request

    def delete(self):
        span = self.span() if self.chance(0.3) else {"key": self.key()}
        return {**span, **self.some(0.4, prev_kv=True)}

    def compare(self):
        target, field, value = self.pick(
            [
                (0, "version", self.random.randint(0, 3)),
                (1, "create_revision", self.pick([0, self.past()])),
                (2, "mod_revision", self.past()),
                (3, "value", self.pick(VALUES)),
                (4, "lease", self.pick([0, self.lease()])),
            ]
        )
        span = self.span() if self.chance(0.2) else {"key": self.key()}
        return {**span, "result": self.random.randint(0, 3), "target": target, field: value}

    def txn(self, depth=0):
        def operations():
            makers = {
                "request_range": self.range,
                "request_put": self.put,
                "request_delete_range": self.delete,
            }
            if depth < 2:
                makers["request_txn"] = lambda: self.txn(depth + 1)
            names = [self.pick(list(makers)) for _ in range(self.random.randint(0, 3 - depth))]
            return [{name: makers[name]()} for name in names]

        if depth == 0 and self.chance(0.01):
            return {"success": [{"request_range": {"key": b"a"}}] * self.pick([128, 129])}
        compares = [self.compare() for _ in range(self.random.randint(0, 2))]
        return {"compare": compares, "success": operations(), "failure": operations()}

    def granted_span(self):
        """One for each start, because etcd keeps a grant twice if another has the same start."""
        return self.grants.setdefault((span := self.span())["key"], span)

    def permission(self):
        return {"permType": self.random.randint(0, 2), **self.granted_span()}

    def key_call(self):
        return self.weighted(
            Range=(30, self.range),
            Put=(30, self.put),
            DeleteRange=(6, self.delete),
            Txn=(25, self.txn),
            Compact=(1, lambda: {"revision": self.past(), **self.some(0.3, physical=True)}),
            LeaseGrant=(3, lambda: {"ID": self.lease(), "TTL": self.pick([3600, 7200], [10**10])}),
            LeaseRevoke=(1, lambda: {"ID": self.lease()}),
            LeaseTimeToLive=(2, lambda: {"ID": self.lease(), **self.some(0.5, keys=True)}),
            LeaseKeepAlive=(1, lambda: {"ID": self.lease()}),
            LeaseLeases=(1, dict),
        )

    def auth_call(self):
        def new_user():
            if self.chance(0.15):
                return {"name": self.user(), "options": {"no_password": True}}
            return {"name": self.user(), "password": self.pick(PASSWORDS)}

        def login():
            return {"name": self.user(), "password": self.pick(PASSWORDS, ["", "wrong"], 0.1)}

        def granted():
            return {"role": self.role(), **self.granted_span()}

        return self.weighted(
            AuthStatus=(2, dict),
            Authenticate=(8, login),
            UserAdd=(6, new_user),
            UserGet=(3, lambda: {"name": self.user()}),
            UserList=(1, dict),
            UserDelete=(1, lambda: {"name": self.user()}),
            UserChangePassword=(1, lambda: {"name": self.user(), "password": self.pick(PASSWORDS)}),
            UserGrantRole=(6, lambda: {"user": self.user(), "role": self.pick(ROLES[:3], ROLES + [""], 0.1)}),
            UserRevokeRole=(3, lambda: {"name": self.user(), "role": self.role()}),
            RoleAdd=(4, lambda: {"name": self.role()}),
            RoleGet=(3, lambda: {"role": self.role()}),
            RoleList=(1, dict),
            RoleDelete=(1, lambda: {"role": self.pick(ROLES[:3], ["", "nothing"])}),
            RoleGrantPermission=(10, lambda: {"name": self.role(), "perm": self.permission()}),
            RoleRevokePermission=(8, granted),
        )

    def operator_call(self):
        """Changes of members are invalid, because the cluster has to stay what it is."""

        def urls():
            return self.pick([[], ["nonsense"], ["http://127.0.0.1"], ["ftp://127.0.0.1:1"]])

        def alarm():
            return {"action": self.pick([0, 2, 2, 2, 2], [1], 0.1), "memberID": UNKNOWN_MEMBER, "alarm": 1}

        return self.weighted(
            Alarm=(10, alarm),
            HashKV=(2, lambda: {"revision": self.past()}),
            MoveLeader=(1, lambda: {"targetID": UNKNOWN_MEMBER}),
            MemberList=(1, dict),
            MemberAdd=(1, lambda: {"peerURLs": urls(), **self.some(0.5, isLearner=True)}),
            MemberRemove=(1, lambda: {"ID": UNKNOWN_MEMBER}),
            MemberUpdate=(
                1,
                lambda: {"ID": UNKNOWN_MEMBER, "peerURLs": self.pick([urls(), ["http://127.0.0.1:1"]])},
            ),
            MemberPromote=(1, lambda: {"ID": UNKNOWN_MEMBER}),
        )

    def weighted(self, **calls):
        (method,) = self.random.choices(list(calls), [weight for weight, _ in calls.values()])
        return method, calls[method][1]()

    def call(self):
        (kind,) = self.random.choices([self.key_call, self.auth_call, self.operator_call], [75, 21, 4])
        return kind()
