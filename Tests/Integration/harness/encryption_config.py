"""Writes an EncryptionConfiguration with random keys."""

import base64
import json
import os

MARK = "never-in-the-store"
KEYS = {name: base64.b64encode(os.urandom(32)).decode() for name in ("old", "new")}


def provider(cipher, *names):
    return {cipher: {"keys": [{"name": name, "secret": KEYS[name]} for name in names]}}


def configure(path, rules):
    resources = [{"resources": [name], "providers": providers} for name, providers in rules.items()]
    header = {"apiVersion": "apiserver.config.k8s.io/v1", "kind": "EncryptionConfiguration"}
    path.write_text(json.dumps({**header, "resources": resources}))
