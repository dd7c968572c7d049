quorate_PKGS := libxml-2.0 jansson zlib
