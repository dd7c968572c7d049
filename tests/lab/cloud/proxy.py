#!/usr/bin/python3
# SPDX-License-Identifier: BSD-3-Clause
"""
proxy.py PORT [USER:PASSWORD]: an HTTP proxy on the loopback interface. It prints the method and target of each request, and
opens CONNECT tunnels only to 127.0.0.1, and only with that login if one is given.
"""

import base64
import select
import socket
import socketserver
import sys


def relay(one: socket.socket, other: socket.socket) -> None:
    while True:
        for source in select.select([one, other], [], [])[0]:
            data = source.recv(65536)
            if not data:
                return
            (other if source is one else one).sendall(data)


class Handler(socketserver.StreamRequestHandler):
    def handle(self) -> None:
        method, target, _ = self.rfile.readline().decode().split(" ")
        headers = list(iter(lambda: self.rfile.readline().strip(), b""))
        print(f"{method} {target}", flush=True)
        if any(b"Proxy-Authorization: Basic " + base64.b64encode(login.encode()) not in headers
               for login in sys.argv[2:]):
            self.wfile.write(b"HTTP/1.1 407 Proxy Authentication Required\r\nContent-Length: 0\r\n\r\n")
            return
        host, _, port = target.rpartition(":")
        if method != "CONNECT" or host != "127.0.0.1":
            self.wfile.write(b"HTTP/1.1 403 Forbidden\r\nContent-Length: 0\r\n\r\n")
            return
        with socket.create_connection((host, int(port))) as server:
            self.wfile.write(b"HTTP/1.1 200 Connection established\r\n\r\n")
            try:
                relay(self.connection, server)
            except ConnectionError:
                pass


if __name__ == "__main__":
    with socketserver.ThreadingTCPServer(("127.0.0.1", int(sys.argv[1])), Handler) as listener:
        print("READY", flush=True)
        listener.serve_forever()
