"""An operator written with kopf, for test_admission_webhooks.py. It registers its own webhooks."""

import os
from typing import Any

import kopf

WIDGETS = ("example.com", "v1", "widgets")


@kopf.on.login()
def login(**arguments: Any) -> Any:
    return kopf.login_with_kubeconfig(**arguments)


@kopf.on.startup()
def configure(settings: kopf.OperatorSettings, **_: Any) -> None:
    certificate = os.environ["WEBHOOK_CERTIFICATE"]
    settings.admission.server = kopf.WebhookServer(
        addr="127.0.0.1", certfile=certificate, cafile=certificate, pkeyfile=os.environ["WEBHOOK_KEY"]
    )
    settings.admission.managed = "widgets.example.com"


@kopf.on.mutate(*WIDGETS, operations=["CREATE"])
def paint(spec: kopf.Spec, patch: kopf.Patch, **_: Any) -> None:
    if "color" not in spec:
        patch.spec["color"] = "blue"


@kopf.on.validate(*WIDGETS)
def measure(spec: kopf.Spec, warnings: list[str], **_: Any) -> None:
    if spec.get("size", 0) > 10:
        raise kopf.AdmissionError("the widget is too large", code=422)
    if spec.get("size", 0) > 5:
        warnings.append("the widget is large")


@kopf.on.create(*WIDGETS)
def build(spec: kopf.Spec, **_: Any) -> dict[str, str]:
    return {"color": spec["color"]}


@kopf.on.delete(*WIDGETS)
def dismantle(**_: Any) -> None:
    """With a handler for deletion, kopf adds a finalizer and removes it afterwards."""
