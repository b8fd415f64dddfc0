"""Prints the tables of a run. A request belongs to the phase in which it arrived. Usage: report.py RESULTS"""

import json
import re
import sys
from collections import Counter, namedtuple
from pathlib import Path
from urllib.parse import parse_qs, unquote, urlsplit

Phase = namedtuple("Phase", "run name seconds requests")
METHODS = ["LIST", "GET", "HEAD", "PUT", "POST", "DELETE"]


def read(name):
    return [line.split("\t") for line in Path(sys.argv[1], name).read_text().splitlines()]


def classify(method, target):
    """The method, and the kind of key: its first folder in a restic repository, or else in the cluster's folder."""
    url = urlsplit(target)
    bucket, _, key = unquote(url.path)[1:].partition("/")
    if prefix := parse_qs(url.query).get("prefix"):
        method = "LIST"
        key = prefix[0]
    key, in_repository = re.subn(r"^volumes/namespaces/[^/]+/volumes/", "", key.removeprefix("dr/site/"))
    folders = key.split("/")
    if in_repository or bucket == "stock":
        return method, f"repository/{folders[0]}"
    return method, "/".join(folders[: 2 if folders[0] == "volumes" else 1]) or "/"


def read_phases():
    requests = [(float(time), classify(method, target)) for time, method, target in read("requests.tsv")]
    for run, name, start, end in read("phases.tsv"):
        own = [request for time, request in requests if float(start) <= time < float(end)]
        yield Phase(run, name, float(end) - float(start), own)


def print_table(head, rows):
    for row in [head, ["---"] * len(head), *rows]:
        print("|", " | ".join(map(str, row)), "|")
    print()


def print_targets(ours, theirs):
    seconds = [night[0].seconds for night in (ours, theirs)]
    requests = [sum(len(phase.requests) for phase in night) for night in (ours, theirs)]
    rows = [
        ["unchanged backup", *(f"{value:.1f} s" for value in seconds), f"{seconds[0] / seconds[1]:.2f}", 0.5],
        ["requests of that night", *requests, f"{requests[0] / requests[1]:.2f}", 2],
    ]
    for night, kib in read("memory.tsv"):
        rows.append([f"peak memory of the service after {night}", f"{int(kib) / 1024:.0f} MiB", "", "", "300 MiB"])
    print_table(["", "Dr", "restic", "ratio", "target"], rows)


def print_restore(phases):
    ours, theirs = (next(phase.seconds for phase in phases if phase.run == run) for run in ("restore", "restic-restore"))
    status = json.loads(Path(sys.argv[1], "status.json").read_text())["clusters"][0]
    predicted = status["restoreSeconds"] - status["controlPlaneSeconds"]
    rows = [
        ["restic", f"{theirs:.1f} s", f"{ours:.1f} s", f"{ours / theirs:.2f}", 0.8],
        ["the prediction for the volumes", f"{predicted:.1f} s", f"{ours:.1f} s", f"{ours / predicted:.2f}", "0.67 to 1.5"],
    ]
    print_table(["restore, against", "its time", "Dr", "ratio", "target"], rows)


def print_phases(phases):
    rows = []
    for phase in phases:
        counts = Counter(method for method, _ in phase.requests)
        rows.append([phase.run, phase.name, f"{phase.seconds:.1f} s", len(phase.requests), *(counts[method] for method in METHODS)])
    print_table(["run", "phase", "time", "requests", *METHODS], rows)


def print_keys(phases):
    counts = [Counter(kind for _, kind in phase.requests) for phase in phases]
    rows = [[f"`{kind}`", *(count[kind] for count in counts)] for kind in sorted(set().union(*counts))]
    print_table(["key", *(f"{phase.run} {phase.name}" for phase in phases)], rows)


def main():
    phases = list(read_phases())
    ours = [phase for phase in phases if phase.run == "night-2"]
    theirs = [phase for phase in phases if phase.run == "restic"]
    print_targets(ours, theirs)
    print_restore(phases)
    print_phases(phases)
    print_keys(ours + theirs)


main()
