# Only for the headers: libmariadb is loaded on demand, and --as-needed drops it from the link.
mysql_PKGS := libmariadb
