vip_PKGS :=
