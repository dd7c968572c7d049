#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-3-Clause
"""A client of the site test. It connects four times per second, and prints the time of each correct response.

    visitor.py ADDRESS PATH TEXT [SOURCE]   requests the page from that source address, and expects TEXT in it
    visitor.py ADDRESS                      only expects a host to answer at the address, even by refusing
"""

import http.client
import socket
import sys
import time

TIMEOUT = 1.5


def is_served(address: str, path: str, text: str, source: str = "") -> bool:
    connection = http.client.HTTPConnection(address, 80, TIMEOUT, (source, 0) if source else None)
    try:
        connection.request("GET", path, headers={"Host": "site.example"})
        response = connection.getresponse()
        return response.status == 200 and text.encode() in response.read()
    except (OSError, http.client.HTTPException):
        return False
    finally:
        connection.close()


def is_answered(address: str) -> bool:
    try:
        socket.create_connection((address, 80), TIMEOUT).close()
    except OSError as error:
        return isinstance(error, ConnectionRefusedError)
    return True


def main() -> None:
    arguments = sys.argv[1:]
    while True:
        if is_served(*arguments) if len(arguments) > 1 else is_answered(*arguments):
            print(time.time_ns() // 1_000_000, flush=True)
        time.sleep(0.25)


if __name__ == "__main__":
    main()
