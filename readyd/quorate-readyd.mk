quorate-readyd_PKGS := libqb libcmap libcpg libquorum libxml-2.0 jansson
