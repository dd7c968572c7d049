quorate-ipvs_PKGS := jansson
