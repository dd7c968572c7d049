fence_cloud_PKGS := jansson
# One agent per provider, with the name that the provider's file defines. The names of upstream's
# fence-agents (fence_aws, fence_gce, fence_openstack) are not used.
fence_cloud_ALSO := $(sort $(shell sed -n 's/.*\.name = "\(fence_[a-z_]*\)".*/\1/p' common/cloud/*.c))
