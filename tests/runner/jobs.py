"""Runs jobs beside each other, as far as their shares allow, and reports each case when it has ended."""
import os
import re
import signal
import subprocess
import time
from collections import Counter
from dataclasses import dataclass, field
from pathlib import Path
from typing import Callable

from listing import SHARES, TOP

CORES = len(os.sched_getaffinity(0))
LABS = 2
# Nodes and servers have deadlines, so what only computes gives way to them.
NICENESS = {"build": 10, "cpu": 15, "server": 3, "lab": 0, "alone": 0}
# Why a test may leave something out: another build, or cluster/rules, checks it.
MAY_SKIP = re.compile(r"sanitizers: (daemon/standalone|unit/purity|unit/tools/metrics/test_sandbox): .*built (with sanitizers|without jemalloc)"
                      r"|ocf/run-metadata: pcs' schema is not on this machine")


@dataclass(eq=False)
class Job:
    name: str
    words: list[str]
    share: str
    seconds: int
    needs: list["Job"] = field(default_factory=list)
    variables: dict[str, str] = field(default_factory=dict)
    program: str = ""  # two runs of one script would need the same ports
    is_suite: bool = False  # its lines "ok NAME" and "FAILED NAME" are cases
    needs_cases: bool = False
    stops_at_failure: bool = False
    limit: int = 7200  # seconds, after which it counts as hanging
    passed: bool | None = None


class Report:
    def __init__(self) -> None:
        self.began = time.monotonic() - int(os.environ.get("HOTWARM_ELAPSED", 0))
        self.passed = 0
        self.failures: list[tuple[str, list[str]]] = []

    def case(self, passed: bool, name: str, details: list[str]) -> None:
        if passed:
            self.passed += 1
            print("ok", name)
        else:
            self.failures.append((name, details))
            print(f"FAILED {name}", *details, sep="\n    ")

    def finish(self) -> bool:
        """Repeats the beginning of each failure, since a log may be shown only in part."""
        for name, details in self.failures:
            print(f"failed: {name}", *(line[:200] for line in details[:30]), sep="\n    ")
        print(f"seconds: {time.monotonic() - self.began:.0f} in all")
        print(f"{self.passed} passed, {len(self.failures)} failed")
        return self.passed > 0 and not self.failures


class Process:
    """A running job. It writes to a file: a pipe would stay open in the daemons that it starts."""

    def __init__(self, job: Job, logs: Path, report: Report) -> None:
        self.job, self.report, self.began = job, report, time.monotonic()
        self.log = logs / re.sub(r"\W+", "-", job.name)[:200]
        self.offset, self.outcomes, self.rest = 0, [], []
        # Linux shares the processors between sessions first, and each daemon of a lab has one. In the runner's session,
        # a test's agents would split one share with all other tests, and miss their deadlines.
        with self.log.open("w") as log:
            self.child = subprocess.Popen(
                ["timeout", "--verbose", "--kill-after=60", str(job.limit),
                 "nice", f"-n{NICENESS[job.share]}", "env", "--default-signal=INT,QUIT", *job.words],
                stdin=subprocess.DEVNULL, stdout=log, stderr=log, cwd=TOP, env=os.environ | job.variables,
                start_new_session=job.share == "server")

    def read(self, ended: bool) -> None:
        """Takes each line with the indented ones after it. A failure's last ones may be yet to come."""
        with self.log.open("rb") as log:
            log.seek(self.offset)
            blocks = re.findall(rb"[^\n]*\n(?:    [^\n]*\n)*", log.read() + b"\n" * ended)
        if blocks and blocks[-1].startswith(b"FAILED ") and not ended and time.time() - self.log.stat().st_mtime < 15:
            blocks.pop()
        for block in blocks:
            self.offset += len(block)
            first, *details = block.decode(errors="replace").splitlines()
            word, _, name = first.partition(" ")
            if self.job.is_suite and word in ("ok", "FAILED"):
                self.outcomes.append(word == "ok")
                self.report.case(word == "ok", f"{self.job.name}: {name}", [line[4:] for line in details])
            elif word in ("skipped", "skipped:") and (self.job.is_suite or MAY_SKIP.search(f"{self.job.name}: {name}")):
                print(f"skipped {self.job.name}: {name}")
            elif first and not re.match(r"ok |  (CC|CCLD|AR|GEN)  |\[ +(RUN|OK) +\]", first):
                self.rest += [first, *details]
                if word == "FAILED" and self.job.stops_at_failure and not self.outcomes:
                    self.outcomes.append(False)
                    self.child.terminate()

    def has_ended(self) -> bool:
        status = self.child.poll()
        self.read(status is not None)
        if status is None:
            return False
        if status == 77 and self.rest and MAY_SKIP.search(f"{self.job.name}: {self.rest[-1]}"):
            print(f"skipped {self.job.name}: {self.rest[-1]}")
            self.job.passed = True
            return True
        if self.job.needs_cases and not self.outcomes:
            self.rest.append("skipped: no case ran")
        self.job.passed = status == 0 and all(self.outcomes) and not any(line.startswith("skipped: ") for line in self.rest)
        self.report.case(self.job.passed, f"{self.job.name} ({time.monotonic() - self.began:.0f})",
                         [*self.rest, f"exit status {status}; all of its output is in {self.log}"])
        return True


def has_room(job: Job, running: list[Job]) -> bool:
    count = Counter(other.share for other in running)
    if job.share == "alone" or count["alone"]:
        return not running
    if job.program and any(other.program == job.program for other in running):
        return False
    # Only labs, which mostly wait, run beside compilers. Jobs that only compute then use the time in which servers wait.
    # A lab counts as two servers: beside more, its nodes miss their deadlines on a slow machine.
    limits = {"build": 3, "lab": LABS, "cpu": 0 if count["build"] else CORES,
              "server": 0 if count["build"] else CORES + LABS - 2 * count["lab"]}
    return count[job.share] < limits[job.share]


def run(jobs: list[Job], logs: Path, report: Report, ended: Callable[[Job], None] = lambda job: None) -> None:
    """The longest go first. A job does not run if one that it needs has failed: `passed` stays None."""
    waiting = sorted((job for job in jobs if job.passed is None),
                     key=lambda job: (SHARES.index(job.share), -job.seconds))
    running: list[Process] = []
    try:
        while True:
            for job in list(waiting):
                if all(need.passed for need in job.needs) and has_room(job, [each.job for each in running]):
                    waiting.remove(job)
                    running.append(Process(job, logs, report))
            if not running:
                return
            while not (done := [each for each in running if each.has_ended()]):
                time.sleep(0.1)
            for each in done:
                running.remove(each)
                ended(each.job)
    finally:
        # timeout passes the signal on, and each test takes its servers or its lab down. A second signal must not end the
        # wait for that, since the caller then kills what is left. timeout bounds the wait.
        for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP) if running else ():
            signal.signal(number, signal.SIG_IGN)
        for each in running:
            each.child.send_signal(signal.SIGTERM)
        for each in running:
            each.child.wait()
