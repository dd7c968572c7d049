# SPDX-License-Identifier: BSD-3-Clause
"""Amazon EC2, API version 2016-11-15.

Sources: botocore's service model (data/ec2/2016-11-15/service-2.json: parameter and element names), against which
every request is validated (ec2_model.py), and docs.aws.amazon.com/AWSEC2/latest (APIReference: errors; UserGuide:
instance metadata). Signatures are verified with botocore's signer (signature.py).

A private address has at most one Elastic IP, and a new association replaces it. Without PrivateIpAddress, the
interface's first address is used. A private address belongs to one interface in its VPC, and only secondary
addresses can move. ReplaceRoute returns InvalidParameterValue if the route does not exist (getmoto/moto 6425).

Settings: instance-bytes=N (minimum size of an instance in a list), checked=NAMES (instances with the
source/destination check enabled, joined by +), terminating=NAME (an instance in the state shutting-down),
expired=ID (an instance that was terminated long ago), NAME.type=TYPE (an instance's type).
"""

import re
import secrets
import time
from urllib.parse import parse_qsl
from xml.sax.saxutils import escape

from answers import Answer, json_answer, text_answer
from ec2_model import Model
from provider import DECOY_MAC, Provider, Refusal, Request, Server, route
from signature import MOST_SKEW, Signature

CODES = {"pending": 0, "running": 16, "stopping": 64, "stopped": 80}
KINDS = {"DescribeAddresses": "show", "AssociateAddress": "assign",
         "DisassociateAddress": "unassign", "StopInstances": "off", "StartInstances": "on",
         "RebootInstances": "reset", "DescribeRouteTables": "show",
         "AssignPrivateIpAddresses": "assign", "UnassignPrivateIpAddresses": "unassign",
         "CreateRoute": "assign", "ReplaceRoute": "assign"}
FAR_REGION = "us-west-2"
ROLE = "lab-role"
VPC = "vpc-0a1b2c3d4e5f60718"
TABLES = ("rtb-0a1b2c3d4e5f60001", "rtb-0a1b2c3d4e5f60002")


class Aws(Provider):
    name = "aws"
    region = "eu-central-1"
    json_bodies = False
    retry_after = False
    power_words = {"on": "running", "off": "stopped", "starting": "pending",
                   "stopping": "stopping", "resetting": "running", "paused": "stopped"}
    refusals = {
        "unauthorized": (401, "AuthFailure",
                         "AWS was not able to validate the provided access credentials"),
        "signature": (403, "SignatureDoesNotMatch", "The request signature we calculated does not "
                      "match the signature you provided."),
        "expired": (400, "RequestExpired", "Request has expired."),
        "forbidden": (403, "UnauthorizedOperation",
                      "You are not authorized to perform this operation."),
        "no-route": (400, "InvalidAction", "The action is not valid for this web service."),
        "method": (400, "InvalidAction", "The action is not valid for this web service."),
        "no-server": (400, "InvalidInstanceID.NotFound", "The instance ID does not exist"),
        "no-nic": (400, "InvalidNetworkInterfaceID.NotFound",
                   "The networkInterface ID does not exist"),
        "no-address": (400, "InvalidAllocationID.NotFound", "The allocation ID does not exist"),
        "no-ip": (400, "InvalidAddress.NotFound", "Address not found."),
        "no-association": (400, "InvalidAssociationID.NotFound",
                           "The association ID does not exist"),
        "no-table": (400, "InvalidRouteTableID.NotFound", "The routeTable ID does not exist"),
        "route": (400, "RouteAlreadyExists", "The route already exists"),
        "associated": (400, "Resource.AlreadyAssociated", "resource is already associated"),
        "invalid": (400, "InvalidParameterValue", "Value is invalid"),
        "unknown": (400, "UnknownParameter", "The parameter is not recognized"),
        "missing": (400, "MissingParameter", "The request must contain the parameter"),
        "locked": (400, "IncorrectInstanceState",
                   "The instance is not in a state from which it can do that"),
        "rate": (503, "RequestLimitExceeded", "Request limit exceeded."),
        "server-error": (500, "InternalError", "An internal error has occurred"),
    }

    def __init__(self, *args):
        super().__init__(*args)
        self.region = self.settings.get("region", self.region)
        self.private = {}  # the private address of each associated Elastic IP
        self.second = {}  # the target server of each route in the second table
        self.model = None
        self.keys = {self.settings.get("key", "AKIALABLABLABLABLAB0"):
                     (self.settings.get("secret", "lab/secret+key"), None)}

    def server_id(self, name, number):
        return f"i-0a1b2c3d4e5f{number:05x}"

    def address_id(self, ip, number):
        return f"eipalloc-0a1b2c3d{number:09x}"

    def nic(self, name, mac):
        return "eni-0a1b2c" + mac.replace(":", "")[-11:]

    def error(self, status, code, words):
        return Answer(status, (
            '<?xml version="1.0" encoding="UTF-8"?>\n<Response><Errors><Error>'
            f"<Code>{code}</Code><Message>{escape(words)}</Message></Error></Errors>"
            f"<RequestID>{secrets.token_hex(16)}</RequestID></Response>").encode(),
            "text/xml;charset=UTF-8")

    def authenticate(self, request):
        try:
            signature = Signature(request)
        except ValueError as error:
            raise Refusal("unauthorized", str(error)) from error
        secret, session = self.keys.get(signature.key, (None, None))
        if secret is None or request.headers.get("x-amz-security-token") != session:
            raise Refusal("unauthorized")
        if signature.age() > MOST_SKEW:
            raise Refusal("expired")
        regions = (self.region, FAR_REGION) if request.kind == "list" else (self.region,)
        if signature.region not in regions or signature.service != "ec2" \
                or not signature.is_of(request, secret):
            raise Refusal("signature")

    def permissions(self, request: Request) -> list[str]:
        return ["ec2:" + self.form(request).get("Action", "")]

    # Form parameters.

    def form(self, request):
        return dict(parse_qsl(request.body.decode("ascii", "replace"), keep_blank_values=True))

    def kind(self, request):
        form = self.form(request)
        if form.get("DryRun") == "true":
            return "other"
        if form.get("Action") == "DescribeInstances":
            return "status" if "InstanceId.1" in form else "list"
        if form.get("Action") == "DescribeNetworkInterfaces":
            return "other" if "NetworkInterfaceId.1" in form else "show"
        return KINDS.get(form.get("Action"), "other")

    @route(kind, "POST", "/")
    def act(self, request):
        form = self.form(request)
        name = form.pop("Action", "")
        if form.pop("Version", "") != "2016-11-15":
            raise Refusal("invalid", "the version is not 2016-11-15")
        handler = getattr(self, "do_" + name, None)
        if not handler:
            raise Refusal("no-route", f"The action {name} is not valid for this web service.")
        self.model = self.model or Model()
        for finding in self.model.findings(name, form):
            self.note(self.name, finding)
        if form.get("DryRun") == "true":
            if self.is_read_only(request, form.get("InstanceId.1", "")):
                raise Refusal("forbidden")
            return self.error(412, "DryRunOperation", "The request is permitted, and was not carried out.")
        inner = handler(request, form)
        return Answer(200, (
            f'<?xml version="1.0" encoding="UTF-8"?>\n<{name}Response '
            'xmlns="http://ec2.amazonaws.com/doc/2016-11-15/">'
            f"<requestId>{secrets.token_hex(16)}</requestId>{inner}</{name}Response>").encode(),
            "text/xml;charset=UTF-8")

    def fields(self, form, needed, *others):
        for field in form:
            if not any(re.fullmatch(name, field) for name in (*needed, *others)):
                raise Refusal("unknown", f"The parameter {field} is not recognized")
        for name in needed:
            if not any(re.fullmatch(name, field) for field in form):
                raise Refusal("missing", f"The request must contain the parameter {name}")

    @staticmethod
    def many(form, name):
        return [value for field, value in form.items()
                if re.fullmatch(rf"{re.escape(name)}\.\d+", field)]

    def filters(self, form):
        return {form[field]: self.many(form, field[:-4] + "Value")
                for field in form if re.fullmatch(r"Filter\.\d+\.Name", field)}

    # Addresses.

    def address(self, address, request):
        owner = self.owner(address, request)
        values = {"publicIp": address.ip, "allocationId": address.id, "domain": "vpc",
                  "networkBorderGroup": self.region, "publicIpv4Pool": "amazon"}
        if owner:
            values.update(instanceId=owner.id, networkInterfaceId=owner.nic,
                          associationId=self.association(address),
                          privateIpAddress=self.private.get(address.ip, owner.ip),
                          networkInterfaceOwnerId="123456789012")
        return values

    @staticmethod
    def association(address):
        return f"eipassoc-0{address.association or f'{address.number:016x}'}"

    def do_DescribeAddresses(self, request, form):
        self.fields(form, (), r"PublicIp\.\d+", r"AllocationId\.\d+", r"Filter\.\d+\..*")
        items = [a for a in self.account.addresses.values() if not a.internal]
        for ident in self.many(form, "AllocationId"):
            items = [self.account.address(ident)]
        for ip in self.many(form, "PublicIp"):
            items = [a for a in items if a.ip == ip]
            if not items:
                raise Refusal("no-ip", f"Address '{ip}' not found.")
        values = [self.address(a, request) for a in items]
        names = {"public-ip": "publicIp", "allocation-id": "allocationId",
                 "instance-id": "instanceId", "network-interface-id": "networkInterfaceId"}
        for name, wanted in self.filters(form).items():
            values = [v for v in values if v.get(names.get(name, name)) in wanted]
        return element("addressesSet", [element("item", v) for v in values])

    def do_AssociateAddress(self, request, form):
        self.fields(form, ("AllocationId",), "NetworkInterfaceId", "InstanceId",
                    "PrivateIpAddress", "AllowReassociation", "DryRun")
        address = self.account.address(form["AllocationId"])
        if form.get("NetworkInterfaceId"):
            server = self.account.server_of_nic(form["NetworkInterfaceId"])
        else:
            server = self.account.server(form.get("InstanceId"))
        if address.owner not in (None, server) and form.get("AllowReassociation") != "true":
            raise Refusal("associated", f"resource {address.id} is already associated")
        private = form.get("PrivateIpAddress", server.ip)
        if private not in self.privates(server):
            raise Refusal("invalid", f"Address {private} does not fall within the interface's.")
        self.change_now(request, "assign", address, server)
        if address.owner is server:
            self.make_room(address, server, private)
        return element("return", "true") + element("associationId", self.association(address))

    @staticmethod
    def privates(server):
        return [server.ip, f"198.18.0.{server.number}"]

    def make_room(self, address, server, private):
        for other in self.account.owned_by(server):
            if other is not address and self.private.get(other.ip, server.ip) == private:
                other.former, other.owner = other.owner, None
        self.private[address.ip] = private

    def do_DisassociateAddress(self, request, form):
        self.fields(form, ("AssociationId",), "DryRun")
        for address in self.account.addresses.values():
            if address.owner and self.association(address) == form["AssociationId"]:
                self.change_now(request, "unassign", address)
                return element("return", "true")
        raise Refusal("no-association")

    # Private addresses, and routes to addresses outside the subnets.

    def interface(self, server, request):
        held = [a.ip for a in self.account.addresses.values()
                if a.internal and self.owner(a, request) is server]
        return {"networkInterfaceId": server.nic, "vpcId": VPC, "macAddress": server.mac,
                "privateIpAddress": server.ip, "status": "in-use",
                "sourceDestCheck": str(server.name in self.settings.get("checked", "").split("+")).lower(),
                "privateIpAddressesSet": [
                    element("item", {"privateIpAddress": ip, "primary": str(ip == server.ip).lower()})
                    for ip in [*self.privates(server), *held]]}

    def do_DescribeNetworkInterfaces(self, request, form):
        values = [self.interface(s, request) for s in self.account.servers.values()]
        wanted = self.many(form, "NetworkInterfaceId")
        if wanted:
            values = [v for v in values if v["networkInterfaceId"] in wanted]
            if not values:
                raise Refusal("no-nic")
        for name, texts in self.filters(form).items():
            if name == "addresses.private-ip-address":
                values = [v for v in values if any(
                    f"<privateIpAddress>{text}<" in item
                    for text in texts for item in v["privateIpAddressesSet"])]
            elif name == "vpc-id":
                values = values if VPC in texts else []
            else:
                raise Refusal("invalid", f"The filter '{name}' is invalid")
        return element("networkInterfaceSet", [element("item", v) for v in values])

    def internal(self, ip):
        address = self.account.addresses.get(ip)
        if not address or not address.internal:
            raise Refusal("invalid", f"Address {ip} does not fall within the subnet's address range")
        return address

    def do_AssignPrivateIpAddresses(self, request, form):
        server = self.account.server_of_nic(form["NetworkInterfaceId"])
        for ip in self.many(form, "PrivateIpAddress"):
            address = self.internal(ip)
            if address.owner not in (None, server) and form.get("AllowReassignment") != "true":
                raise Refusal("invalid", f"[{ip}] have already been assigned")
            self.change_now(request, "assign", address, server)
        return element("return", "true")

    def do_UnassignPrivateIpAddresses(self, request, form):
        server = self.account.server_of_nic(form["NetworkInterfaceId"])
        for ip in self.many(form, "PrivateIpAddress"):
            if ip == server.ip or self.internal(ip).owner is not server:
                raise Refusal("invalid", f"[{ip}] is no secondary address of {server.nic}")
            self.change_now(request, "unassign", self.internal(ip))
        return element("return", "true")

    def targets(self, table, request):
        """Returns the target server of each route in the table, by destination address."""
        if table not in TABLES:
            raise Refusal("no-table", f"The routeTable ID '{table}' does not exist")
        if table == TABLES[1]:
            return self.second
        return {a.ip: owner for a in self.account.addresses.values()
                if a.internal and (owner := self.owner(a, request))}

    def do_DescribeRouteTables(self, request, form):
        tables = []
        for table in self.many(form, "RouteTableId") or TABLES:
            routes = [{"destinationCidrBlock": "192.0.2.0/24", "gatewayId": "local",
                       "origin": "CreateRouteTable", "state": "active"}]
            routes += [{"destinationCidrBlock": f"{ip}/32", "networkInterfaceId": server.nic,
                        "instanceId": server.id, "origin": "CreateRoute", "state": "active"}
                       for ip, server in self.targets(table, request).items()]
            tables.append(element("item", {"routeTableId": table, "vpcId": VPC,
                                           "routeSet": [element("item", r) for r in routes]}))
        return element("routeTableSet", tables)

    def lead(self, request, form, there):
        ip, _, bits = form.get("DestinationCidrBlock", "").partition("/")
        known = ip in self.targets(form["RouteTableId"], request)
        server = self.account.server_of_nic(form.get("NetworkInterfaceId"))
        if bits != "32" or known and not there:
            raise Refusal("route")
        if there and not known:
            raise Refusal("invalid", f"There is no route defined for '{ip}/32' in the route table.")
        if form["RouteTableId"] == TABLES[1]:
            self.second[ip] = server
        else:
            self.change_now(request, "assign", self.internal(ip), server)
        return element("return", "true")

    def do_ReplaceRoute(self, request, form):
        return self.lead(request, form, True)

    def do_CreateRoute(self, request, form):
        return self.lead(request, form, False)

    # Instances.

    def instance(self, server, request):
        state = self.power(server, request)
        if server.name == self.settings.get("terminating"):
            state = self.state_name(server)
        held = [a.ip for a in self.account.owned_by(server)][:1]
        return {"instanceId": server.id, "privateIpAddress": server.ip,
                "instanceType": self.settings.get(f"{server.name}.type", "t3.micro"),
                **{"ipAddress": ip for ip in held},
                "instanceState": {"code": CODES.get(state, 48), "name": state},
                **({"stateReason": {"code": "Client.UserInitiatedHibernate"}} if server.power == "paused" else {}),
                "tagSet": [element("item", {"key": "Name", "value": server.name})],
                "productCodes": [element("item", {"productCodeId": "x" * 50000})] *
                (int(self.settings.get("instance-bytes", 0)) // 50000),
                "networkInterfaceSet": [element("item", {
                    "networkInterfaceId": server.nic, "macAddress": server.mac})]}

    def do_DescribeRegions(self, request: Request, form: dict[str, str]) -> str:
        self.fields(form, ())
        return element("regionInfo", [element("item", {"regionName": name})
                                      for name in (self.region, FAR_REGION)])

    def state_name(self, server: Server) -> str:
        return "shutting-down" if server.name == self.settings.get("terminating") else self.power_words[server.power]

    def do_DescribeInstances(self, request, form):
        self.fields(form, (), r"InstanceId\.\d+", r"Filter\.\d+\..*", "MaxResults", "NextToken")
        if self.many(form, "InstanceId") == [self.settings.get("expired")]:
            return element("reservationSet", [])
        items = [self.account.server(i) for i in self.many(form, "InstanceId")] \
            or list(self.account.servers.values())
        if Signature(request).region == FAR_REGION:
            items = self.elsewhere
        for name, wanted in self.filters(form).items():
            if name == "tag:Name":
                items = [s for s in items if s.name in wanted]
            elif name == "instance-state-name":
                items = [s for s in items if self.state_name(s) in wanted]
            else:
                raise Refusal("invalid", f"The filter '{name}' is invalid")
        following = None
        if "MaxResults" in form:
            if not 5 <= int(form["MaxResults"]) <= 1000 or self.many(form, "InstanceId"):
                raise Refusal("invalid", "MaxResults must be 5 to 1000, and without instances")
            number = int(form.get("NextToken", "1").partition("/")[0])
            items, following = self.page(request, items, number, int(form["MaxResults"]))
        groups = [element("item", {"reservationId": f"r-{s.number:08x}", "ownerId": "1234",
                                   "instancesSet": [element("item", self.instance(s, request))]})
                  for s in items]
        return element("reservationSet", groups) + \
            (element("nextToken", f"{following}/{'x+' * 300}") if following else "")

    def turn(self, request, form, verb, *others):
        self.fields(form, (r"InstanceId\.\d+",), *others)
        changes = []
        for server in [self.account.server(i) for i in self.many(form, "InstanceId")]:
            before = self.power_words[server.power]
            if verb == "off" and server.power == "starting" or self.state_name(server) == "shutting-down" \
                    or verb == "on" and server.power == "stopping":
                raise Refusal("locked", f"The instance '{server.id}' is not in a state from which "
                              f"it can be {'stopped' if verb == 'off' else 'started'}.")
            if not server.busy and (verb, server.power) != ("off", "paused"):
                self.change(request, verb, server, polite=form.get("SkipOsShutdown") != "true")
            after = {"off": "stopping", "on": "pending", "reset": "running"}[verb]
            changes.append(element("item", {
                "instanceId": server.id,
                "currentState": {"code": CODES[after], "name": after},
                "previousState": {"code": CODES[before], "name": before}}))
        return element("instancesSet", changes)

    def do_StopInstances(self, request, form):
        return self.turn(request, form, "off", "Force", "SkipOsShutdown", "Hibernate", "DryRun")

    def do_StartInstances(self, request, form):
        return self.turn(request, form, "on", "DryRun")

    def do_RebootInstances(self, request, form):
        self.turn(request, form, "reset", "DryRun")
        return element("return", "true")

    # The instance metadata service, version 2.

    def metadata(self, server, request):
        if request.path == "/latest/api/token":
            return self.session(request)
        if request.headers.get("x-aws-ec2-metadata-token") not in self.sessions():
            return text_answer(401, "Unauthorized")
        path = request.path.removeprefix("/latest/meta-data/")
        mac = f"network/interfaces/macs/{server.mac}/"
        values = {"instance-id": server.id, "placement/region": self.region, "mac": server.mac,
                  "local-ipv4": server.ip, mac + "interface-id": server.nic,
                  mac + "vpc-id": VPC, mac + "local-ipv4s": "\n".join(
                      self.privates(server) + [a.ip for a in self.account.owned_by(server, True)]),
                  "iam/security-credentials/": ROLE}
        if self.second_nic:
            values.update({"mac": DECOY_MAC, f"network/interfaces/macs/{DECOY_MAC}/interface-id": "eni-0dec0",
                           f"network/interfaces/macs/{DECOY_MAC}/vpc-id": VPC})
        values["network/interfaces/macs/"] = f"{DECOY_MAC}/\n" * self.second_nic + f"{server.mac}/"
        for address in self.account.owned_by(server):
            values[mac + "public-ipv4s"] = values["public-ipv4"] = address.ip
            values[mac + "ipv4-associations/" + address.ip] = self.private.get(address.ip, server.ip)
        if path == "iam/security-credentials/" + ROLE:
            return self.role()
        if path not in values:
            return text_answer(404, "Not Found")
        return text_answer(200, values[path])

    def sessions(self):
        self.__dict__.setdefault("session_tokens", set())
        return self.session_tokens

    def session(self, request):
        seconds = request.headers.get("x-aws-ec2-metadata-token-ttl-seconds", "")
        if request.method != "PUT":
            return text_answer(405, "Method Not Allowed")
        if "x-forwarded-for" in request.headers:
            return text_answer(403, "Forbidden")
        if not seconds.isdigit() or not 1 <= int(seconds) <= 21600:
            return text_answer(400, "Bad Request")
        token = "AQAEA" + secrets.token_urlsafe(36)
        self.sessions().add(token)
        return text_answer(200, token, [("X-Aws-Ec2-Metadata-Token-Ttl-Seconds", seconds)])

    def role(self):
        key, secret, token = "ASIA" + secrets.token_hex(8).upper(), \
            secrets.token_urlsafe(30), secrets.token_urlsafe(200)
        self.keys[key] = (secret, token)
        until = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() + 21600))
        return json_answer(200, {"Code": "Success", "Type": "AWS-HMAC", "AccessKeyId": key,
                                 "SecretAccessKey": secret, "Token": token, "Expiration": until},
                           content_type="text/plain")

    def expire(self):
        self.sessions().clear()
        self.keys = {key: value for key, value in self.keys.items() if value[1] is None}


def element(name, value):
    """Returns an XML element whose content is text, a dictionary, or a list of XML fragments."""
    if isinstance(value, dict):
        value = "".join(element(key, item) for key, item in value.items())
    elif isinstance(value, list):
        value = "".join(value)
    else:
        value = escape(str(value))
    return f"<{name}>{value}</{name}>"


PROVIDER = Aws
