#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-3-Clause
"""status-server.py ADDRESS PORT FILE

Answers every request with the status code in FILE. While FILE contains "hang", it withholds its answers.
A second number delays each answer by that many seconds.
"""

import sys
import time
from http.server import BaseHTTPRequestHandler
from pathlib import Path
from socketserver import ThreadingTCPServer


class Handler(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        while (words := Path(sys.argv[3]).read_text().split()) in ([], ["hang"]):
            time.sleep(0.05)
        time.sleep(float(words[1]) if words[1:] else 0)
        self.send_response(int(words[0]))
        self.send_header("Content-Length", "0")
        self.end_headers()


ThreadingTCPServer.allow_reuse_address = True
ThreadingTCPServer((sys.argv[1], int(sys.argv[2])), Handler).serve_forever()
