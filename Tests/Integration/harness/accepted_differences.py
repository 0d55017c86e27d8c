"""The differences between kube-apiserver's responses and Tern's that test_upstream.py accepts.

A pattern matches the whole name of a request and the whole text of a difference. Its only wildcard is `*`:
without alternatives, no part of it can go stale unnoticed. A pattern that matches nothing fails the test.
"""

import copy
import re
from typing import NamedTuple

from upstream import normal


class Difference(NamedTuple):
    request: str
    text: str
    is_refusal: bool = False


class Pattern:
    def __init__(self, request, text, only_refusals=False):
        self.description = f"{request} => {text}"
        self.request, self.text = (
            re.compile(".*".join(map(re.escape, glob.split("*"))), re.DOTALL) for glob in (request, text)
        )
        self.only_refusals = only_refusals

    def matches(self, difference):
        return bool(
            (difference.is_refusal or not self.only_refusals)
            and self.text.fullmatch(difference.text)
            and self.request.fullmatch(difference.request)
        )


def comparable(real, tern):
    """The two responses to a request, abridged if both servers found the object invalid."""
    if all(isinstance(response, dict) and response.get("code") == 422 for response in (real, tern)):
        return abridged(real), abridged(tern)
    return real, tern


def abridged(response):
    """Leaves out the list of causes in the message, since the causes are compared one by one, and the diffs
    and whole objects in each cause, which kube-apiserver prints from its internal Go types."""
    response = copy.deepcopy(response)
    body = response["body"]
    causes = body.get("details", {}).get("causes", {}).values()
    if causes and all(normal(cause["message"]) in body["message"] for cause in causes):
        body["message"] = re.sub(r"(?s)(?<= is invalid: ).*", "CAUSES", body["message"])
    for cause in causes:
        without_diff = normal(cause["message"]).partition("\n")[0]
        cause["message"] = re.sub(
            r'^(\w+ value): (null|\{.*\}|\[.*\]|"\{.*\}")(?=: |$)', r"\1: OBJECT", without_diff
        )
    return response


def on(request, *texts):
    return [Pattern(request, text) for text in texts]


def refusal(request, *texts):
    return [Pattern(request, text, only_refusals=True) for text in texts]


def causes(resource, real=(), tern=()):
    """Causes, each a field and a reason, that only one of the two servers gives when both refuse a write."""
    request, texts = f"*/{resource}*", []
    for names, sides in [(real, "real {*, tern nothing"), (tern, "real nothing, tern {*")]:
        texts += [".body.details.causes.{} FieldValue{}: ".format(*n.rsplit(" ", 1)) + sides for n in names]
    return refusal(request, *texts)


def message(request, real, tern):
    """A refusal, with a part of each server's message."""
    return refusal(request, f".body.message: real *{real}*, tern *{tern}*")


def reworded(resource, field, real, tern):
    """A cause that both servers give, with a part of each one's message."""
    return refusal(f"*/{resource}*", f".body.details.causes.{field} *.message: real *{real}*, tern *{tern}*")


def omitted(resource, *fields):
    """Fields that kube-apiserver writes as null."""
    return on(f"*/{resource}*", *(f"*.{field}: real None, tern nothing" for field in fields))


def unowned(request, *fields):
    """Fields that only kube-apiserver lists for a field manager."""
    return on(request, *(f".body.metadata.managedFields.*.{f}: real {{}}, tern nothing" for f in fields))


def unwarned(request, *warnings):
    return on(request, *(f".warnings: real [*{warning}*, tern []" for warning in warnings))


def status(request, real, tern, message=""):
    return on(request, f".code: real {real} *{message}*, tern {tern} *")


LABELS = "spec.template.metadata.labels Invalid"
MEDIA_TYPES = "only the following media types are accepted"
NO_MANAGERS = ".body.metadata.managedFields: real {*, tern nothing"
SPREAD = "spec.topologySpreadConstraints[{}].{{topologyKey, whenUnsatisfiable}} Duplicate"
TAINTS = [
    "taints[1] Duplicate",
    "taints[0].key Invalid",
    "taints[0].effect Required",
    "taints[0].effect NotSupported",
]

ACCEPTED = {
    # Differences that clients do not act on.
    "a refusal has the same code, reason and causes, in other words": [
        *message("GET */configmaps?*", "invalid continue token", "continue key is not valid"),
        *message("GET *resourceVersion=x*", "invalid resource version", 'Invalid value: "x"'),
        *message("GET *text/html*", "406: Not Acceptable", MEDIA_TYPES),
        *message("GET */things*", f"{MEDIA_TYPES}*protobuf", MEDIA_TYPES),
        *message("GET *", "you requested PartialObjectMetadata", MEDIA_TYPES),
        *message("POST */configmaps *", "is unrecognized*json parse error", "be handled*json parse error"),
        *message("POST */configmaps *", 'registered for version "v2"', "(v2) does not match the expected"),
        *message("POST */configmaps *", "unknown conversion", 'no kind "Secret" is registered'),
        *message("POST */configmaps *", "resourceVersion should not", "occurred: resourceVersion should not"),
        *message("POST */things*", "API version in the data ()", "'apiVersion' is missing"),
        *message("POST */things*", "API version in the data", 'no kind "Thing" is registered'),
        *message("POST */things*", "Kind* is missing in", "'Kind' or 'apiVersion' is missing"),
        *message("POST */subjectaccessreviews *", "'.authorization.k8s.io", "'SubjectAccessReview.*CAUSES"),
        *message("PUT *?dryRun=All *", "s.* is invalid: CAUSES", "is invalid: CAUSES"),
        *message("PUT */things/full/scale -1", "Thing.a.io*CAUSES", "Scale.autoscaling*CAUSES"),
        *message("*/configmaps/written*", "was undeterminable", "name must be provided"),
        *message("PUT *", "StorageError*Precondition failed: UID", "Precondition failed: UID"),
        *message("DELETE *", "the UID in the precondition", "Precondition failed: UID"),
        *message("PATCH *", "415: Unsupported Media Type", "unknown format - accepted media types"),
        *message("PATCH *", "cannot unmarshal array", "merge patch must be an object"),
        *message("PATCH *", "of type []handlers.jsonPatchOp", "of type jsonpatch.Patch"),
        *message("PATCH *", "'unexpected end of JSON", "error decoding patch: unexpected end of JSON"),
        *reworded("certificatesigningrequests", "spec.request", '"": PEM block', "OBJECT: PEM block"),
        *reworded("configmaps", "fieldValidation", 'values: "", "Ignore"', 'values: "Ignore"'),
        *reworded("endpoints", "*.ip", "valid IP address'", "valid IP address, (e.g."),
        *reworded("events", "message", '"": field is immutable', "OBJECT: field is immutable"),
        *reworded("ingressclasses", "spec.parameters.*", "'Required value'", "is required"),
        *reworded("ingresses", "*.service.name", "DNS-1035 label", "RFC 1123 label"),
        *reworded("jobs", "metadata.name", "invalid DNS label", "RFC 1123 subdomain"),
        *reworded("jobs", "spec.podFailurePolicy.*", "value: specifying one", "OBJECT: specifying one"),
        *reworded("jobs", "spec.podFailurePolicy.*", "Required value: valid values", "'Required value'"),
        *reworded("jobs", "*.succeededCount", "(the number of indexes", "must be less than or equal to"),
        *reworded("jobs", "*.succeededIndexes", "error parsing", "must be rising indexes"),
        *reworded("limitranges", "spec.limits[0].type", "name part must", "must be a standard limit type"),
        *reworded("networkpolicies", "*.endPort", "70000: must be greater", "90: must be greater"),
        *reworded("persistentvolumeclaims", "spec", "OBJECT: must match", '"dataSource": must match'),
        *reworded("persistentvolumes", "nodeAffinity", "immutable, except for", "field is immutable"),
        *reworded("pods", "*.valueFrom", "or `secretKeyRef`", "`secretKeyRef` or `fileKeyRef`"),
        *reworded(
            "pods", "*.resourceFieldRef.resource", '"limits.cpu", "limits.', '"limits.cpu", "requests.'
        ),
        *reworded("pods", "spec.dnsConfig.searches[0]", "RFC 1123 subdomain*_?", "RFC 1123 subdomain"),
        *reworded("pods", "spec.dnsPolicy", 'values: "ClusterFirstWithHostNet"', 'values: "ClusterFirst"'),
        *reworded("pods", "spec.tolerations[0].effect", 'values: "NoSchedule"', 'values: "NoExecute"'),
        *reworded("services", "metadata.name", "DNS-1035 label", "RFC 1123 label"),
        *reworded("statefulsets", "spec.updateStrategy", "OBJECT: must be", "must be*RollingUpdate*OnDelete"),
        *reworded("storageclasses", "provisioner", '"no good!": name part', '"No Good!": name part'),
        *reworded("things/full/scale", "spec.replicas", "should be greater than", "must be greater than"),
        *reworded("volumeattachments", "spec.attacher", "RFC 1123 subdomain", "name part must"),
    ],
    "the refusal of a patched object that cannot be decoded also names its kind": [
        *reworded("*", "patch", "json: cannot unmarshal", "be handled as a *: json: cannot unmarshal"),
        *reworded("*", "patch", "strict decoding error", "be handled as a *: strict decoding error"),
        *reworded("*", "patch", "parsing time", "be handled as a *: parsing time"),
        *reworded("*", "patch", "quantities must match", "be handled as a *: quantities must match"),
    ],
    "a patch's duplicate owner references get the warning that a create or update gets": on(
        "PATCH * /metadata/ownerReferences/- *",
        ".warnings[0]: real *duplicate entries after mutating admission*, tern *duplicate entries; *",
    ),
    "a new NetworkPolicy that the nodes will ignore gets a warning": [
        Pattern(request, ".warnings: real [*, tern [*Tern does not enforce NetworkPolicies*")
        for request in ("POST */networkpolicies*", "PATCH */networkpolicies/new?*")
    ],
    "the details of a refusal differ": [
        *refusal("PUT *?dryRun=All *", ".body.details.kind: real '*s', tern '*'"),
        *refusal('DELETE * {"preconditions"*', ".body.details.kind: real '*', tern '*s'"),
        *refusal(
            "POST */subjectaccessreviews *", ".body.details.kind: real nothing, tern 'SubjectAccessReview'"
        ),
        *refusal(
            "PUT */things/full/scale -1",
            ".body.details.kind: real 'Thing', tern 'Scale'",
            ".body.details.group: real 'a.io', tern 'autoscaling'",
        ),
        *refusal(
            "PATCH *",
            ".body.details.causes: real nothing, tern *operation does not apply*",
            ".body.details.causes: real nothing, tern *test failed*",
        ),
        *refusal('PATCH * "application/json" *', ".body.details: real {}, tern nothing"),
        *refusal('GET * {"accept": "text/html"}', ".body.details: real {}, tern nothing"),
        *refusal(
            'POST */configmaps *"w2"*',
            ".body.reason: real nothing, tern 'InternalError'",
            ".body.details: real nothing, tern *resourceVersion should not be set*",
        ),
    ],
    "the same refusal names a neighbouring field, or omits or adds a cause that follows from another": [
        *causes(
            "pods",
            real=[
                "spec.volumes[5].projected.sources[0].serviceAccountToken Forbidden",
                "spec.volumes[5].projected.path Required",
                "spec.volumes[8].name Invalid",
                "spec.containers[0].lifecycle.preStop.sleep Invalid",
                SPREAD.format(0),
            ],
            tern=[
                "spec.volumes[5].projected.sources[0].serviceAccountToken.path Required",
                "spec.volumes[8].ephemeral.name Invalid",
                "spec.containers[0].lifecycle.preStop.sleep.seconds Invalid",
                SPREAD.format(1),
            ],
        ),
        *causes("daemonsets", tern=[LABELS, "spec.selector Required"]),
        *causes(
            "deployments",
            real=[
                "spec.selector Invalid",
                "spec.strategy NotSupported",
                "spec.strategy.rollingUpdate.maxUnavailable Invalid",
            ],
            tern=[LABELS, "spec.strategy.type NotSupported"],
        ),
        *causes(
            "replicasets",
            real=["spec.selector Invalid"],
            tern=[LABELS],
        ),
        *causes(
            "statefulsets",
            real=[
                "spec.selector Invalid",
                "spec.podManagementPolicy Invalid",
            ],
            tern=[LABELS, "spec.podManagementPolicy NotSupported"],
        ),
        *causes(
            "jobs",
            real=[LABELS, "metadata.name Invalid", "spec.managedBy Required"],
            tern=[
                "metadata.labels Invalid",
                "spec.backoffLimitPerIndex Invalid",
                "spec.maxFailedIndexes Invalid",
                "spec.managedBy Invalid",
            ],
        ),
        *causes(
            "nodes",
            real=[f"metadata.{taint}" for taint in TAINTS] + ["status.capacity.cpu Invalid"],
            tern=[f"spec.{taint}" for taint in TAINTS] + ["status.capacity[cpu] Invalid"],
        ),
        *causes("persistentvolumeclaims", real=["spec.dataSource Invalid"]),
        *causes("events", tern=["metadata.name Invalid"]),
        *causes("clusterroles", real=["aggregationRule.clusterRoleSelectors[0] Invalid"]),
        *causes("csidrivers", real=["spec.attachedRequired Invalid"], tern=["spec.attachRequired Invalid"]),
        *causes("csinodes", real=["spec.drivers Invalid"], tern=["spec.drivers[0] Invalid"]),
        *causes(
            "volumeattachments", real=["spec.attacher Invalid", "spec.source.persistentVolumeName Invalid"]
        ),
        *causes(
            "runtimeclasses", real=["overhead.limits[cpu] Invalid"], tern=["overhead.podFixed[cpu] Invalid"]
        ),
        *causes(
            "resourceclaims",
            real=["spec.devices.requests[1].name Duplicate"],
            tern=["spec.devices.requests[1] Duplicate"],
        ),
        *causes(
            "customresourcedefinitions",
            real=[
                "status.storedVersions Invalid",
                "spec.version Invalid",
                "spec.validation.openAPIV3Schema.properties[spec].properties[replicas].default TypeInvalid",
            ],
            tern=["metadata.name Invalid"],
        ),
        *causes("configmaps?dryRun=odd", real=["dryRun NotSupported"], tern=["dryRun[0] NotSupported"]),
        *causes("things/full/scale -1", real=[".spec.replicas Invalid"]),
    ],
    "a client's mistake is a 4xx, not a 500": [
        *status("PATCH */deployments/*", 500, 400, "does not contain declared merge key"),
        *status("PATCH */deployments/*", 500, 400, "field not declared in schema"),
        *status("PATCH */deployments/*", 500, 400, "duplicate entries for key"),
        *status("POST */binding *", 500, 422, "target.name: Required value"),
        # The patch merges ports of one number, which leaves one node port twice.
        *on(
            "{'type': *} to {'type': *} by PATCH application/strategic-merge-patch+json",
            "[0]: real 500, tern 422",
        ),
    ],
    "a request with two mistakes, or one that cannot be decoded, is refused with another code": [
        *status("POST */things?* replace /kind *", 422, 400, "must be Thing"),
        *status('PATCH * [{"op": "odd"}]', 422, 400),
        *status('PATCH * "application/apply-patch+yaml" "b\'{\'"', 422, 400, "fieldManager: Required value"),
        *status("GET */configmaps/none *as=PartialObjectMetadataList*", 404, 406),
    ],
    "fields that Go writes as null or empty are left out, and no field manager owns them": [
        *on("GET *includeObject=None*", ".body.rows[*].object: real None, tern nothing"),
        *omitted("customresourcedefinitions", "status.conditions"),
        *omitted("deployments", "conditions[*].lastTransitionTime", "conditions[*].lastUpdateTime"),
        *omitted("events", "eventTime", "firstTimestamp", "lastTimestamp"),
        *omitted("events", "deprecatedFirstTimestamp", "deprecatedLastTimestamp"),
        *omitted("nodes", "conditions[*].lastTransitionTime", "conditions[*].lastHeartbeatTime"),
        *omitted("persistentvolumeclaims", "spec.dataSource.apiGroup", "spec.dataSourceRef.apiGroup"),
        *omitted("pods", "conditions[*].lastTransitionTime", "conditions[*].lastProbeTime"),
        *omitted("pods", "projected.sources", "state.running.startedAt"),
        *omitted("serviceaccounts/*/token", "spec.boundObjectRef"),
        *on("*/things*", ".body.metadata.continue: real '', tern nothing"),
        *on(
            "POST */customresourcedefinitions *",
            ".body.status.acceptedNames: real {'plural': '', 'kind': ''}, tern nothing",
        ),
        *unowned("*", "f:lastTransitionTime", "f:lastProbeTime", "f:lastUpdateTime", "f:lastHeartbeatTime"),
        *unowned("*/persistentvolumeclaims*", "f:dataSourceRef.f:apiGroup"),
        *unowned("*/pods* /spec/volumes/5/projected*", "f:projected.f:sources"),
    ],
    "an empty list is stored as null, so Tern sees no change for an update to own": [
        *unowned("POST */endpointslices* /endpoints*", "f:endpoints"),
        *unowned("POST */endpointslices* /ports*", "f:ports"),
        *unowned("POST */clusterroles* /rules*", "f:rules"),
        *on("POST */limitranges* /spec/limits*", NO_MANAGERS),
        *on("POST */roles* /rules*", NO_MANAGERS),
        *on("POST */csinodes* /spec/drivers*", NO_MANAGERS),
        *on("POST */resourceclaims* /spec/devices/requests*", NO_MANAGERS),
    ],
    'kube-apiserver sees a change where Go spells the same value differently (1 and "1", null)': [
        *refusal(
            "PATCH */pods/container?*fieldManager=a *",
            ".body.details.causes.*.resources.* FieldManagerConflict: real {*}, tern nothing",
        ),
        *message("PATCH */pods/container?*fieldManager=a *", "with 6 conflicts", "with 2 conflicts"),
        *status("PATCH */persistentvolumeclaims/full?*fieldManager=a *", 409, 200, ".spec.dataSource"),
        *status("PATCH */resourcequotas/full?*fieldManager=a *", 409, 200, ".spec.hard.pods"),
        *status("PATCH */runtimeclasses/full?*fieldManager=a *", 409, 200, ".overhead.podFixed.cpu"),
        *status("PATCH */controllerrevisions/* /revision *", 422, 200, "data: Invalid value"),
        *on(
            "PATCH */events/new?*fieldManager=a *",
            ".body.metadata.managedFields.tester Update : real nothing, tern {*",
        ),
    ],
    "managedFields records all times, and who scaled": [
        *on("PATCH *", ".body.metadata.managedFields.* Apply *.time: real nothing, tern '*Z'"),
        *on("GET *", "*.metadata.managedFields.tester Update scale: real nothing, tern {*"),
    ],
    "the server's own writes, reviews and tokens have other metadata": [
        *on(
            "*/customresourcedefinitions/*",
            ".body.metadata.managedFields.kube-apiserver Update status: real {*, tern nothing",
        ),
        *on("POST */token *", NO_MANAGERS),
        *on("POST *reviews *", NO_MANAGERS),
        *on(
            "GET */default/services/kubernetes ",
            ".body.metadata.managedFields.kube-apiserver Update : real {*, tern nothing",
            ".body.metadata.managedFields.tern Update : real nothing, tern {*",
            ".body.spec.ports[0].targetPort: real *, tern *",
        ),
    ],
    "table columns have no descriptions, and an Event's name column has no format": [
        *on("GET *", ".body.columnDefinitions[*].description: real *, tern ''"),
        *on("GET */things*", ".body.columnDefinitions[0].description: real *, tern 'The name of *'"),
        *on("GET */events/*", ".body.columnDefinitions[9].format: real 'name', tern ''"),
    ],
    "discovery lists a custom resource's verbs in another order": on(
        "GET /apis/a.io/v1 ",
        ".body.resources[0].verbs[4]: real 'patch', tern 'watch'",
        ".body.resources[0].verbs[6]: real 'update', tern 'patch'",
        ".body.resources[0].verbs[7]: real 'watch', tern 'update'",
    ),
    "the 404 for an unknown group is a Status, not plain text": on(
        "GET /apis/odd/v1 ",
        ".type: real 'text/plain; charset=utf-8', tern 'application/json'",
        ".body: real \"b'404 '\", tern {'kind': 'Status', *'reason': 'NotFound'*",
    ),
    "the behavior annotation of autoscaling/v1 has JSON's field names, not Go's": on(
        "GET /apis/autoscaling/v1/*",
        ".body.metadata.annotations.*/behavior: real '{\"ScaleUp\":*', tern '{\"scaleUp\":*'",
    ),
    "kube-apiserver completes these objects when it reads them, so its first PUT is a change": [
        *on("*/persistentvolumeclaims/* is kept by a PUT of itself", ": real False, tern True"),
        *on("*/jobs/* is kept by a PUT of itself", ": real False, tern True"),
    ],
    "a ResourceClaim that kube-apiserver stored is encoded differently, so Tern's first PUT is a change": on(
        "stored */resourceclaims/full", ".metadata.resourceVersion: real '*', tern '*'"
    ),
    "a custom resource's scale subresource behaves like that of a built-in kind": [
        *on("PATCH */things/full/scale with another uid", ": real 200, tern 409"),
        *on(
            "GET */things/full/scale *",
            ".body.columnDefinitions[0].format: real 'name', tern ''",
            ".body.columnDefinitions[3].type: real 'date', tern 'string'",
        ),
    ],
    "Tern accepts two more field selectors": [
        *on("/apis/events.k8s.io/*/events by involvedObject.uid", ": real 400, tern 200"),
        *on("*/replicasets by status.replicas", ": real 400, tern 200"),
    ],
    "kube-apiserver forgets all field managers when a list element lacks its key": on(
        "*/serviceaccounts* /secrets/0*", ".body.metadata.managedFields: real nothing, tern {*"
    ),
    "the kube-apiserver under test is 1.34, and Tern follows 1.36": [
        *on(
            "*/things*",
            "*.tester Update status.fieldsV1.f:metadata: real {'f:labels'*, tern nothing",
            "*.tester Update status: real {*'fieldsV1': {'f:metadata'*, tern nothing",
        ),
        *on(
            "GET */serviceaccounts/full?includeObject=None *",
            ".body.columnDefinitions: real [*, tern [*",
            ".body.rows[0].cells: real ['full', 1, '*'], tern ['full', '*']",
        ),
        *status("POST */pods?* /spec/initContainers/0/restartPolicy *", 201, 422),
        *causes("horizontalpodautoscalers", tern=["spec.maxReplicas Required"]),
        *causes("runtimeclasses", real=["handler Invalid"], tern=["handler Required"]),
        *causes("jobs/least/status", real=["status.startTime Required"], tern=["status.startTime Invalid"]),
        *causes("jobs/full?*/image", real=["spec.template Invalid"], tern=["spec.template.spec Invalid"]),
        *causes(
            "storageclasses/full",
            real=["provisioner Forbidden", "parameters Forbidden", "reclaimPolicy Forbidden"],
            tern=["provisioner Invalid", "parameters Invalid", "reclaimPolicy Invalid"],
        ),
    ],
    "kube-apiserver accepts an invalid value": [
        *on(
            "POST */limitranges?* /metadata*", ".code: real 201 '', tern 422 *metadata.name: Required value*"
        ),
        *status("POST */endpointslices?* /ports/0/port *", 201, 422),
        *on(
            "POST */services?* /spec/ports/0/nodePort -1",
            ".body.spec.healthCheckNodePort: real '*', tern nothing",
        ),
    ],
    # Not implemented yet.
    "a stray $retainKeys gets no warning": unwarned("PATCH */deployments/*", "unknown field*$retainKeys"),
}


class Ledger:
    """Records which patterns have matched, over all comparisons of a run."""

    def __init__(self):
        self.used = set()

    def unexpected(self, differences):
        """The differences of one comparison that no pattern accepts, one on each line."""
        lines = []
        for difference in differences:
            matching = {p for patterns in ACCEPTED.values() for p in patterns if p.matches(difference)}
            self.used |= matching
            if not matching:
                lines.append(f"{difference.request} => {difference.text}")
        return "\n".join(lines)

    def unused(self):
        """The patterns that have matched nothing, one on each line."""
        return "\n".join(
            f"{reason}: {pattern.description}"
            for reason, patterns in ACCEPTED.items()
            for pattern in patterns
            if pattern not in self.used
        )
