"""The files in Benchmarks/results."""

import datetime
import json
import os
import pathlib

RESULTS = pathlib.Path(__file__).resolve().parents[2] / "results"


def save_text(name: str, text: str) -> None:
    RESULTS.mkdir(exist_ok=True)
    (RESULTS / name).write_text(text)
    print(f"written: {os.path.relpath(RESULTS / name)}")


def save_json(script: str, started: datetime.datetime, document: object) -> None:
    save_text(f"{script}-{started:%Y%m%d-%H%M%S}.json", json.dumps(document, indent=1))
