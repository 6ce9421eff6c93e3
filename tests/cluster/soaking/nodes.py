"""A node of the lab, seen from outside. Only `run` starts a process."""
import json
import os
import pathlib
import re
import signal
import socket
import subprocess
import sys
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "lib"))
import resp

ROUTINE = re.compile("Current ping state|waiting for WAL to become|(Initiating|execution of) notify")


def text_of(path):
    try:
        return pathlib.Path(path).read_text(errors="replace")
    except OSError:
        return ""


class Node:
    def __init__(self, name, directory):
        self.name, self.directory = name, directory

    def pid(self):
        """Of its first process; None unless it can be entered."""
        pid, start, _ = text_of(f"{self.directory}/init").split() or "000"
        same = text_of(f"/proc/{pid}/stat").split()[21:22] == [start]
        return pid if same and text_of(f"/proc/{pid}/root/run/lab-boot-id") else None

    def path(self, name):
        return f"/proc/{self.pid()}/root{name}"

    def processes(self):
        proc = self.path("/proc")
        try:
            return {text_of(f"{proc}/{pid}/comm").strip() for pid in os.listdir(proc) if pid.isdigit()}
        except OSError:
            return set()

    def run(self, *command, seconds=20):
        child = subprocess.Popen(["nsenter", f"--target={self.pid()}", *"-m -u -i -n -p -r -w timeout -k 2".split(),
                                  str(seconds), *command], text=True, errors="replace",
                                 stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL)
        while True:
            try:
                return child.communicate(timeout=0.5)[0]
            except subprocess.TimeoutExpired:
                # If it were frozen with the node, that could not be fenced.
                child.send_signal(signal.SIGCONT)

    def tool(self, *words, seconds=20):
        try:
            return json.loads(self.run("hotwarm", *words, "--output-as=json", seconds=seconds))
        except ValueError:
            return {}

    def ask_group(self, *words):
        """A list of texts; None without an answer."""
        try:
            with socket.socket(socket.AF_UNIX) as link:
                link.settimeout(0.5)
                link.connect(self.path("/run/hotwarm/state.sock"))
                reply = resp.Client(link, 0.5).ask(*words)
        except (OSError, resp.Closed):
            return None
        return [(item or b"").decode(errors="replace") for item in reply] if isinstance(reply, list) else None

    def listen(self, note):
        """Notes its syslog and its power, for ever."""
        while True:
            while not self.pid():
                time.sleep(0.1)
            note("POWER", f"{self.name} on")
            try:
                self.relay(self.path("/dev/log"), note)
            except OSError:
                time.sleep(0.1)
            note("POWER", f"{self.name} off")

    def relay(self, path, note):
        with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as listener:
            listener.bind(path)
            os.chmod(path, 0o666)
            listener.settimeout(0.2)
            while os.path.exists(path):
                try:
                    text = listener.recv(4096).decode(errors="replace").strip("\0")
                except TimeoutError:
                    continue
                if not ROUTINE.search(text):
                    note(self.name, re.sub(r"^<\d+>.{16}", "", text))
