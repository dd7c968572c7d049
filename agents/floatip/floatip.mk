floatip_PKGS := jansson
