#!/usr/bin/python3
# SPDX-License-Identifier: BSD-3-Clause
"""
The account that host/test-cloud-moto works on, in a moto server. It is set up and inspected with boto3,
so that neither side of the test depends on the agents' reading of the API.

    moto_account.py URL CA serve           creates it, prints NAME=VALUE lines and READY, and then serves the
                                           instance metadata of n1 and n2 on 127.0.0.1:8081 and :8082
    moto_account.py URL CA state NAME      the state of an instance
    moto_account.py URL CA address IP      the instance that has an Elastic IP, or -
    moto_account.py URL CA route TABLE IP  the instance that a route leads to, or -
"""

import http.server
import sys
import threading
from typing import Any

import boto3

REGION = "eu-central-1"
Json = dict[str, Any]


def client(region: str) -> Any:
    return boto3.client("ec2", region_name=region, endpoint_url=sys.argv[1], verify=sys.argv[2],
                        aws_access_key_id="test", aws_secret_access_key="test")


def launch(ec2: Any, name: str, **where: str) -> Json:
    tags = [{"ResourceType": "instance", "Tags": [{"Key": "Name", "Value": name}]}]
    return ec2.run_instances(ImageId="ami-12345678", MinCount=1, MaxCount=1, TagSpecifications=tags,
                             **where)["Instances"][0]


def serve_metadata(port: int, instance: Json) -> None:
    nic = instance["NetworkInterfaces"][0]
    values = {"token": "token", "instance-id": instance["InstanceId"], "region": REGION, "mac": nic["MacAddress"],
              "interface-id": nic["NetworkInterfaceId"], "local-ipv4s": nic["PrivateIpAddress"],
              "macs": nic["MacAddress"] + "/"}

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            value = values.get(self.path.rstrip("/").rpartition("/")[2])
            self.send_response_only(200 if value else 404)
            self.end_headers()
            self.wfile.write((value or "").encode())

        do_PUT = do_GET

    threading.Thread(target=http.server.HTTPServer(("127.0.0.1", port), Handler).serve_forever).start()


def serve(ec2: Any) -> None:
    vpc = ec2.create_vpc(CidrBlock="10.0.0.0/16")["Vpc"]["VpcId"]
    subnet = ec2.create_subnet(VpcId=vpc, CidrBlock="10.0.1.0/24")["Subnet"]["SubnetId"]
    for number in (1, 2):
        instance = launch(ec2, f"n{number}", SubnetId=subnet)
        ec2.modify_network_interface_attribute(
            NetworkInterfaceId=instance["NetworkInterfaces"][0]["NetworkInterfaceId"], SourceDestCheck={"Value": False})
        serve_metadata(8080 + number, instance)
        print(f"n{number}={instance['InstanceId']}")
    launch(client("us-west-2"), "far")
    print("address=" + ec2.allocate_address(Domain="vpc")["PublicIp"])
    print("table=" + ec2.create_route_table(VpcId=vpc)["RouteTable"]["RouteTableId"])
    print("READY", flush=True)


def instances(ec2: Any) -> dict[str, Json]:
    return {one["Tags"][0]["Value"]: one
            for group in ec2.describe_instances()["Reservations"] for one in group["Instances"]}


def holder(ec2: Any, things: list[Json]) -> str:
    nics = {thing.get("NetworkInterfaceId") for thing in things}
    return next((name for name, one in instances(ec2).items()
                 if one["NetworkInterfaces"][0]["NetworkInterfaceId"] in nics), "-")


def main() -> None:
    ec2 = client(REGION)
    command, *words = sys.argv[3:]
    if command == "serve":
        serve(ec2)
    elif command == "state":
        print(instances(ec2)[words[0]]["State"]["Name"])
    elif command == "address":
        print(holder(ec2, ec2.describe_addresses(PublicIps=words)["Addresses"]))
    else:
        routes = ec2.describe_route_tables(RouteTableIds=words[:1])["RouteTables"][0]["Routes"]
        print(holder(ec2, [r for r in routes if r.get("DestinationCidrBlock") == words[1] + "/32"]))


if __name__ == "__main__":
    main()
