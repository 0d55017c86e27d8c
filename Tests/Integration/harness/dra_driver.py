"""The kubelet plugin of a DRA driver for tests, to be run inside a node until its input ends.

dra_driver.py NAME VERSION   Each claim gets the device `a`, and has a file in /run/NAME while it is prepared.
                             A claim whose name contains `cdi` also sets the variable CLAIM through CDI.
                             One whose name contains `broken` cannot be prepared.
dra_driver.py                Prints the devices of claims that the pod resources API shows.
"""

import json
import sys
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import grpc

from device_plugin import ROOT, call, field, fields


class Driver:
    def __init__(self, name: str) -> None:
        self.name = name
        self.directory = Path("/run", name)
        self.directory.mkdir(exist_ok=True)

    def prepare(self, request: bytes, _: object) -> bytes:
        response = b""
        for uid, name in claims(request):
            if "broken" in name:
                response += field(1, field(1, uid) + field(2, field(2, "as the test asked")))
                continue
            (self.directory / name).touch()
            device = field(1, "gpu") + field(2, "node-1") + field(3, "a")
            if "cdi" in name:
                device += field(4, self.write_cdi_device(name))
            response += field(1, field(1, uid) + field(2, field(1, device)))
        return response

    def unprepare(self, request: bytes, _: object) -> bytes:
        for _uid, name in claims(request):
            (self.directory / name).unlink(missing_ok=True)
        return b"".join(field(1, field(1, uid) + field(2, b"")) for uid, _name in claims(request))

    def write_cdi_device(self, claim: str) -> str:
        device = {"name": claim, "containerEdits": {"env": [f"CLAIM={claim}"]}}
        specification = {"cdiVersion": "0.5.0", "kind": f"{self.name}/gpu", "devices": [device]}
        Path("/run/cdi").mkdir(exist_ok=True)
        Path(f"/run/cdi/{claim}.json").write_text(json.dumps(specification))
        return f"{self.name}/gpu={claim}"

    def serve(self, version: str, interceptors: Sequence[grpc.ServerInterceptor] = ()) -> None:
        unary = grpc.unary_unary_rpc_method_handler
        info = field(1, "DRAPlugin") + field(2, self.name) + field(4, f"{version}.DRAPlugin")
        services = {
            f"k8s.io.kubelet.pkg.apis.dra.{version}.DRAPlugin": {
                "NodePrepareResources": unary(self.prepare),
                "NodeUnprepareResources": unary(self.unprepare),
            },
            "pluginregistration.Registration": {
                "GetInfo": unary(lambda *_: info),
                "NotifyRegistrationStatus": unary(lambda *_: b""),
            },
        }
        handlers = [grpc.method_handlers_generic_handler(*service) for service in services.items()]
        server = grpc.server(ThreadPoolExecutor(2), handlers, interceptors)
        server.add_insecure_port(f"unix:{ROOT}/plugins_registry/{self.name}.sock")
        server.start()
        sys.stdin.read()
        server.stop(0).wait()


def claims(request: bytes) -> list[tuple[str, str]]:
    """The UID and the name of each claim."""
    return [(claim[2][0].decode(), claim[3][0].decode()) for claim in map(fields, fields(request)[1])]


def listed_devices() -> list[str]:
    """Each as DRIVER/POOL/DEVICE."""
    items = [call(ROOT / "pod-resources/kubelet.sock", "/v1.PodResourcesLister/List", b"")]
    for number in (1, 3, 5, 4):  # Pods, containers, claims and devices.
        items = [inner for item in items for inner in fields(item)[number]]
    return [b"/".join(device[2] + device[3] + device[4]).decode() for device in map(fields, items)]


if __name__ == "__main__":
    if sys.argv[1:]:
        Driver(sys.argv[1]).serve(sys.argv[2])
    else:
        print(*listed_devices())
