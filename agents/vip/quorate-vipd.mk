quorate-vipd_PKGS := libqb libcmap libcpg libquorum
