"""Multiplies one real point of one namespace into what the default retention keeps of a year of 200 namespaces.

Usage: year.py REAL-CLUSTER-FOLDER NEW-CLUSTER-FOLDER SIGNING-KEY HOURS
HOURS is the number of hourly captures of each namespace. restic's files are random bytes, because no listing reads them.
"""

import hashlib
import json
import random
import shutil
import subprocess
import sys
from base64 import b64encode
from datetime import datetime, timedelta, timezone
from pathlib import Path

REAL, NEW, KEY, HOURS = Path(sys.argv[1]), Path(sys.argv[2]), sys.argv[3], int(sys.argv[4])
MODEL = "team-000"
NAMES = [f"team-{number:03}" for number in range(200)]
NOW = datetime.now(timezone.utc).replace(microsecond=0)
# The newest point is half a day old, so half a day of captures has not been pruned yet.
POINTS = [NOW - timedelta(days=days + 0.5) for days in [*range(14), *range(14, 56, 7), *range(60, 366, 30)]]
CAPTURES = [NOW - timedelta(hours=hours + 0.5) for hours in range(HOURS)]
REAL_POINT = next((REAL / "points").iterdir())
REAL_CAPTURE = next((REAL / "volumes/captures").rglob("*.jsonl")).read_text().splitlines()[0]


def write(path, content):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_bytes(content)


def digest(content):
    return hashlib.sha256(content).hexdigest()


def sign(content):
    Path("unsigned").write_bytes(content)
    return subprocess.check_output(["openssl", "pkeyutl", "-sign", "-inkey", KEY, "-rawin", "-in", "unsigned"])


def write_signed(path, document):
    content = json.dumps(document, indent=2).encode()
    write(path, content)
    write(Path(f"{path}.sig"), sign(content))
    return f"sha256:{digest(content)}"


def id_at(time):
    return f"{time:%Y%m%dT%H%M%SZ}-000000"


def key_time(time):
    return f"{time:%Y%m%dT%H%M%S}000Z"


def write_restic_file(repository, kind):
    content = random.randbytes(400)
    name = digest(content)
    write(repository / kind / (f"{name[:2]}/{name}" if kind == "data" else name), content)
    return name


def write_index(repository, packs):
    content = "".join(f"{pack} 300\n" for pack in sorted(packs)).encode()
    write(repository / "index" / f"{write_restic_file(repository, 'index')}.{digest(content)}.packs", content)


def write_capture(capture):
    line = json.dumps(capture).encode()
    content = line + b'\n"' + b64encode(sign(line)) + b'"'
    time = key_time(datetime.fromisoformat(capture["startedAt"]))
    name = f"{capture['id']}_{time}_{time}_{capture['kind']}_{digest(content)}.jsonl"
    write(NEW / "volumes/captures/points" / capture["namespace"] / name, content)


def write_namespace(name):
    """Returns its snapshot for each time. A backup adds two packs and an index, and a prune joins the indexes."""
    repository = NEW / "volumes/namespaces" / name / "volumes"
    shutil.copytree(REAL / "volumes/namespaces" / MODEL / "volumes", repository, ignore=shutil.ignore_patterns("data", "index", "snapshots"))
    snapshots, pruned = {}, []
    for time in POINTS + CAPTURES:
        packs = [write_restic_file(repository, "data") for _ in range(2)]
        if time > POINTS[0]:
            write_index(repository, packs)
        else:
            pruned += packs
        capture = json.loads(REAL_CAPTURE.replace(MODEL, name))
        capture.update(id=id_at(time), startedAt=time.isoformat(), completedAt=time.isoformat(), kind="point" if time in POINTS else "scheduled")
        snapshots[time] = capture["volumes"][0]["snapshot"]
        snapshots[time].update(snapshot=write_restic_file(repository, "snapshots"), capturedAt=time.isoformat(), moment=time.isoformat())
        if time == POINTS[0] or time in CAPTURES:
            write_capture(capture)
    write_index(repository, pruned)
    return snapshots


def write_point(time, snapshots):
    point = id_at(time)
    shutil.copytree(REAL_POINT, NEW / "points" / point)
    manifest = json.loads((REAL_POINT / "manifest.json").read_text().replace(REAL_POINT.name, point))
    manifest.update(startedAt=time.isoformat(), completedAt=time.isoformat())
    facts = manifest["sources"]["volumes"]
    facts.update(snapshots=snapshots, volumes=len(snapshots), oldestCapture=time.isoformat())
    facts["captures"].update(since=time.isoformat(), ids=dict.fromkeys(NAMES, point))
    manifest_digest = write_signed(NEW / "points" / point / "manifest.json", manifest)
    for number, real in enumerate(sorted((REAL / "proofs").rglob("*.json"))):
        at = time + timedelta(minutes=number)
        proof = json.loads(real.read_text()) | {"id": point, "manifestDigest": manifest_digest, "at": at.isoformat()}
        write_signed(NEW / "proofs" / point / f"{key_time(at)}-{proof['level']}.json", proof)


def main():
    namespaces = [write_namespace(name) for name in NAMES]
    for time in POINTS:
        write_point(time, [snapshots[time] for snapshots in namespaces])


if __name__ == "__main__":
    main()
