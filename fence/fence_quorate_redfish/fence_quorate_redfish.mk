# The name fence_redfish belongs to upstream's agent, whose parameters this one accepts.
fence_quorate_redfish_PKGS := jansson
