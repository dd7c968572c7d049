# SPDX-License-Identifier: BSD-3-Clause
"""A connection of the account `app`, through the libmariadb that the agent is built with."""

import ctypes
from types import TracebackType

CONNECT_TIMEOUT, READ_TIMEOUT, WRITE_TIMEOUT = 0, 11, 12  # enum mysql_option
MULTI_STATEMENTS = 1 << 16

Row = list[str]


def load_library() -> ctypes.CDLL:
    loaded = ctypes.CDLL("libmariadb.so.3")
    handle, text, number = ctypes.c_void_p, ctypes.c_char_p, ctypes.c_uint
    for name, result, arguments in (
        ("init", handle, [handle]),
        ("options", ctypes.c_int, [handle, ctypes.c_int, ctypes.POINTER(number)]),
        ("real_connect", handle, [handle, text, text, text, text, number, text, ctypes.c_ulong]),
        ("query", ctypes.c_int, [handle, text]),
        ("store_result", handle, [handle]),
        ("next_result", ctypes.c_int, [handle]),
        ("errno", number, [handle]),
        ("error", text, [handle]),
        ("num_fields", number, [handle]),
        ("fetch_row", ctypes.POINTER(text), [handle]),
        ("free_result", None, [handle]),
        ("close", None, [handle]),
    ):
        function = getattr(loaded, f"mysql_{name}")
        function.restype, function.argtypes = result, arguments
    loaded.mysql_server_init(0, None, None)  # not thread-safe
    return loaded


library = load_library()


class DatabaseError(Exception):
    """The server refused or did not answer. A commit may have taken effect nevertheless."""


class Connection:
    def __init__(self, address: str, timeout: int) -> None:
        self.handle = library.mysql_init(None)
        for option, seconds in ((CONNECT_TIMEOUT, 2), (READ_TIMEOUT, timeout), (WRITE_TIMEOUT, timeout)):
            library.mysql_options(self.handle, option, ctypes.c_uint(seconds))
        if not library.mysql_real_connect(self.handle, address.encode(), b"app", b"app", b"app", 3306, None,
                                          MULTI_STATEMENTS):
            error = self.error()
            library.mysql_close(self.handle)
            raise error

    def __enter__(self) -> "Connection":
        return self

    def __exit__(self, kind: type | None, value: BaseException | None, trace: TracebackType | None) -> None:
        library.mysql_close(self.handle)

    def error(self) -> DatabaseError:
        return DatabaseError(library.mysql_error(self.handle).decode(errors="replace"))

    def query(self, statements: str) -> list[Row]:
        """Returns the rows of all statements, after the last one has succeeded."""
        rows: list[Row] = []
        if library.mysql_query(self.handle, statements.encode()):
            raise self.error()
        status = 0
        while status == 0:
            if result := library.mysql_store_result(self.handle):
                width = library.mysql_num_fields(result)
                while row := library.mysql_fetch_row(result):
                    rows.append(["NULL" if value is None else value.decode(errors="replace") for value in row[:width]])
                library.mysql_free_result(result)
            elif library.mysql_errno(self.handle):
                raise self.error()
            status = library.mysql_next_result(self.handle)
        if status > 0:
            raise self.error()
        return rows
