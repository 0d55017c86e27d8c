"""What may differ between the responses of Tern, which follows etcd 3.7, and those of a real etcd."""

from etcd_rpc import Failure

# These identify the server, or depend on its clock, its randomness or its storage format.
OWN_FIELDS = {"cluster_id", "member_id", "raft_term", "token", "hash", "members"}
# Before these versions, etcd let other users make the call than 3.7 does, or refused them in other words.
CHECKED_AS_NOW_SINCE = {
    "AuthStatus": (3, 7),
    **dict.fromkeys(["Compact", "Alarm", "HashKV", "MoveLeader"], (3, 6)),
    **dict.fromkeys(
        ["LeaseGrant", "LeaseRevoke", "LeaseTimeToLive", "LeaseKeepAlive", "LeaseLeases"], (3, 6)
    ),
    **dict.fromkeys(["MemberList", "MemberAdd", "MemberRemove", "MemberUpdate", "MemberPromote"], (3, 6)),
}


def without_own_fields(value):
    if isinstance(value, list):
        return [without_own_fields(one) for one in value]
    if isinstance(value, dict):
        return {name: without_own_fields(one) for name, one in value.items() if name not in OWN_FIELDS}
    return value


def normalized(method, response, version):
    if isinstance(response, Failure):
        return response
    response = without_own_fields(response)
    # etcd lists these in the order of a map, or of their expiry.
    if method == "LeaseLeases":
        response["leases"] = sorted(lease["ID"] for lease in response.get("leases", []))
    if method == "LeaseTimeToLive":
        response["keys"] = sorted(response.get("keys", []))
        response["TTL"] = min(response.get("TTL", 0), 1)
    if version < (3, 6):
        response.pop("hash_revision", None)
    return response


def parts(message):
    """Yields a message and all that are nested in it."""
    yield message
    for value in message.values():
        for one in value if isinstance(value, list) else [value]:
            if isinstance(one, dict):
                yield from parts(one)


def has_field(request, *names):
    return any(name in part for part in parts(request) for name in names)


def has_empty_range(request):
    ends = [(part["key"], part["range_end"]) for part in parts(request) if "range_end" in part]
    return any(not key or (end not in (b"", b"\0") and end <= key) for key, end in ends)


def is_comparable(method, request, user, pair):
    """Whether Tern is meant to treat the call as the pair's etcd does. Other calls are not sent."""
    is_old = pair.version < (3, 6)
    # etcd overlooks the puts of nested transactions when it is out of space.
    if pair.lacks_space and has_field(request, "request_txn"):
        return False
    # It looks for space before it checks a TTL.
    if pair.lacks_space and method == "LeaseGrant" and request["TTL"] > 9_000_000_000:
        return False
    # It stores any text as a member's URL.
    if method == "MemberUpdate" and request["peerURLs"] != ["http://127.0.0.1:1"]:
        return False
    # It used to store such permissions, and to list none for the role root.
    if is_old and method == "RoleGrantPermission" and has_empty_range(request):
        return False
    if is_old and method == "RoleGet" and request["role"] == "root":
        return False
    # For the revision of a compaction, it returns the hash from before it, or used to refuse. It hashes
    # nothing for a negative one, which Tern takes for the newest.
    if method == "HashKV" and request["revision"] in (pair.generator.compacted, -1):
        return False
    # It used to check no permissions while it was out of space.
    if is_old and pair.has_auth and method == "Alarm" and request["action"] == 1:
        return False
    if not pair.has_auth or user == "root":
        return True
    # Tern refuses the caller first. etcd first validates a new member's URLs, and looks for space.
    if method == "MemberAdd" or (pair.lacks_space and method in ("Put", "Txn", "LeaseGrant")):
        return False
    # It lets anybody learn the revision from a transaction that names no key, and may deny a range that
    # holds no key.
    if (method == "Txn" and not has_field(request, "key")) or has_empty_range(request):
        return False
    # It used not to check these parts of a transaction.
    if is_old and method == "Txn" and has_field(request, "request_txn", "prev_kv", "lease"):
        return False
    return pair.version >= CHECKED_AS_NOW_SINCE.get(method, (3,))
