#!/usr/bin/env python3
"""Writes to the lab's Gitea, and checks a restored Gitea against the journal of those writes.

Usage: client.py URL setup       creates a token and the issue for attachments. The administrator `lab` must exist
       client.py URL write       starts two operations per second, one at a time, until the file `stop` exists
       client.py URL check TIME  fails unless Gitea has the state of that time (ISO 8601), and accepts writes
       client.py URL add NAME    creates a repository with a commit, and an attachment
       client.py URL list        prints all repositories, commits and attachments, and fails if one is unusable
       client.py URL report NAME opens two issues per second until one fails, and writes each title with the time of its response to NAME.issues
       client.py URL issues      prints the titles of all issues

The token, the journal and the commits are kept in the current directory.
"""

import base64
import itertools
import json
import os
import random
import subprocess
import sys
import tempfile
import time
import urllib.request
from datetime import datetime
from pathlib import Path

USER = "lab"
PASSWORD = "lab-gitea-password"
TRACKER = "tracker"
ATTACHMENTS = f"/repos/{USER}/{TRACKER}/issues/1/assets"
TOKEN = Path("token")
JOURNAL = Path("journal.jsonl")
STOP = Path("stop")
INTERVAL_SECONDS = 0.5
TIMEOUT_SECONDS = 120
# A state may be this much newer than its reported time, but never older.
TOLERANCE_SECONDS = 1
# A push is by far the slowest operation, because each of its three hooks starts Gitea's binary.
CYCLE = ["create", "attach", "push"] + 7 * ["attach"]


def authorization():
    secret = TOKEN.read_text() if TOKEN.exists() else PASSWORD
    return "Basic " + base64.b64encode(f"{USER}:{secret}".encode()).decode()


def request(method, path, body=None, content_type="application/json"):
    headers = {"Authorization": authorization(), "Content-Type": content_type}
    message = urllib.request.Request(URL + path, body, headers, method=method)
    with urllib.request.urlopen(message, timeout=TIMEOUT_SECONDS) as response:
        return response.read()


def get(path):
    return json.loads(request("GET", "/api/v1" + path))


def post(path, **fields):
    return json.loads(request("POST", "/api/v1" + path, json.dumps(fields).encode()))


def git(*arguments, stdin=b""):
    command = ["git", "-c", f"http.extraHeader=Authorization: {authorization()}", "-c", "fetch.fsckObjects=true", *arguments]
    environment = os.environ | {"GIT_CONFIG_GLOBAL": os.devnull, "GIT_TERMINAL_PROMPT": "0"}
    result = subprocess.run(command, input=stdin, env=environment, capture_output=True, timeout=TIMEOUT_SECONDS)
    if result.returncode != 0:
        raise OSError(result.stderr.decode().strip())
    return result.stdout.decode()


def content_of(name):
    return random.Random(name).randbytes(10_000).hex().encode()


def read_journal():
    return [json.loads(line) for line in JOURNAL.read_text().splitlines()]


def create(repository):
    post("/user/repos", name=repository)


def push(name, repository):
    """Pushes a commit with one new file. Its subject is the name."""
    branch = f"refs/heads/{repository}"
    parent = f"from {branch}^0\n" if Path("commits.git", branch).exists() else ""
    content = content_of(name)
    commit = (
        f"commit {branch}\ncommitter {USER} <{USER}@lab.invalid> now\ndata {len(name)}\n{name}\n{parent}"
        f"M 644 inline {name}.txt\ndata {len(content)}\n"
    )
    git("--git-dir=commits.git", "fast-import", "--date-format=now", stdin=commit.encode() + content)
    git("--git-dir=commits.git", "push", f"{URL}/{USER}/{repository}.git", f"{branch}:refs/heads/main")


def attach(name):
    header = f'--boundary\r\nContent-Disposition: form-data; name="attachment"; filename="{name}.txt"\r\n\r\n'
    body = header.encode() + content_of(name) + b"\r\n--boundary--\r\n"
    request("POST", "/api/v1" + ATTACHMENTS, body, "multipart/form-data; boundary=boundary")


def setup():
    TOKEN.write_text(post(f"/users/{USER}/tokens", name="client", scopes=["all"])["sha1"])
    create(TRACKER)
    post(f"/repos/{USER}/{TRACKER}/issues", title="Attachments")
    git("init", "--bare", "commits.git")
    JOURNAL.touch()


def perform(number):
    """Performs the operation with that number, and returns its entry for the journal."""
    kind = CYCLE[number % len(CYCLE)]
    name = f"{kind}-{number}"
    started = time.time()
    if kind == "create":
        create(name)
    elif kind == "push":
        push(name, f"create-{random.Random(number).randrange(0, number, len(CYCLE))}")
    else:
        attach(name)
    return {"name": name, "started": started, "acknowledged": time.time()}


def write():
    first = len(read_journal())
    count = 0
    started = due = time.monotonic()
    with JOURNAL.open("a") as journal:
        while not STOP.exists():
            print(json.dumps(perform(first + count)), file=journal, flush=True)
            count += 1
            # After a slow operation, the writer catches up by at most one cycle.
            due = max(due + INTERVAL_SECONDS, time.monotonic() - len(CYCLE) * INTERVAL_SECONDS)
            time.sleep(max(0, due - time.monotonic()))
    STOP.unlink()
    print(json.dumps({"operations": count, "perSecond": round(count / (time.monotonic() - started), 2)}))


def list_repositories():
    page = 1
    while repositories := get(f"/repos/search?sort=id&limit=50&page={page}")["data"]:
        yield from (repository["name"] for repository in repositories)
        page += 1


def clone(repository):
    """Returns the subjects of its commits."""
    with tempfile.TemporaryDirectory() as folder:
        git("clone", "--quiet", "--bare", "--template=", f"{URL}/{USER}/{repository}.git", folder)
        return git(f"--git-dir={folder}", "log", "--all", "--format=%s").split()


def read_state():
    """Returns the names of all that Gitea lists, and the error for each that is unusable."""
    found = set()
    errors = {}
    for repository in list_repositories():
        found.add(repository)
        try:
            found.update(clone(repository))
        except OSError as error:
            errors[repository] = f"cannot be cloned: {error}"
    for attachment in get(ATTACHMENTS):
        name = attachment["name"].removesuffix(".txt")
        found.add(name)
        try:
            if request("GET", f"/attachments/{attachment['uuid']}") != content_of(name):
                errors[name] = "has the wrong content"
        except OSError as error:
            errors[name] = f"cannot be downloaded: {error}"
    for directory in get("/admin/unadopted") or []:
        errors[directory] = "is on the volume, but not in the database"
    return found, errors


def check(timestamp):
    """Operations run one at a time, so a state that existed has all of them up to some entry of the journal, and no others."""
    moment = datetime.fromisoformat(timestamp).timestamp()
    journal = read_journal()
    found, errors = read_state()
    present = [entry for entry in journal if entry["name"] in found]
    if not present:
        sys.exit("Gitea has no operation of the journal")
    last = present[-1]

    # Gitea commits the row of a repository before it creates the directory, so a crash can leave one that cannot be cloned.
    # The other operations become visible in one step: an attachment's row follows its file, and a Git ref follows its objects.
    if last["name"].startswith("create") and last["acknowledged"] >= moment and last["name"] in errors:
        print(f"{last['name']} was in progress, and {errors.pop(last['name'])}")

    for entry in journal:
        name = entry["name"]
        if name in found:
            if entry["started"] > moment + TOLERANCE_SECONDS:
                errors.setdefault(name, f"exists, but started {entry['started'] - moment:.3f} s after that time")
        elif entry["acknowledged"] < moment:
            errors[name] = f"is missing, but was acknowledged {moment - entry['acknowledged']:.3f} s before that time"
        elif entry["started"] < last["started"]:
            errors[name] = f"is missing, but the later {last['name']} exists"
    if errors:
        sys.exit("\n".join(f"{name} {error}" for name, error in errors.items()))

    create("probe")
    push("probe", "probe")
    request("DELETE", f"/api/v1/repos/{USER}/probe")
    print(f"{len(present)} operations; {last['name']} ran from {last['started'] - moment:+.3f} s to {last['acknowledged'] - moment:+.3f} s")


def add(name):
    create(f"create-{name}")
    push(f"push-{name}", f"create-{name}")
    attach(f"attach-{name}")


def list_contents():
    found, errors = read_state()
    if errors:
        sys.exit("\n".join(f"{name} {error}" for name, error in errors.items()))
    print(*sorted(found))


def report(name):
    for number in itertools.count():
        try:
            post(f"/repos/{USER}/{TRACKER}/issues", title=f"{name}-{number}")
        except OSError:
            return
        with open(f"{name}.issues", "a") as record:
            print(f"{name}-{number}", int(time.time() * 1000), file=record)
        time.sleep(INTERVAL_SECONDS)


def list_issues():
    pages = (get(f"/repos/{USER}/{TRACKER}/issues?limit=50&page={page}") for page in itertools.count(1))
    print(*(issue["title"] for page in itertools.takewhile(bool, pages) for issue in page))


if __name__ == "__main__":
    URL = sys.argv[1]
    commands = {"setup": setup, "write": write, "check": check, "add": add, "list": list_contents, "report": report, "issues": list_issues}
    commands[sys.argv[2]](*sys.argv[3:])
