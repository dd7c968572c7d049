# SPDX-License-Identifier: BSD-3-Clause
"""Runs other programs, and turns their failures into messages."""

import os
import signal
import subprocess
import tempfile
import time
from typing import IO, Any, Optional, Sequence

QUERY_SECONDS = 60
STOP_SECONDS = 5


class Failure(Exception):
    """An error whose message is complete."""


class Interruption(Exception):
    """A signal. Unlike a Failure, it is never tolerated."""


def format_time(seconds: float) -> str:
    return time.strftime("%Y-%m-%d %H:%M:%SZ", time.gmtime(seconds))


class Program:
    """A child process that ends with its `with` block. Its standard error goes to a file, so that it never blocks on it."""

    def __init__(self, argv: Sequence[str], **options: Any) -> None:
        self.name = os.path.basename(argv[0])
        self.error_file = tempfile.TemporaryFile(dir="/run")
        options.setdefault("stdin", subprocess.DEVNULL)
        try:
            self.process = subprocess.Popen(argv, stderr=self.error_file, **options)
        except OSError as error:
            raise Failure(f"cannot run {self.name}: {error.strerror}") from error

    def __enter__(self) -> "Program":
        return self

    def __exit__(self, *_: object) -> None:
        self.stop()
        self.error_file.close()

    @property
    def input(self) -> IO[bytes]:
        assert self.process.stdin
        return self.process.stdin

    @property
    def output(self) -> IO[bytes]:
        assert self.process.stdout
        return self.process.stdout

    def stop(self) -> None:
        """SIGINT lets restic remove its lock."""
        self.process.send_signal(signal.SIGINT)
        try:
            self.process.wait(STOP_SECONDS)
        except subprocess.TimeoutExpired:
            self.process.kill()
            self.process.wait()

    def errors(self) -> str:
        self.error_file.seek(0)
        return self.error_file.read().decode(errors="replace").strip()

    def failure(self) -> Failure:
        return Failure(f"{self.name} failed: {self.errors() or f'exit status {self.process.returncode}'}")

    def wait(self) -> None:
        if self.process.wait():
            raise self.failure()

    def read(self, seconds: Optional[float], data: Optional[bytes] = None, accepted: Sequence[int] = (0,)) -> str:
        """Sends the data, and returns the output once the program has ended with an accepted status."""
        try:
            output = self.process.communicate(data, seconds)[0]
        except subprocess.TimeoutExpired as error:
            self.stop()
            raise Failure(f"{self.name} did not finish within {seconds} s. {self.errors()}".strip()) from error
        if self.process.returncode not in accepted:
            raise self.failure()
        return str(output.decode(errors="replace").strip())


def query(*argv: str, accepted: Sequence[int] = (0,), data: bytes = b"") -> str:
    with Program(argv, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as program:
        return program.read(QUERY_SECONDS, data, accepted)
