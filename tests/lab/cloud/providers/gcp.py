# SPDX-License-Identifier: BSD-3-Clause
"""Google Compute Engine v1.

Sources: docs.cloud.google.com/compute/docs/reference/rest/v1 (instances.addAccessConfig, deleteAccessConfig,
start, stop, reset; addresses; zoneOperations get and wait; errors), the metadata server's reference,
developers.google.com/identity/protocols/oauth2/service-account (login), and
cloud.google.com/compute/docs/api/performance (partial responses with fields=).

An interface has at most one access configuration (terraform-google-vm 111). Its name depends on the tool that
created it: "external-nat" for gcloud, "External NAT" for the console. Deleting one by a wrong name returns 200
(doitintl/kubeip 59); that the operation then fails is assumed. An instance with local SSDs stops only if the
request says whether to discard their data (instances.stop). That a suspended instance can be stopped is assumed.

An alias range belongs to one interface. An interface's ranges are replaced as a whole, with the fingerprint that
was read (instances.updateNetworkInterface: 400 without it, 412 if it is stale). Routes have names, and cannot be
replaced.

Settings: no-forward=NAMES (instances without IP forwarding), key=1 (serve writes a service account's JSON key to
gcp-key.json), access-config=NAME, ephemeral=NAMES and local-ssd=NAMES (instances with an ephemeral external
address or a local SSD, joined by +), tier=NAME (the network tier of the addresses), host-project=NAME (the
project that owns the network), twin=RANGE (an alias range of an instance in another network), rival=RANGE (a
preferred route to an IP address).
"""

import base64
import hashlib
import json
import re
import secrets
import time
from urllib.parse import parse_qs

from answers import text_answer
from discovery import Discovery
from provider import DECOY_MAC, Answer, Provider, Refusal, Request, Server, json_answer, route

PROJECT = "/compute/v1/projects/{project}"
EMAIL = "lab@lab-project.iam.gserviceaccount.com"
INSTANCE = PROJECT + "/zones/{zone}/instances/{name}"
LIST = ("filter", "maxResults", "pageToken", "orderBy", "returnPartialSuccess")
PERMISSIONS = {  # by handler; the prefix is "compute."
    "list_addresses": "addresses.list", "show": "addresses.get",
    "add": "instances.addAccessConfig addresses.use subnetworks.useExternalIp",
    "delete": "instances.deleteAccessConfig", "list_all_instances": "instances.list",
    "update_interface": "instances.updateNetworkInterface subnetworks.use", "list_routes": "routes.list",
    "insert_route": "routes.create networks.updatePolicy", "delete_route": "routes.delete networks.updatePolicy",
    "list_instances": "instances.list", "show_instance": "instances.get", "stop": "instances.stop",
    "start": "instances.start", "reset": "instances.reset", "poll_global": "globalOperations.get",
    "poll": "zoneOperations.get", "test_permissions": "instances.list"}
FIRST_ID = 880000
PREFIX = "https://www.googleapis.com/compute/v1/"


class Gcp(Provider):
    name = "gcp"
    erased: tuple[str, ...] = ()  # the instances whose local SSDs a stop has discarded
    base = "/compute/v1"
    mount = ""
    zone = "us-east1-b"
    region = "us-east1"
    page_most = 500
    power_words = {"on": "RUNNING", "off": "TERMINATED", "starting": "STAGING",
                   "stopping": "STOPPING", "resetting": "RUNNING", "paused": "SUSPENDED"}
    action_words = {"running": "RUNNING", "done": "DONE", "failed": "DONE"}
    refusals = {
        "unauthorized": (401, "authError", "Invalid Credentials"),
        "forbidden": (403, "forbidden", "Required 'compute.instances.stop' permission"),
        "no-route": (404, "notFound", "Not Found"),
        "no-server": (404, "notFound", "The resource 'instance' was not found"),
        "no-address": (404, "notFound", "The resource 'address' was not found"),
        "no-action": (404, "notFound", "The resource 'operation' was not found"),
        "method": (405, "httpMethodNotAllowed", "Method Not Allowed"),
        "bad-json": (400, "parseError", "Parse Error"),
        "invalid": (400, "invalid", "Invalid value"),
        "config": (400, "badRequest", "At most one access config currently supported."),
        "fingerprint": (412, "conditionNotMet", "Supplied fingerprint does not match"),
        "exists": (409, "alreadyExists", "The resource already exists"),
        "no-route-name": (404, "notFound", "The resource 'route' was not found"),
        "in-use": (400, "invalid", "External IP address is already in-use."),
        "locked": (400, "resourceNotReady", "The resource is not ready"),
        "rate": (403, "rateLimitExceeded", "Rate Limit Exceeded"),
        "server-error": (500, "backendError", "Backend Error"),
    }

    def __init__(self, *args):
        super().__init__(*args)
        self.document = Discovery.of_environment("GCP_DISCOVERY")
        self.project = self.settings.get("project", "lab-project")
        self.by_hand = self.settings.get("access-config", "external-nat")
        self.names = {}  # names of the access configurations that requests created, by address
        self.tokens = {}
        self.tier = self.settings.get("tier", "PREMIUM")
        self.host = self.settings.get("host-project", self.project)
        self.network = f"{PREFIX}projects/{self.host}/global/networks/default"
        self.nic_name = f"nic{int(self.second_nic)}"
        self.named = {}  # the names of routes, by address

    def server_id(self, name, number):
        return name  # the API identifies resources by name

    def address_id(self, ip, number):
        return f"address-{number}"

    def nic(self, name, mac):
        return "nic0"

    def error(self, status, code, words):
        return json_answer(status, {"error": {
            "code": status, "message": words,
            "errors": [{"message": words, "domain": "global", "reason": code}]}})

    def authenticate(self, request):
        until = self.tokens.get(request.bearer())
        if request.bearer() != self.token and (not until or until < time.time()):
            raise Refusal("unauthorized")

    def permissions(self, request: Request) -> list[str]:
        return ["compute." + name for name in PERMISSIONS[request.route.handler.__name__].split()]

    def inside_host(self, project: str) -> None:
        if project != self.host:
            raise Refusal("no-route")

    def inside(self, project, zone=None, region=None):
        if project != self.project or zone not in (None, self.zone) \
                or region not in (None, self.region):
            raise Refusal("no-route")

    # Response formats.

    def url(self, *parts):
        return PREFIX + "/".join(("projects", self.project) + parts)

    def instance_url(self, server):
        return self.url("zones", self.zone, "instances", server.name)

    def address(self, address, request):
        owner = self.owner(address, request)
        value = {"kind": "compute#address", "id": str(7000 + address.number), "name": address.id,
                 "address": address.ip, "addressType": "EXTERNAL", "networkTier": self.tier,
                 "status": "IN_USE" if owner else "RESERVED",
                 "region": self.url("regions", self.region)}
        if owner:
            value["users"] = [self.instance_url(owner)]
        return value

    def configs(self, server):
        return self.static_configs(server) or [
            {"kind": "compute#accessConfig", "type": "ONE_TO_ONE_NAT", "name": "External NAT",
             "natIP": f"198.51.100.{server.number}", "networkTier": "PREMIUM"}
            for name in self.settings.get("ephemeral", "").split("+") if name == server.name]

    def static_configs(self, server):
        return [{"kind": "compute#accessConfig", "type": "ONE_TO_ONE_NAT", "natIP": a.ip,
                 "name": self.by_hand if a.by_hand else self.names.get(a.ip, "External NAT"),
                 "networkTier": self.tier} for a in self.account.owned_by(server)]

    def instance(self, server, request):
        nic = {"kind": "compute#networkInterface", "name": self.nic_name, "networkIP": server.ip,
               "network": self.network}
        decoy = {"name": "nic0", "network": self.url("global", "networks", "other"), "fingerprint": "AA=="}
        if self.configs(server):
            nic["accessConfigs"] = self.configs(server)
        nic["aliasIpRanges"] = self.aliases(server, request)
        nic["fingerprint"] = self.fingerprint(server)
        return {"kind": "compute#instance", "id": str(FIRST_ID + server.number),
                "name": server.name, "status": self.power(server, request),
                "selfLink": self.instance_url(server),
                "canIpForward": server.name not in self.settings.get("no-forward", "").split("+"),
                "zone": self.url("zones", self.zone), "networkInterfaces": [decoy] * self.second_nic + [nic]}

    def aliases(self, server, request=None):
        """Returns the instance's fixed alias range, followed by the movable ones that it holds."""
        own = {"ipCidrRange": f"10.8.{server.number}.0/24", "subnetworkRangeName": "pods"}
        return [own] + [{"ipCidrRange": f"{a.ip}/32"} for a in self.account.addresses.values()
                        if a.internal and (self.owner(a, request) if request else a.owner) is server]

    def fingerprint(self, server):
        text = json.dumps(self.aliases(server))
        return base64.b64encode(hashlib.sha256(text.encode()).digest()[:8]).decode()

    def operation(self, action, word):
        value = {"kind": "compute#operation", "id": str(action.id), "status": word,
                 "name": f"operation-{action.id}", "operationType": action.verb,
                 "zone": self.url("zones", self.zone), "progress": 100 if word == "DONE" else 0}
        if action.state == "failed" and word == "DONE":
            value.update(httpErrorStatusCode=400, httpErrorMessage="BAD REQUEST", error={
                "errors": [{"code": "INVALID_USAGE", "message": "The operation failed."}]})
        return value

    def listed(self, request, kind, items, shape):
        token = request.query.get("pageToken", "1")
        if not token.isdigit():
            raise Refusal("invalid", "Invalid value for field 'pageToken'")
        shown = [shape(item, request) for item in items]
        for part in [p for p in request.query.get("filter", "").split(" AND ") if p]:
            wanted = re.fullmatch(r'\(?(\w+) *(?:=|eq) *"?([^"()]*)"?\)?', part)
            if not wanted:
                raise Refusal("invalid", "Invalid value for field 'filter'")
            shown = [value for value in shown if value.get(wanted[1]) == wanted[2]]
        shown, following = self.page(request, shown, int(token),
                                     self.number(request, "maxResults", 500))
        value = {"kind": kind}
        if shown:
            value["items"] = shown
        if following:
            value["nextPageToken"] = str(following)
        return json_answer(200, masked(value, request.query.get("fields", "*")))

    # Addresses.

    @route("show", "GET", PROJECT + "/regions/{region}/addresses", LIST)
    def list_addresses(self, request, project, region):
        self.inside(project, region=region)
        return self.listed(request, "compute#addressList",
                           [a for a in self.account.addresses.values() if not a.internal],
                           self.address)

    @route("show", "GET", PROJECT + "/regions/{region}/addresses/{name}")
    def show(self, request, project, region, name):
        self.inside(project, region=region)
        return json_answer(200, self.address(self.account.address(name), request))

    @route("assign", "POST", INSTANCE + "/addAccessConfig", ("networkInterface", "requestId"))
    def add(self, request, project, zone, name):
        self.inside(project, zone)
        server = self.account.server(name)
        value = self.body(request, name=str, type=str, natIP=str, networkTier=str, kind=str)
        if request.query.get("networkInterface") != self.nic_name:
            raise Refusal("invalid", "Invalid value for field 'networkInterface'")
        if value.get("type") not in (None, "ONE_TO_ONE_NAT"):
            raise Refusal("invalid", "Invalid value for field 'type'")
        if value.get("networkTier", "PREMIUM") != self.tier:
            raise Refusal("invalid", "The network tier differs from that of the address.")
        address = self.account.address(value.get("natIP"))
        if self.configs(server):
            raise Refusal("config")
        if address.owner:
            raise Refusal("in-use", f"External IP address: {address.ip} is already in-use.")
        action = self.change(request, "assign", address, server)
        self.names[address.ip] = value.get("name", "External NAT")
        return json_answer(200, self.operation(action, "PENDING"))

    @route("unassign", "POST", INSTANCE + "/deleteAccessConfig",
           ("accessConfig", "networkInterface", "requestId"))
    def delete(self, request, project, zone, name):
        self.inside(project, zone)
        server = self.account.server(name)
        for config in self.static_configs(server):
            address = self.account.address(config["natIP"])
            if (config["name"], self.nic_name) == (request.query.get("accessConfig"),
                                                   request.query.get("networkInterface")):
                action = self.change(request, "unassign", address)
            else:
                action = self.account.begin("unassign", address, outcome="failed")
            return json_answer(200, self.operation(action, "PENDING"))
        raise Refusal("invalid", "Invalid value for field 'accessConfig'")

    # Alias ranges.

    @route("find", "GET", PROJECT + "/aggregated/instances", (*LIST, "fields"))
    def list_all_instances(self, request, project):
        self.inside(project)
        number = self.number(request, "pageToken", 1)
        servers, following = self.page(request, list(self.account.servers.values()), number,
                                       self.number(request, "maxResults", 500))
        value = {"kind": "compute#instanceAggregatedList", "items": {
            "zones/us-east1-a": {"warning": {"code": "NO_RESULTS_ON_PAGE"}},
            f"zones/{self.zone}": {"instances": [self.instance(s, request) for s in servers]}}}
        if self.hidden(request) in [s.name for s in self.elsewhere]:
            value["items"]["zones/us-east1-c"] = {"warning": {"code": "UNREACHABLE"}}
        elif number == 1 and self.elsewhere:
            value["items"] = {"zones/us-east1-c": {"instances": [self.far_instance(s) for s in self.elsewhere]},
                              **value["items"]}
        if following:
            value["nextPageToken"] = str(following)
        return json_answer(200, masked(value, request.query.get("fields", "*")))

    def far_instance(self, server: Server) -> dict[str, object]:
        return {"name": server.name, "selfLink": self.url("zones", "us-east1-c", "instances", server.name),
                "networkInterfaces": [{"name": "nic0", "network": self.url("global", "networks", "other"),
                                       "aliasIpRanges": [{"ipCidrRange": self.settings.get("twin", "10.7.0.0/24")}]}]}

    def differences(self, request):
        """Returns the addresses that the request's alias ranges add to the instance, and those that they remove."""
        server = self.account.server(request.params["name"])
        before = [a["ipCidrRange"] for a in self.aliases(server)]
        after = [a.get("ipCidrRange") for a in request.json().get("aliasIpRanges", [])]
        return [r for r in after if r not in before], [r for r in before if r not in after]

    def alias_kind(self, request):
        return "assign" if self.differences(request)[0] else "unassign"

    @route(alias_kind, "PATCH", INSTANCE + "/updateNetworkInterface", ("networkInterface", "requestId"))
    def update_interface(self, request, project, zone, name):
        self.inside(project, zone)
        server = self.account.server(name)
        value = self.body(request, aliasIpRanges=list, fingerprint=str)
        if request.query.get("networkInterface") != self.nic_name or "fingerprint" not in value:
            raise Refusal("invalid", "Invalid value for field 'fingerprint'")
        if value["fingerprint"] != self.fingerprint(server):
            raise Refusal("fingerprint")
        given, taken = self.differences(request)
        if self.aliases(server)[0] not in value["aliasIpRanges"] or len(given + taken) != 1:
            self.note(self.name, f"PATCH {request.path}: changes other ranges than one that moves")
            raise Refusal("invalid")
        address = self.account.address((given + taken)[0].removesuffix("/32"))
        if given and address.owner:
            raise Refusal("in-use", f"IP address {address.ip} is in use by another resource.")
        action = self.change(request, "assign", address, server) if given \
            else self.change(request, "unassign", address)
        return json_answer(200, self.operation(action, "PENDING"))

    # Routes.

    def route_name(self, address):
        return self.named.get(address.ip, f"by-hand-{address.number}")

    def described_route(self, pair, request):
        address, owner = pair
        if not address:
            return {"kind": "compute#route", "priority": 100, "destRange": self.settings["rival"], "name": "rival",
                    "network": self.network, "nextHopIp": "192.0.2.99"}
        return {"kind": "compute#route", "priority": 1000, "destRange": f"{address.ip}/32",
                "name": self.route_name(address),
                "network": self.network,
                "nextHopInstance": self.instance_url(owner)}

    @route("show", "GET", PROJECT + "/global/routes", LIST)
    def list_routes(self, request, project):
        self.inside_host(project)
        return self.listed(request, "compute#routeList",
                           [(a, owner) for a in self.account.addresses.values()
                            if a.internal and (owner := self.owner(a, request))] +
                           [(None, None)] * ("rival" in self.settings),
                           self.described_route)

    @route("assign", "POST", PROJECT + "/global/routes", ("requestId",))
    def insert_route(self, request, project):
        self.inside_host(project)
        value = self.body(request, name=str, destRange=str, network=str, nextHopInstance=str)
        address = self.account.address(value.get("destRange", "").removesuffix("/32"))
        place = self.url("zones", self.zone, "instances", "")
        if not re.fullmatch("[a-z]([-a-z0-9]{0,61}[a-z0-9])?", value.get("name", "")) \
                or value.get("network") != self.network \
                or not value.get("nextHopInstance", "").startswith(place):
            raise Refusal("invalid")
        if address.owner:  # the API accepts it, and traffic is then split between both routes
            self.note(self.name, f"POST {request.path}: a second route to {address.ip}")
            raise Refusal("exists")
        server = self.account.server(value["nextHopInstance"].removeprefix(place))
        action = self.change(request, "assign", address, server)
        self.named[address.ip] = value["name"]
        return json_answer(200, self.operation(action, "PENDING"))

    @route("unassign", "DELETE", PROJECT + "/global/routes/{name}", ("requestId",))
    def delete_route(self, request, project, name):
        self.inside_host(project)
        for address in self.account.addresses.values():
            if address.internal and address.owner and self.route_name(address) == name:
                return json_answer(200, self.operation(self.change(request, "unassign", address),
                                                       "PENDING"))
        raise Refusal("no-route-name")

    # Instances.

    @route("list", "GET", PROJECT + "/zones/{zone}/instances", (*LIST, "fields"))
    def list_instances(self, request, project, zone):
        self.inside(project, zone)
        return self.listed(request, "compute#instanceList",
                           list(self.account.servers.values()), self.instance)

    @route("status", "GET", INSTANCE)
    def show_instance(self, request, project, zone, name):
        self.inside(project, zone)
        return json_answer(200, self.instance(self.machine(name), request))

    def machine(self, name: str) -> Server:
        """Returns the instance with this name or numeric ID."""
        numbered = [s for s in self.account.servers.values() if name == str(FIRST_ID + s.number)]
        return numbered[0] if numbered else self.account.server(name)

    def turn(self, request, project, zone, name, verb):
        self.inside(project, zone)
        server = self.machine(name)
        if server.busy or (verb == "reset" and server.power != "on"):
            raise Refusal("locked", f"The resource '{self.instance_url(server)}' is not ready")
        return json_answer(200, self.operation(self.change(request, verb, server), "PENDING"))

    @route("off", "POST", INSTANCE + "/stop", ("requestId", "discardLocalSsd"))
    def stop(self, request, project, zone, name):
        if name in self.settings.get("local-ssd", "").split("+") \
                and "discardLocalSsd" not in request.query:
            raise Refusal("invalid", "The instance has local SSDs: discardLocalSsd is required.")
        if request.query.get("discardLocalSsd") == "true":
            self.erased += (name,)
        return self.turn(request, project, zone, name, "off")

    def described(self) -> dict[str, object]:
        return {"erased": self.erased}

    @route("other", "POST", INSTANCE + "/testIamPermissions")
    def test_permissions(self, request: Request, project: str, zone: str, name: str) -> Answer:
        self.inside(project, zone)
        read_only = self.is_read_only(request)
        return json_answer(200, {"permissions": [
            word for word in request.json()["permissions"]
            if self.is_permitted(request, word) and (word.endswith(".get") or not read_only)]})

    @route("on", "POST", INSTANCE + "/start", ("requestId",))
    def start(self, request, project, zone, name):
        return self.turn(request, project, zone, name, "on")

    @route("reset", "POST", INSTANCE + "/reset", ("requestId",))
    def reset(self, request, project, zone, name):
        return self.turn(request, project, zone, name, "reset")

    @route("poll", "GET", PROJECT + "/global/operations/{name}")
    def poll_global(self, request, project, name):
        self.inside_host(project)
        return self.poll(request, self.project, self.zone, name)

    @route("poll", "GET", PROJECT + "/zones/{zone}/operations/{name}")
    @route("poll", "POST", PROJECT + "/zones/{zone}/operations/{name}/wait")
    def poll(self, request, project, zone, name):
        self.inside(project, zone)
        ident = name.removeprefix("operation-")
        if request.method == "POST":
            self.account.action(ident).done.wait(120)
            self.account.action(ident).looks += self.account.polls
        return json_answer(200, self.operation(*self.look(ident, request)))

    # The login of a service account.

    def files(self, origin):
        """Returns the service account's JSON key, as downloaded from the console."""
        if not self.settings.get("key"):
            return {}
        from cryptography.hazmat.primitives import serialization
        from cryptography.hazmat.primitives.asymmetric import rsa
        private = rsa.generate_private_key(public_exponent=65537, key_size=2048)
        self.public = private.public_key()
        self.token_uri = f"{origin}/gcp/token"
        text = private.private_bytes(
            serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8,
            serialization.NoEncryption()).decode()
        return {"gcp-key.json": json.dumps({
            "type": "service_account", "project_id": self.project, "private_key_id": "0a1b2c",
            "private_key": text, "client_email": EMAIL, "client_id": "1",
            "token_uri": self.token_uri}, indent=2)}

    @route("auth", "POST", "/token")
    def login(self, request):
        form = {name: values[0] for name, values in parse_qs(request.body.decode()).items()}
        if form.get("grant_type") != "urn:ietf:params:oauth:grant-type:jwt-bearer":
            return json_answer(400, {"error": "unsupported_grant_type"})
        if not self.believes(form.get("assertion", "")):
            return json_answer(400, {"error": "invalid_grant",
                                     "error_description": "Invalid JWT Signature."})
        return self.grant()

    def believes(self, statement):
        from cryptography.exceptions import InvalidSignature
        from cryptography.hazmat.primitives import hashes
        from cryptography.hazmat.primitives.asymmetric import padding
        signed, _, signature = statement.rpartition(".")
        try:
            self.public.verify(decoded(signature), signed.encode(), padding.PKCS1v15(),
                               hashes.SHA256())
        except (InvalidSignature, AttributeError):
            return False
        claims = json.loads(decoded(signed.partition(".")[2]))
        return claims["iss"] == EMAIL and claims["aud"] == self.token_uri \
            and "compute" in claims["scope"] and 0 < claims["exp"] - claims["iat"] <= 3600 \
            and claims["iat"] - 60 < time.time() < claims["exp"]

    def grant(self, headers=()):
        token = "ya29." + secrets.token_urlsafe(24)
        self.tokens[token] = time.time() + 3599
        return json_answer(200, {"access_token": token, "expires_in": 3599,
                                 "token_type": "Bearer"}, headers)

    # The metadata server.

    def metadata(self, server, request):
        flavor = [("Metadata-Flavor", "Google")]
        if request.headers.get("metadata-flavor") != "Google":
            return text_answer(403, "Missing Metadata-Flavor:Google header.\n", flavor)
        if request.path == "/computeMetadata/v1/project/project-id":
            return text_answer(200, self.project, flavor)
        path = request.path.removeprefix("/computeMetadata/v1/instance/")
        here = f"network-interfaces/{int(self.second_nic)}/"
        if path == here and request.query.get("recursive") == "true":
            return json_answer(200, {
                "ip": server.ip, "mac": server.mac, "network": "projects/112233/networks/default",
                "ipAliases": [a["ipCidrRange"] for a in self.aliases(server)]}, flavor)
        if path == "service-accounts/default/token":
            return self.grant(flavor)
        values = {"name": server.name, "id": str(FIRST_ID + server.number),
                  "zone": f"projects/112233/zones/{self.settings.get('home', self.zone)}",
                  "hostname": f"{server.name}.c.{self.project}.internal",
                  "network-interfaces/0/network": "projects/112233/networks/other",
                  "network-interfaces/0/mac": DECOY_MAC}
        values.update({here + "network": "projects/112233/networks/default", here + "mac": server.mac,
                       here + "ip": server.ip})
        for config in self.configs(server):
            values[here + "access-configs/0/external-ip"] = config["natIP"]
        if path not in values:
            return text_answer(404, json.dumps({"error": "not found"}), flavor)
        return text_answer(200, values[path], flavor)

    def expire(self):
        self.tokens.clear()


def masked(value, mask):
    """Returns the part of a value that a mask such as "kind,items/*/name" selects."""
    if isinstance(value, list):
        return [masked(item, mask) for item in value]
    if mask == "*":
        return value
    kept = {}
    for part in re.findall(r"(?:[^,(]|\((?:[^()]|\([^()]*\))*\))+", mask):
        name, _, inner = re.sub(r"^([^/(]*)\((.*)\)$", r"\1/\2", part).partition("/")
        for key in value if name == "*" else {name} & set(value):
            rest = masked(value[key], inner or "*") if isinstance(value[key], (dict, list)) \
                else value[key]
            kept[key] = merged(kept.get(key), rest)
    return kept


def merged(first, second):
    if not isinstance(first, dict) or not isinstance(second, dict):
        return second
    return {**first, **{key: merged(first.get(key), value) for key, value in second.items()}}


def decoded(text):
    return base64.urlsafe_b64decode(text + "=" * (-len(text) % 4))


PROVIDER = Gcp
