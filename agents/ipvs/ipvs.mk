ipvs_PKGS :=
