quorate-ipvsd_PKGS := libqb jansson libmd libcmap libcpg libquorum
