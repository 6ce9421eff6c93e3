"""usage: tests/check                       unit tests, the models, and a switchover and power cut of each database
       tests/check --changed [COMMIT]    what the changes since COMMIT affect; by default those that are not
                                         committed, or else the last commit
       tests/check --only TEST...        these tests, as --list names them
       tests/check --ci                  what .ci/run runs; needs micromamba
       tests/check --wide                that, with more tests of the agents and a short run of more cluster suites
       tests/check --servers             the tests with the servers of conda-forge; needs micromamba
       tests/check --all [PART...]       all but the virtual machines, without what has passed on this commit
       tests/check --machines            the virtual machines, likewise
       tests/check --list                the parts of --all, and their tests
       tests/check --coverage [TEST...]  the line coverage of agents/database, under these tests or those of --wide"""
import contextlib
import fcntl
import hashlib
import os
import re
import shlex
import shutil
import signal
import subprocess
import sys
import tempfile
from dataclasses import replace
from pathlib import Path

import changed
import jobs
import listing
from listing import TOP, Test
from plan import Plan

CACHE = Path(os.environ.get("HOTWARM_CACHE", "/var/cache/hotwarm")).absolute()
KEPT = CACHE / f"check-{hashlib.sha256(bytes(TOP)).hexdigest()[:8]}"
LOGS = KEPT / "logs"
# Variables that change what a test does. A recorded result holds only with the same ones.
SETTINGS = sorted(item for item in os.environ.items() if re.search("^HOTWARM_(?!ELAPSED|CACHE)|SEED|MUTANT|CASES|PARTS|TIDY|SHELL_DEEP", item[0]))
TIERS_OF = {"": ["check"], "--ci": ["check", "ci"], "--wide": ["check", "ci", "wide"],
            "--all": ["check", "ci", "wide", "all"], "--machines": ["machines"]}


def named(tests: list[Test], name: str) -> Test:
    """A listed program may get other arguments."""
    name = name.removeprefix("tests/")
    found = [test for test in tests if test.name == name] or [
        replace(test, command=name, variant="servers" if "SERVERS/" in name else "gcc")
        for test in tests if [test.program] == shlex.split(name)[:1]]
    if not found:
        raise ValueError(f"there is no test 'tests/{name}': tests/check --list names them")
    return found[0]


def select(tests: list[Test], mode: str, arguments: list[str]) -> list[Test]:
    if mode in ("--only", "--coverage") and arguments:
        return [named(tests, name) for name in arguments]
    if mode == "--all" and arguments:
        for part in arguments:
            listing.one_of({test.part: None for test in tests if test.tier != "hand"}, "part", part)
        return [test for test in tests if test.part in arguments]
    if mode == "--changed" and len(arguments) <= 1:
        newer = {test.command: test for test in tests if test.variant == "servers"}
        return list((newer | {test.command: test for test in tests if test.variant == "gcc" and test.tier != "hand"}).values())
    if arguments or mode not in (*TIERS_OF, "--servers", "--coverage", "--list"):
        raise ValueError(f"'{shlex.join([mode, *arguments])}' is none of its forms\n{__doc__}")
    if mode == "--coverage":
        wide = {test.command for test in select(tests, "--wide", [])}
        return [test for test in tests if test.command in wide and test.variant in ("gcc", "servers")
                and test.program.startswith(("ocf/", "cluster/", "demo", "unit/agents/", "database/run-model"))]
    if mode == "--servers":
        return [test for test in tests if test.variant == "servers"]
    return [test for test in tests if test.tier in TIERS_OF.get(mode, listing.TIERS)]


def link_toolchain() -> Path:
    """Debian's programs come first in the tests' PATH. This directory precedes them, with the caller's compiler and Node.js."""
    toolchain = KEPT / "toolchain"
    path = os.pathsep.join(each for each in os.get_exec_path() if each != "/usr/lib/ccache")
    shutil.rmtree(toolchain, ignore_errors=True)
    toolchain.mkdir()
    for name in "gcc", "gcov", "node", "npm":
        if found := shutil.which(name, path=path):
            (toolchain / name).symlink_to(found)
    return toolchain


@contextlib.contextmanager
def workplace():
    """Locks the kept builds, and yields a temporary directory. Its name is short, as it gets sockets."""
    KEPT.mkdir(parents=True, exist_ok=True)
    with (KEPT / "lock").open("w") as lock, tempfile.TemporaryDirectory(prefix="", dir="/tmp") as public:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            sys.exit(f"tests/check: another one is running in {TOP}")
        shutil.rmtree(LOGS, ignore_errors=True)
        os.chmod(public, 0o755)
        for directory in LOGS, f"{public}/m", f"{public}/prepared":
            os.mkdir(directory)
        os.environ.update(
            PATH=f"/usr/lib/ccache:{link_toolchain()}:/usr/sbin:/usr/bin:{os.environ['PATH']}", LC_ALL="C", PYTHONDONTWRITEBYTECODE="1",
            CCACHE_DIR=f"{CACHE}/ccache", CCACHE_BASEDIR=str(KEPT), CCACHE_NOHASHDIR="1", CCACHE_DEPEND="1",
            HOTWARM_TOP=str(TOP), HOTWARM_KEPT=str(KEPT), HOTWARM_PUBLIC=public, HOTWARM_PREPARED=f"{public}/prepared",
            HOTWARM_FUZZ=f"{KEPT}/fuzz", HOTWARM_FAULTS=f"{LOGS}/histories", HOTWARM_DATABASE_FAULTS=f"{LOGS}/figures")
        if os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE") > 15 << 30:
            subprocess.run(["mount", "-t", "tmpfs", "-o", "size=75%", "tmpfs", f"{public}/m"])
        try:
            yield Path(public)
        finally:
            # An interrupted script may have left a daemon that works in this directory, or a lab's nodes.
            for pid in filter(str.isdigit, os.listdir("/proc")):
                with contextlib.suppress(OSError):
                    if (f"{public}/".encode() in Path(f"/proc/{pid}/cmdline").read_bytes() or
                            f"HOTWARM_PUBLIC={public}".encode() in Path(f"/proc/{pid}/environ").read_bytes().split(b"\0")):
                        os.kill(int(pid), signal.SIGKILL)
            if os.path.ismount(f"{public}/m"):
                subprocess.run(["umount", "--lazy", f"{public}/m"], check=True)


def run(plan: Plan, tests: list[Test], report: jobs.Report, ended=lambda job: None) -> None:
    for test in tests:
        plan.add(test)
    jobs.run(list(plan.jobs.values()), LOGS, report, ended)


def run_changed(plan: Plan, tests: list[Test], report: jobs.Report, base: str = "") -> None:
    base = base or ("HEAD" if changed.git("diff", "--name-only", "HEAD", "--") else "HEAD~")
    files = changed.files(base)
    print(f"# changed since {base}:", *files or ["nothing"])
    build = plan.test_programs("gcc")
    if present := [name for name in files if (TOP / name).exists()]:
        plan.add(named(tests, shlex.join(["lint", *present]))).name = "lint"
    run(plan, [], report)
    if build.passed:
        chosen, left = changed.choose(tests, files, KEPT / "gcc")
        print(f"# affected tests to run: {len(chosen)}")
        for test in chosen:
            plan.add(test).stops_at_failure = True  # each later case might wait for its whole bound
        run(plan, [], report)
        if left:
            print("# also affected, and not run: tests/check --only", shlex.join(test.name for test in left))
    if report.failures:
        print("# the changes are at", *changed.places(base)[:20])


def run_recorded(plan: Plan, tests: list[Test], report: jobs.Report) -> None:
    """Leaves out what has passed on this commit. A result counts for it only if no file differs from it."""
    def clean_commit() -> str:
        return "" if not (TOP / ".git").exists() or changed.files("HEAD") else changed.git("rev-parse", "HEAD").strip()

    def ended(job: jobs.Job) -> None:
        if job.name in left and commit and clean_commit() == commit:
            with results.open("a") as file:
                print("ok" if job.passed else "FAILED", job.name, file=file)
        if job.passed:
            left.pop(job.name, None)

    commit = clean_commit()
    results = CACHE / f"results-{commit}{'-' + hashlib.sha256(repr(SETTINGS).encode()).hexdigest()[:8] if SETTINGS else ''}"
    earlier = results.read_text().splitlines() if results.exists() else []
    left = {test.name: test for test in tests if f"ok {test.name}" not in earlier}
    report.passed += len(tests) - len(left)
    print(f"# {report.passed} of {len(tests)} tests have passed on this commit; to repeat them, remove {results}" if commit
          else "# results are not recorded, since the files are not those of a commit")
    for line in earlier:
        if line.startswith("FAILED "):
            print("# earlier on this commit:", line)
    try:
        run(plan, list(left.values()), report, ended)
    finally:
        for test in left.values():
            print(f"left: {test.part}: {test.name}")
        print(f"# {len(left)} tests are left, with {sum(test.seconds for test in left.values()) // 60} minutes in tests/list")


def main(mode: str = "", *arguments: str) -> int:
    if mode in ("--help", "-h"):
        print(__doc__)
        return 0
    tests = select(listing.read(), mode, list(arguments))
    if mode == "--list":
        for part in {test.part: None for test in tests}:
            print(part, *(test.name for test in tests if test.part == part), sep="\n    ")
        return 0
    if os.geteuid() != 0:
        sys.exit("tests/check: only root can do this")
    for number in signal.SIGINT, signal.SIGTERM, signal.SIGHUP:
        signal.signal(number, signal.default_int_handler)
    os.umask(0o022)
    report, thorough = jobs.Report(), mode in ("--all", "--machines")
    print(f"# {jobs.CORES} cores; each test's output is kept in {LOGS}")
    with workplace() as public:
        plan = Plan(KEPT, public, "build lab quick" + " check" * bool(mode), thorough, "coverage" if mode == "--coverage" else "gcc")
        try:
            if mode == "--changed":
                run_changed(plan, tests, report, *arguments)
            elif mode == "--coverage":
                os.environ["HOTWARM_WRITABLE"] = f"{public}/counters"
                run(plan, tests, report)
                plan.step("coverage")
                run(plan, [], report)
                print((LOGS / "coverage").read_text(), end="")
            else:
                (run_recorded if thorough else run)(plan, tests, report)
        except KeyboardInterrupt:
            report.case(False, "the run was interrupted", [])
    if unfinished := sum(job.passed is None for job in plan.jobs.values()):
        report.case(False, f"{unfinished} tests or steps did not run to their end", [])
    return 0 if report.finish() else 1


if __name__ == "__main__":
    try:
        sys.exit(main(*sys.argv[1:]))
    except BrokenPipeError:
        sys.exit(1)
    except ValueError as error:
        print("tests/check:", error, file=sys.stderr)
        sys.exit(2)
