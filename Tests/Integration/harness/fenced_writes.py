"""Small objects to write, and the header that ties a write to the term of a Lease."""

import base64

MAPS = "/api/v1/namespaces/default/configmaps"
PODS = "/api/v1/namespaces/default/pods"
WEBHOOKS = "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations"


def fence(lease, uid=None):
    metadata, spec = lease["metadata"], lease["spec"]
    holder = base64.b64encode(spec["holderIdentity"].encode()).decode()
    fields = [
        metadata["namespace"],
        metadata["name"],
        uid or metadata["uid"],
        spec.get("leaseTransitions", 0),
    ]
    return {"Tern-Fence": " ".join(map(str, [*fields, holder]))}


def named(name, **more):
    return {"metadata": {"name": name}, **more}


def pod(name):
    spec = {"containers": [{"name": "app", "image": "app:1"}], "automountServiceAccountToken": False}
    return named(name, spec=spec)
