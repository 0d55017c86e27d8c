"""The differences that test_api_conversations.py accepts, as patterns of a step and a difference's text."""

from accepted_differences import Pattern, on


def each(steps: list[str], *texts: str) -> list[Pattern]:
    return [pattern for step in steps for pattern in on(step, *texts)]


def absent(step: str, *fields: str) -> list[Pattern]:
    """Parts that only kube-apiserver sends."""
    return each([step], *(f"*{field}: real *, tern nothing" for field in fields))


HOOKS = "first second validate"
REPEATED_REVIEWS = [f".{hook}[1]: real {{*, tern nothing" for hook in HOOKS.split()]

ACCEPTED = {
    "fields that Go writes as null or empty are left out, and no field manager owns them": [
        *each(
            ["*pod*"],
            "*.conditions[*].lastProbeTime: real None, tern nothing",
            "*.conditions[*].lastTransitionTime: real None, tern nothing",
            "*.f:lastProbeTime: real {}, tern nothing",
            "*.f:lastTransitionTime: real {}, tern nothing",
        ),
        *on(
            "token",
            "*.spec.boundObjectRef: real None, tern nothing",
            "*.status.expirationTimestamp: real None, tern nothing",
        ),
        *on(
            "*definition*",
            "*.status.conditions: real None, tern nothing",
            "*.status.acceptedNames: real {'plural': '', 'kind': ''}, tern nothing",
        ),
        *on("v*", "*.metadata.continue: real '', tern nothing"),
    ],
    "managedFields has all times, and neither the server's own writes nor what is never stored": [
        *each(
            ["pod bind*", "evict*", "*scale*", "token", "access review"],
            "*bject.metadata.managedFields: real {'tester Update *, tern nothing",
        ),
        *absent("*definition*", ".managedFields.kube-apiserver Update status"),
        *absent("watch poddisruptionbudgets b", ".managedFields.kube-apiserver Update status"),
        *on("watch poddisruptionbudgets b", "[3].*.f:status.f:disruptionsAllowed: real nothing, tern {}"),
        *on("*", "*.managedFields.tester Update scale.time: real nothing, tern '*Z'"),
    ],
    "responses differ as accepted_differences.py says": [
        *on("get table", ".audit[1].responseObject.columnDefinitions[*].description: real *, tern ''"),
        *on(
            "delete precondition",
            ".audit[1].*.message: real *the UID in the precondition*, tern *Precondition failed: UID*",
            ".audit[1].*.details.kind: real 'ConfigMap', tern 'configmaps'",
        ),
    ],
    "the kube-apiserver under test is 1.34, and Tern follows 1.36": [
        # Constrained impersonation (KEP-5284).
        *on("impersonate", ".order: real 'authorize *, tern 'authorize *", ".authorize[*"),
        *on(
            "pod exec by get",
            f".order: real 'authorize {HOOKS}', tern 'authorize authorize {HOOKS}'",
            ".authorize[1]: real nothing, tern {*",
        ),
    ],
    "kube-apiserver takes the lost nanoseconds of a time in managedFields for a change by the webhook": on(
        "patch dry",
        f".order: real 'authorize first second first validate', tern 'authorize {HOOKS}'",
        ".first[1]: real {*, tern nothing",
        '.audit[1].annotations.*/round_0_index_1: real *"mutated":true*, tern *"mutated":false*',
        ".audit[1].annotations.*/round_1_index_0: real *, tern nothing",
    ),
    "a deletion is admitted once, even if it takes two steps": each(
        ["delete orphan in the background", "pod delete now", "pod delete unbound", "pod delete at once"],
        f".order: real 'authorize {HOOKS} {HOOKS}', tern 'authorize {HOOKS}'",
        *REPEATED_REVIEWS,
    ),
    "an update that creates is authorized for that before any webhook is called": each(
        ["update creates", "apply creates", "v1 apply", "v2 apply"],
        ".order: real 'authorize *first second authorize *', tern 'authorize authorize *first second *'",
    ),
    "webhooks are told the name of each object of a collection that is deleted": on(
        "*delete collection*", ".*.request.name: real nothing, tern '*'"
    ),
    "a list is converted in one review, and a deletion needs no conversion": [
        *on(
            "v2 list",
            ".order: real 'authorize convert convert', tern 'authorize convert'",
            ".convert[0].request.objects[1]: real nothing, tern {*",
            ".convert[1]: real {*, tern nothing",
        ),
        *on(
            "v2 delete",
            f".order: real 'authorize convert *, tern 'authorize {HOOKS}'",
            ".convert: real [*, tern nothing",
        ),
        *on(
            "v2 delete collection",
            f".order: real 'authorize convert *, tern 'authorize {HOOKS} convert'",
            ".convert[*]: real {*, tern nothing",
        ),
    ],
    "objects are converted as they are read from the watch cache, with their resource versions": on(
        "v2 *", ".convert[*].request.objects[0].metadata.resourceVersion: real nothing, tern '*'"
    ),
    "a CRD is established in one write, and its deletion reports no progress": [
        *on("watch customresourcedefinitions *", ".Installing: real {*, tern nothing"),
        *on(
            "watch customresourcedefinitions wares.a.io",
            ".InstanceDeletionInProgress: real {*, tern nothing",
            ".DELETED.object.status.conditions[2].reason: real '*InProgress', tern '*Pending'",
            ".DELETED.object.status.conditions[2].message: real '*in progress', tern '*begin soon'",
        ),
    ],
    "admission comes before the server fills in a token's account or a definition's status": [
        *absent("token", ".request.object.metadata.uid", ".request.object.metadata.creationTimestamp"),
        *absent("definition create", "bject.status.storedVersions"),
    ],
    "the audit log has DeleteOptions as they were sent, without the name of Go's internal version": on(
        "delete *",
        ".audit[1].requestObject.kind: real 'DeleteOptions', tern nothing",
        ".audit[1].requestObject.apiVersion: real 'meta.k8s.io/__internal', tern nothing",
    ),
    "calls name their own program, and have only the headers that they need": [
        *on("first call *", ".headers.user-agent: real *, tern 'tern-apiserver'"),
        *absent("first call to /apis/*", ".headers.user-agent"),
        *on(
            "first call *",
            ".headers.accept-encoding: real 'gzip', tern nothing",
            ".headers.accept: real nothing, tern 'application/json'",
        ),
        *absent("first call to /openapi/v*", ".x-forwarded-host", ".x-forwarded-proto", ".x-forwarded-uri"),
    ],
    "an aggregated server is asked for the resources of each version, not first for aggregated discovery": on(
        "first call to /apis", ": real {'request': 'GET /apis', *, tern nothing"
    ),
    "a path is passed on as it was sent, where Go escapes an asterisk": on(
        "proxy escaped", ".proxy[0].*: real '*/flunders/%2A/a%7Cb/', tern '*/flunders/*/a%7Cb/'"
    ),
}
