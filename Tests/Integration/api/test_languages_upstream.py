"""The same selectors, JSONPaths and sequences of writes on kube-apiserver and Tern get equal answers.

Most inputs come from seeds. A failure names its seed, and a sequence of writes is shrunk first.
"""

import random
import re
import uuid

import pytest

import small_languages as languages
import write_sequences as sequences
from cluster import Cluster
from kube import Kube
from upstream import APPLY, CRDS, Client, binary, named, real_apiserver
from write_sequences import Write

pytestmark = pytest.mark.skipif(
    not binary("kube-apiserver"), reason="no kube-apiserver in KUBERNETES_BIN or PATH"
)

V1, V2 = sequences.KINDS["widgets"].versions


def seeds(few, many):
    slow = pytest.param(range(few, many), id="many", marks=[pytest.mark.slow, pytest.mark.timeout(900)])
    return pytest.mark.parametrize("seeds", [pytest.param(range(few), id="few"), slow])


def new_name():
    return "n" + uuid.uuid4().hex[:12]


@pytest.fixture(scope="module")
def servers():
    with (
        Cluster(size=1) as masters,
        Kube(masters=masters, options=["--no-controllers"]) as kube,
        real_apiserver(kube, "/real") as real,
    ):
        kube.wait_ready(real, timeout=90)
        for server in (real, kube.replicas[0]):
            api = Client(server)
            sequences.define_widgets(api)
            api.after_barrier(lambda api=api: api.send("GET", "/api/v1/namespaces/default")["code"] == 200)
            languages.create_secrets(api)
        yield real, kube.replicas[0]


@pytest.fixture
def clients(servers):
    return [Client(server) for server in servers]


@seeds(300, 5000)
def test_label_selectors_select_or_are_refused_alike(clients, seeds):
    for seed in seeds:
        text = languages.label_selector(random.Random(seed))

        real, tern = (languages.selection(api, languages.SECRETS, labelSelector=text) for api in clients)

        # Unlike the 1.34 under test, later versions count bytes, and read any commas in a set.
        if not re.search(r"\([^)]*,\s*,", text):
            assert str(tern) == str(real).replace("63 characters", "63 bytes"), (seed, text)


@seeds(300, 5000)
def test_field_selectors_select_or_are_refused_alike(clients, seeds):
    for seed in seeds:
        text = languages.field_selector(random.Random(seed))

        real, tern = (languages.selection(api, languages.SECRETS, fieldSelector=text) for api in clients)

        assert tern == real, (seed, text)


def test_repeated_commas_in_a_set_stand_for_the_empty_value(clients):
    assert languages.selection(clients[1], languages.SECRETS, labelSelector="b in (q,,)") == ["s2"]


@seeds(8, 150)
def test_selectors_are_spelled_alike(clients, seeds):
    for seed in seeds:
        selector, labels = languages.structured_selector(random.Random(seed))

        real, tern = (languages.spellings(api, f"spelled{seed}", selector, labels) for api in clients)

        assert tern == real, (seed, selector)


def unequal_cells(clients, columns):
    name = new_name()
    real, tern = (languages.cells(api, name, columns) for api in clients)
    return [row for row in zip(columns, real, tern, strict=True) if row[1] != row[2]]


# A column and the two servers' cells. Go's reflection takes a string for a list of bytes.
BYTE_OF_A_STRING = ((".spec. 'x'.*", "string"), ["120"], [None])


@seeds(2, 60)
def test_printer_columns_have_the_same_cells(clients, seeds):
    for seed in seeds:
        rng = random.Random(seed)
        columns = [(languages.json_path(rng), rng.choice(languages.COLUMN_TYPES)) for _ in range(50)]

        unequal = unequal_cells(clients, columns)

        assert [row for row in unequal if row != BYTE_OF_A_STRING] == [], seed


def test_a_wildcard_finds_the_bytes_of_a_string_only_on_kube_apiserver(clients):
    assert unequal_cells(clients, [BYTE_OF_A_STRING[0]]) == [BYTE_OF_A_STRING]


def test_corners_of_printer_columns_have_the_same_cells(clients):
    paths = ["lists[*][*]", "items[?(@.tags[0])].type", "items[?(@.n==)]", "absent 'text'", "none"]

    assert unequal_cells(clients, [(f".spec.{path}", "string") for path in paths]) == []


@seeds(60, 1500)
def test_paths_of_scale_and_selectable_fields_are_refused_alike(clients, seeds):
    for seed in seeds:
        path = languages.field_path(random.Random(seed))

        real, tern = (languages.path_refusals(api, path) for api in clients)

        assert tern == real, (seed, path)


def difference(clients, resource, writes):
    return sequences.first_difference(*clients, resource, new_name(), writes)


def places(lines):
    """Where the answers differ, whatever the write, the indices and the values."""
    return {re.sub(r"^write \d+: |\[\d+\]", "", line.partition(": real ")[0]) for line in lines}


def shrunk(clients, resource, writes):
    original = places(difference(clients, resource, writes))

    def differs_alike(less):
        return original & places(difference(clients, resource, less))

    while less := next(filter(differs_alike, sequences.smaller(writes)), None):
        writes = less
    return "\n".join(map(str, [*writes, *difference(clients, resource, writes)]))


@seeds(12, 400)
@pytest.mark.parametrize("resource", sequences.KINDS)
def test_sequences_of_writes_leave_the_same_objects_and_managers(clients, resource, seeds):
    for seed in seeds:
        writes = sequences.sequence(resource, seed)

        lines = difference(clients, resource, writes)

        assert not lines, f"seed {seed}: {lines}\n{shrunk(clients, resource, writes)}"


def write(verb, manager, body, version="v1", subresource=""):
    return Write(verb, manager, version, subresource, body)


def deployment(*variables, **spec):
    labels = {"app": "a"}
    env = [{"name": "E", "value": value} for value in variables]
    pod = {"containers": [{"name": "c", "image": "i", "env": env}]}
    template = {"metadata": {"labels": labels}, "spec": pod}
    return {"spec": {"selector": {"matchLabels": labels}, "template": template, **spec}}


def ports(*pairs):
    body = deployment()
    listed = [{"containerPort": port, "protocol": protocol} for port, protocol in pairs]
    body["spec"]["template"]["spec"]["containers"][0]["ports"] = listed
    return body


def autoscaler(**spec):
    target = {"apiVersion": "apps/v1", "kind": "Any", "name": "a"}
    return {"spec": {"scaleTargetRef": target, "maxReplicas": 2, **spec}}


def labelled(value):
    return autoscaler() | {"metadata": {"labels": {"a": value}}}


DATA, RBAC, APPS = {"data": {"a": "x"}}, "rbac.authorization.k8s.io/v1", "apps/v1"
FOUND = {
    "an applied null is owned": ("configmaps", [write("apply", "ann", {"data": None})]),
    "an applied null conflicts, and unsets": (
        "deployments",
        [
            write("apply", "ann", deployment(replicas=2), APPS),
            write("apply", "bob", deployment(replicas=None), APPS),
            write("force", "bob", deployment(replicas=None), APPS),
        ],
    ),
    "empty rules are null": ("roles", [write("apply", "ann", {"rules": []}, RBAC)] * 2),
    "elements that share a key are one field": (
        "deployments",
        [
            write("put", "ann", deployment("x", "y"), APPS),
            write("put", "bob", deployment("x", "x"), APPS),
            write("force", "cy", deployment("y"), APPS),
        ],
    ),
    "malformed entries are ignored, and those of unknown versions dropped": (
        "configmaps",
        [write(verb, "ann", DATA) for verb in ("apply", "no version", "no type", "gone version")],
    ),
    "the first apply may be to a subresource": (
        "deployments",
        [
            write("put", "ann", deployment() | {"metadata": {"labels": {"a": "x"}}}, APPS),
            write("reset", "ann", {}, APPS),
            write("apply", "bob", {"status": {"replicas": 1}}, APPS, "status"),
        ],
    ),
    "what pruning empties becomes null": (
        "widgets",
        [
            write("apply", "ann", {"spec": {"free": {"a": {"b": "x"}}}}, V1),
            write("apply", "ann", {"spec": {"free": {"a": {}}}}, V1),
        ],
    ),
    "empty metadata is left out": ("widgets", [write("apply", "ann", {"metadata": {"labels": {}}}, V1)]),
    "the first apply conflicts in fields that Go always writes": (
        "roles",
        [
            write(
                "put", "ann", {"rules": [{"verbs": ["get"], "apiGroups": [""], "resources": ["pods"]}]}, RBAC
            ),
            write("reset", "ann", {}, RBAC),
            write("apply", "bob", {"rules": []}, RBAC),
        ],
    ),
    "an empty list does not reset a custom resource's managers": (
        "widgets",
        [write(verb, "ann", {"spec": {"text": "x"}}, V1) for verb in ("put", "empty")],
    ),
    "managers of two versions of an autoscaler conflict": (
        "horizontalpodautoscalers",
        [
            write("put", "ann", autoscaler(targetCPUUtilizationPercentage=5), "autoscaling/v1"),
            write("apply", "bob", autoscaler(metrics=[]), "autoscaling/v2"),
        ],
    ),
    "what pruning empties is gone if the applier changes its version": (
        "horizontalpodautoscalers",
        [
            write("put", "ann", labelled("x"), "autoscaling/v2"),
            write("force", "bob", labelled("y"), "autoscaling/v1"),
            write("apply", "bob", autoscaler(), "autoscaling/v2"),
        ],
    ),
    "what pruning empties is gone if another manager has another version": (
        "horizontalpodautoscalers",
        [
            write("put", "ann", labelled("x"), "autoscaling/v1"),
            write("apply", "cy", autoscaler(), "autoscaling/v2"),
            write("force", "bob", labelled("y"), "autoscaling/v1"),
            write("apply", "bob", autoscaler(), "autoscaling/v1"),
        ],
    ),
    "a null label is an empty one for the managers of another version": (
        "horizontalpodautoscalers",
        [
            write("put", "ann", labelled(""), "autoscaling/v1"),
            write("force", "bob", labelled(None), "autoscaling/v2"),
        ],
    ),
    "a null in place of an applied value is pruned if another manager has another version": (
        "horizontalpodautoscalers",
        [
            write("put", "ann", autoscaler(minReplicas=2), "autoscaling/v1"),
            write("apply", "cy", autoscaler(), "autoscaling/v2"),
            write("apply", "bob", autoscaler(minReplicas=2), "autoscaling/v1"),
            write("apply", "bob", autoscaler(minReplicas=None), "autoscaling/v1"),
        ],
    ),
    "a strategic patch brings elements together that share a key": (
        "deployments",
        [
            write("put", "ann", ports((81, "TCP"), (80, "TCP"), (81, "UDP")), APPS),
            write("strategic", "bob", ports((80, "UDP")), APPS),
        ],
    ),
    "a null may be applied to a missing status": (
        "widgets",
        [
            write("apply", "ann", {"spec": {"text": "x"}}, V1),
            write("apply", "bob", {"status": None}, V1, "status"),
        ],
    ),
    "a missing selector matches no labels": ("deployments", [write("put", "ann", {}, APPS)]),
    "an empty owner reference is refused": (
        "widgets",
        [write("put", "ann", {"metadata": {"ownerReferences": [{}]}}, V1)],
    ),
}


@pytest.mark.parametrize("case", FOUND)
def test_sequences_that_once_differed_are_alike(clients, case):
    assert difference(clients, *FOUND[case]) == []


# The generator leaves these out, as nothing can be compared after them. The codes are of the last write.
ACCEPTED = {
    # kube-apiserver discards the spec of a write to the status, but not for other versions' managers.
    "a discarded part": (
        "widgets",
        [
            write("apply", "ann", {"spec": {"text": "x"}}, V2),
            write("apply", "bob", {"spec": {"text": "y"}}, V1, "status"),
        ],
        [409, 200],
    ),
    # The kube-apiserver under test is 1.34. Later ones know that this write discards the metadata.
    "the metadata of a status": (
        "widgets",
        [
            write("apply", "ann", {"metadata": {"labels": {"a": "x"}}}, V1),
            write("apply", "bob", {"metadata": {"labels": {"a": "y"}}}, V1, "status"),
        ],
        [409, 200],
    ),
    # kube-apiserver takes the Scale for an object that is not tracked. Tern records who scales.
    "replicas that nobody owns": (
        "deployments",
        [
            write("apply", "ann", deployment(), APPS),
            write("apply", "bob", {"spec": {"replicas": 2}}, APPS, "scale"),
        ],
        [409, 200],
    ),
}


@pytest.mark.parametrize("case", ACCEPTED)
def test_accepted_differences_still_occur(clients, case):
    (resource, writes, codes), name = ACCEPTED[case], new_name()

    answers = [[sequences.perform(api, resource, name, it) for it in writes] for api in clients]

    assert [each[-1]["code"] for each in answers] == codes


def test_a_dropped_target_of_an_autoscaler_stays_only_on_kube_apiserver(clients):
    # Its conversion between the versions fills in a default, which makes the field seem to be kept.
    writes = [
        write("apply", "ann", autoscaler(targetCPUUtilizationPercentage=5), "autoscaling/v1"),
        write("apply", "ann", autoscaler(), "autoscaling/v2"),
    ]

    assert difference(clients, "horizontalpodautoscalers", writes) == [
        "write 1: .body.spec.metrics[0].resource.target.averageUtilization: real 5, tern 80"
    ]


def test_an_omitted_status_loses_its_managers_of_other_versions_only_on_kube_apiserver(clients):
    # The status stays. kube-apiserver knows that only for the managers of the version that is written.
    writes = [
        write("put", "ann", {"spec": {"text": "x"}}, V1),
        write("merge", "bob", {"status": {"replicas": 1}}, V2, "status"),
        write("put", "ann", {"spec": {"text": "y"}}, V1),
    ]

    (line,) = difference(clients, "widgets", writes)

    assert line.startswith(f"write 2: .body.managers.bob Update {V2} status: real nothing, tern ")


def test_a_first_apply_to_the_status_gives_the_metadata_a_manager_only_on_kube_apiserver(clients):
    # The kube-apiserver under test is 1.34. Later ones know that this write discards the metadata.
    name = new_name()
    writes = [
        write("put", "ann", {"metadata": {"labels": {"a": "x"}}}, V1),
        write("reset", "ann", {}, V1),
        write("apply", "bob", {"status": {"replicas": 1}}, V1, "status"),
    ]

    real, tern = ([sequences.perform(api, "widgets", name, it) for it in writes][-1] for api in clients)

    assert list(real["body"]["managers"].pop(f"before-first-apply Update {V1} status")) == ["f:metadata"]
    assert tern == real


def test_an_update_with_empty_rules_changes_nothing(clients):
    roles = f"/apis/{RBAC}/namespaces/default/roles"
    for api in clients:
        created = api.create(roles, "empty", rules=[])

        updated = [api.done("PUT", f"{roles}/empty", created | {"rules": rules}) for rules in ([], None)]

        assert created["rules"] is None and updated == [created, created]


class Evolving:
    """A CRD whose versions change, and one object of it."""

    def __init__(self, api, *schemas):
        self.api, self.name, self.changes = api, new_name(), 0
        api.done("POST", CRDS, languages.definition(self.name, [{}]))
        api.wait_until_served(f"{self.name}.{languages.GROUP}")
        self.define(**dict(zip(["v1", "v2"], schemas, strict=False)))

    def define(self, **properties):
        """A further version with a new name tells when the server has the change."""
        self.changes += 1
        marker = f"v{10 + self.changes}"
        versions = [
            languages.definition(self.name, [{}], {"type": "object", "properties": it})["spec"]["versions"][0]
            | {"name": version, "storage": version == "v1"}
            for version, it in (properties | {marker: {}}).items()
        ]
        self.api.done("PATCH", f"{CRDS}/{self.name}.{languages.GROUP}", {"spec": {"versions": versions}})
        self.api.wait_until_served(
            f"{self.name}.{languages.GROUP}", f"/apis/{languages.GROUP}/{marker}/{self.name}"
        )

    def apply(self, manager, version, spec):
        group = f"{languages.GROUP}/{version}"
        body = named("it", {"apiVersion": group, "kind": f"Of{self.name}", "spec": spec})
        return self.api.send("PATCH", f"/apis/{group}/{self.name}/it?fieldManager={manager}", body, APPLY)


TEXT = {"type": "string"}


def test_an_apply_is_refused_if_the_object_does_not_fit_the_version_of_a_manager(clients):
    for api in clients:
        crd = Evolving(api, {"a": TEXT}, {"a": TEXT, "b": TEXT})
        assert crd.apply("ann", "v1", {"a": "x"})["code"] == 201

        answer = crd.apply("bob", "v2", {"b": "x"})

        assert answer["code"] == 500 and ".spec.b: field not declared in schema" in answer["body"]["message"]


def test_the_owner_of_a_part_owns_a_map_that_has_become_atomic(clients):
    pairs = {"type": "object", "additionalProperties": TEXT}
    for api in clients:
        crd = Evolving(api, {"map": pairs})
        crd.apply("ann", "v1", {"map": {"a": "x"}})
        crd.define(v1={"map": pairs | {"x-kubernetes-map-type": "atomic"}})

        answer = crd.apply("bob", "v1", {"map": {"b": "x"}})

        assert answer["body"]["message"] == 'Apply failed with 1 conflict: conflict with "ann": .spec.map'


def test_a_removed_version_blocks_applies_only_on_kube_apiserver(clients):
    codes = []
    for api in clients:
        crd = Evolving(api, {"a": TEXT}, {"a": TEXT})
        crd.apply("ann", "v2", {"a": "x"})
        crd.define(v1={"a": TEXT})

        codes.append(crd.apply("ann", "v1", {"a": "y"})["code"])

    assert codes == [500, 200]


def test_patterns_with_many_unicode_classes_match_alike(clients):
    patterns = {"long": "^" + r"\pL{500}" * 30 + "$", "mixed": r"^\p{Lu}[\p{Ll}\p{M} ]{1,200}\pN?é?$"}
    texts = ["ß" * 15_000, "ß" * 14_999, "Größe ٣", "größe", "Ae\u0301é", "A€", "Ab1"]
    answers = []
    for api in clients:
        crd = Evolving(api, {name: TEXT | {"pattern": pattern} for name, pattern in patterns.items()})
        specs = ({name: text} for name in patterns for text in texts)
        answers.append([crd.apply("ann&dryRun=All", "v1", spec)["code"] for spec in specs])

    assert answers[0] == answers[1] and answers[1].count(201) == 4
