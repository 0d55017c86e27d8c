"""The same CEL expressions on kube-apiserver and on Tern: errors, results and runtime costs are equal."""

import bisect
import contextlib
import re

import pytest

from cluster import Cluster
from kube import Kube
from upstream import Client, binary, real_apiserver

pytestmark = [
    pytest.mark.slow,
    pytest.mark.skipif(not binary("kube-apiserver"), reason="no kube-apiserver in KUBERNETES_BIN or PATH"),
]

ADMISSION = "/apis/admissionregistration.k8s.io/v1"

REFUSED = r"""
object.a = 1
'abc
(1 + 2
1 2
1 +
object.true
object.`a-b`
namespace == 1
9223372036854775808 > 0
has(object)
[1].all(1, true)
[1].all(i, i, true)
other || f(1)
request.other
request.name.x
request.name == 1
request.name.size(1)
true && request.userInfo.extra
1.all(x, x)
[1, 'a'] == []
{'a': 1, 'b': object.a} == {}
[?1] == []
[[], [1], ['a']] == []
null == 1
timestamp(0) + 1
'é' + 1
optional.of(1).or(2)
[].map(x, x.a)[0].b.c(1)
int('x') == 1
""".strip().splitlines()

EVALUATED = r"""
[1, 2] + [3]
object.metadata.finalizers[0]
object.metadata.finalizers[object.metadata.finalizers.size() - 1]
object.data[object.data.key]
object.metadata.finalizers[3]
object.data.absent
object.data.absent == 'a' || true
has(object.data.key) && !has(object.data.absent)
has(object.?absent.x)
has(object.data.key.x)
object.data.?absent.orValue('none')
object.?data.key.orValue('none')
object.data[?'key'].or(optional.of('x')).value()
object.data.?key.optMap(k, k + k).value()
object.data.?key.optFlatMap(k, optional.of(1)).hasValue()
object.data.key == 'long' ? object.data.long : ''
(true ? object.data : object.metadata).key
string(object.data.key) in ['a', 'long']
object.data.key in ['a', 'long']
'a.io/b' in object.metadata.finalizers
'a.io/b' in object.metadata.finalizers.map(f, f)
[object.data.key, ?object.data.?absent]
{'a': object.data.key}.a
object.data.key == ''
object.data.long == object.data.long
object.data.long < object.data.long
string(object.data.long) + object.data.long
object.data.long + object.data.long
object.data.long.matches('^[a-zé]+$') && matches(object.data.long, 'a')
object.data.long.contains('xyz') && object.data.long.endsWith('z')
size(bytes(string(object.data.long)))
object.metadata.finalizers.all(f, f != '')
object.metadata.finalizers.all(f, f == '')
object.metadata.finalizers.exists(f, f == 'a.io/b')
object.metadata.finalizers.exists_one(f, f == 'a.io/b')
object.metadata.finalizers.map(f, 1)
object.metadata.finalizers.map(f, f != 'a.io/b', f + f)
object.metadata.finalizers.filter(f, f > 'a.io/a')
object.metadata.finalizers.exists(i, f, i == 2)
object.metadata.finalizers.transformList(i, f, i > 0, i)
object.metadata.finalizers.transformMap(i, f, f).size()
object.metadata.finalizers.transformMapEntry(i, f, {f: i}).size()
[0, 1, 2].exists(x, 2 / x == 1)
[1, 2].all(x, [3, 4].exists(y, x + y == 5))
object.data.key + 1
int(object.data)
size(dyn(1))
object.data < 1
9223372036854775807 + size(object.data.key)
string(1234567.0) + string(0.00001) + string(1e21) + string(123456.5)
string(duration('1h0.5s')) + string(timestamp('2026-03-29T01:30:00.25Z') - duration('1ns'))
timestamp('2026-03-29T01:30:00Z').getHours('Europe/Paris')
duration('1.5s').getMilliseconds()
{true: 1, false: 2, true: 3}[true] + {1.0: 5}[1.0]
dyn(1) == 1.0 && 1 < 1.5 && dyn(9007199254740993) == 9007199254740992.0
[1, 2].first().value() + optional.unwrap([optional.of(1)])[0]
""".strip().splitlines()


@pytest.fixture(scope="module")
def servers():
    with Cluster(size=1) as masters, Kube(masters=masters, options=["--no-controllers"]) as kube:
        with real_apiserver(kube, "/real") as real:
            kube.wait_ready(real)
            yield Client(real), Client(kube.replicas[0])


def policy(expressions):
    rule = {"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["configmaps"]}
    return {
        "metadata": {"name": "cel"},
        "spec": {
            "matchConstraints": {"resourceRules": [rule]},
            "validations": [{"expression": e} for e in expressions],
        },
    }


def refusal(api, expression):
    """The first error of an expression that does not compile."""
    response = api.send("POST", f"{ADMISSION}/validatingadmissionpolicies?dryRun=All", policy([expression]))
    if response["code"] == 201:
        return None
    return re.search(
        r"(compilation|instantiation) failed.*", response["body"]["details"]["causes"][0]["message"]
    )[0]


def failure(api, index, padding=0):
    """The error of the expression with that index, if it has one."""
    data = {
        "index": str(index),
        "key": "long",
        "long": "abcdéfghijklmnopqrstuvwxyz",
        "padding": "x" * 10 * padding,
    }
    body = {"metadata": {"name": "cel", "finalizers": ["a.io/a", "a.io/b", "a.io/c"]}, "data": data}
    response = api.send("POST", "/api/v1/namespaces/default/configmaps?dryRun=All", body)
    return (
        None if response["code"] == 201 else response["body"]["message"].rpartition("resulted in error: ")[2]
    )


@contextlib.contextmanager
def enforced(api, expressions):
    """A policy in which the ConfigMap's `index` chooses the expression that runs."""
    guarded = [f"object.data.index != '{i}' || {e}" for i, e in enumerate(expressions)]
    api.done(
        "POST", f"{ADMISSION}/validatingadmissionpolicies", policy(guarded + ["object.data.index != '-1'"])
    )
    api.create(
        f"{ADMISSION}/validatingadmissionpolicybindings",
        "cel",
        spec={"policyName": "cel", "validationActions": ["Deny"]},
    )
    api.after_barrier(lambda: failure(api, -1))
    yield
    for resource in ["validatingadmissionpolicybindings", "validatingadmissionpolicies"]:
        api.done("DELETE", f"{ADMISSION}/{resource}/cel")
    api.after_barrier(lambda: not failure(api, -1))


def results(api, expressions):
    """Each result is shown by the error of using it as a key."""
    with enforced(api, [f"{{'': true}}['is %s'.format([dyn({e})])]" for e in expressions]):
        return {e: failure(api, i) for i, e in enumerate(expressions)}


def margins(api, expressions):
    """How much cost can be added to each expression before it exceeds the limit of 1,000,000."""
    burn = f"'{'x' * 9990}'.contains('{'y' * 10000}') || !object.data.padding.startsWith('')"
    with enforced(api, [f"{burn} || [dyn({e})].size() == 1" for e in expressions]):
        return {
            e: bisect.bisect(
                range(1024), False, key=lambda padding: "cost limit" in (failure(api, i, padding) or "")
            )
            for i, e in enumerate(expressions)
        }


def differing(real, tern):
    return {
        expression: (real[expression], tern[expression])
        for expression in real
        if real[expression] != tern[expression]
    }


def test_compile_errors_are_equal(servers):
    real, tern = ({e: refusal(api, e) for e in REFUSED} for api in servers)
    assert all(real.values()) and not differing(real, tern)


def test_results_are_equal(servers):
    real, tern = (results(api, EVALUATED) for api in servers)
    assert all(real.values()) and not differing(real, tern)


def test_runtime_costs_are_equal(servers):
    real, tern = (margins(api, EVALUATED) for api in servers)
    assert all(0 < margin < 1024 for margin in real.values()) and not differing(real, tern)
