<?xml version="1.0"?>
<resource-agent name="fence_quorate_redfish" shortdesc="power fencing through a Redfish BMC">
  <longdesc>Powers a machine off through its baseboard management controller (BMC), and
reports success only after the BMC shows the state Off. PoweringOff does not
count.

The parameters are those of fence_redfish, so a configuration can be migrated
by changing the agent's name. This agent logs in with a session and closes it,
repeats a request after shell_timeout, refuses to choose among several
systems, and checks which reset types the system supports. plug is ignored
unless port_as_ip is set, so a device with ip must name its one node in
pcmk_host_list.</longdesc>
  <vendor-url>https://www.dmtf.org/standards/redfish</vendor-url>
  <parameters>
    <parameter name="action" unique="0" required="0" obsoletes="option">
      <getopt mixed="-o, --action=[action]"/>
      <content type="string" default="reboot"/>
      <shortdesc lang="en">Fencing action. on, off, reboot, status, monitor, list, list-status, validate-all or metadata, if the agent supports it.</shortdesc>
    </parameter>
    <parameter name="option" unique="0" required="0" deprecated="1">
      <getopt mixed="-o, --action=[action]"/>
      <content type="string" default="reboot"/>
      <shortdesc lang="en">Fencing action. on, off, reboot, status, monitor, list, list-status, validate-all or metadata, if the agent supports it.</shortdesc>
    </parameter>
    <parameter name="plug" unique="0" required="0" obsoletes="port">
      <getopt mixed="-n, --plug=[plug]"/>
      <content type="string"/>
      <shortdesc lang="en">Machine to fence. The name or ID by which the device knows the node. Several plugs, separated by plug_separator, form one node: all must switch.</shortdesc>
    </parameter>
    <parameter name="port" unique="0" required="0" deprecated="1">
      <getopt mixed="-n, --plug=[plug]"/>
      <content type="string"/>
      <shortdesc lang="en">Machine to fence. The name or ID by which the device knows the node. Several plugs, separated by plug_separator, form one node: all must switch.</shortdesc>
    </parameter>
    <parameter name="plug_separator" unique="0" required="0">
      <getopt mixed="--plug-separator=[plug_separator]"/>
      <content type="string" default=","/>
      <shortdesc lang="en">Separator between plugs. The character that separates several values in plug.</shortdesc>
    </parameter>
    <parameter name="separator" unique="0" required="0">
      <getopt mixed="-C, --separator=[separator]"/>
      <content type="string" default=","/>
      <shortdesc lang="en">Column separator of list. The character between the columns of list and list-status.</shortdesc>
    </parameter>
    <parameter name="method" unique="0" required="0">
      <getopt mixed="-m, --method=[method]"/>
      <content type="select" default="onoff">
        <option value="onoff"/>
        <option value="cycle"/>
      </content>
      <shortdesc lang="en">Reboot method. onoff powers off, verifies that, and powers on. cycle uses the device's reset if its completion can be verified, otherwise onoff.</shortdesc>
    </parameter>
    <parameter name="delay" unique="0" required="0">
      <getopt mixed="--delay=[seconds]"/>
      <content type="second" default="0"/>
      <shortdesc lang="en">Delay before off and reboot. Not counted in power_timeout. Unlike Pacemaker's pcmk_delay_base, it is skipped if the machine is already off.</shortdesc>
    </parameter>
    <parameter name="priority_delay" unique="0" required="0">
      <getopt mixed="--priority-delay=[seconds]"/>
      <content type="second" default="0"/>
      <shortdesc lang="en">Head start of the active node of a pair. Delays the fencing of the node that runs the resource with the highest priority. Unlike Pacemaker's priority-fencing-delay, it is skipped if the machine is already off. Set it on the devices of both nodes. It has no effect with more than two nodes.</shortdesc>
    </parameter>
    <parameter name="power_timeout" unique="0" required="0">
      <getopt mixed="--power-timeout=[seconds]"/>
      <content type="second" default="50"/>
      <shortdesc lang="en">Time limit for on, off or the off of a reboot. The default applies only outside Pacemaker. Under Pacemaker, pcmk_off_timeout and pcmk_reboot_timeout (60 s by default) limit the action; if you set power_timeout, keep it below them. 0 means no limit.</shortdesc>
    </parameter>
    <parameter name="power_wait" unique="0" required="0">
      <getopt mixed="--power-wait=[seconds]"/>
      <content type="second" default="0"/>
      <shortdesc lang="en">Delay between a power request and the first poll. For devices that update their status slowly.</shortdesc>
    </parameter>
    <parameter name="login_timeout" unique="0" required="0">
      <getopt mixed="--login-timeout=[seconds]"/>
      <content type="second" default="5"/>
      <shortdesc lang="en">Connection timeout. After this time another connection is tried as well.</shortdesc>
    </parameter>
    <parameter name="shell_timeout" unique="0" required="0">
      <getopt mixed="--shell-timeout=[seconds]"/>
      <content type="second" default="10"/>
      <shortdesc lang="en">Time until a request is repeated. The first request stays open, and the first response counts, so a slower device still works.</shortdesc>
    </parameter>
    <parameter name="stonith_status_sleep" unique="0" required="0">
      <getopt mixed="--stonith-status-sleep=[seconds]"/>
      <content type="second" default="1"/>
      <shortdesc lang="en">Interval between status polls. The first polls are more frequent. A provider's quota may lengthen the interval.</shortdesc>
    </parameter>
    <parameter name="disable_timeout" unique="0" required="0">
      <getopt mixed="--disable-timeout"/>
      <content type="boolean"/>
      <shortdesc lang="en">Leave the timeout to Pacemaker. Ignore power_timeout and wait for up to an hour. This is the default under Pacemaker unless power_timeout is set.</shortdesc>
    </parameter>
    <parameter name="retry_on" unique="0" required="0" deprecated="1">
      <getopt mixed="--retry-on=[number]"/>
      <content type="integer"/>
      <shortdesc lang="en">Ignored: on is retried until the timeout.</shortdesc>
    </parameter>
    <parameter name="verbose" unique="0" required="0">
      <getopt mixed="-v, --verbose"/>
      <content type="boolean"/>
      <shortdesc lang="en">Log each request to stderr. Method, URL and result, without secrets.</shortdesc>
    </parameter>
    <parameter name="verbose_level" unique="0" required="0">
      <getopt mixed="--verbose-level=[number]"/>
      <content type="integer"/>
      <shortdesc lang="en">The same as verbose for any value above 0. Accepted for compatibility with other fence agents.</shortdesc>
    </parameter>
    <parameter name="quiet" unique="0" required="0">
      <getopt mixed="-q, --quiet"/>
      <content type="boolean"/>
      <shortdesc lang="en">No errors on stderr. Errors are still logged.</shortdesc>
    </parameter>
    <parameter name="debug_file" unique="0" required="0" obsoletes="debug">
      <getopt mixed="-D, --debug-file=[path]"/>
      <content type="string"/>
      <shortdesc lang="en">Append each request to this file. The output of verbose, with timestamps.</shortdesc>
    </parameter>
    <parameter name="debug" unique="0" required="0" deprecated="1">
      <getopt mixed="-D, --debug-file=[path]"/>
      <content type="string"/>
      <shortdesc lang="en">Append each request to this file. The output of verbose, with timestamps.</shortdesc>
    </parameter>
    <parameter name="ip" unique="0" required="0" obsoletes="ipaddr">
      <getopt mixed="-a, --ip=[ip]"/>
      <content type="string"/>
      <shortdesc lang="en">Address of the BMC. The BMC's host name or IP address, optionally followed by :port.</shortdesc>
    </parameter>
    <parameter name="ipaddr" unique="0" required="0" deprecated="1">
      <getopt mixed="-a, --ip=[ip]"/>
      <content type="string"/>
      <shortdesc lang="en">Address of the BMC. The BMC's host name or IP address, optionally followed by :port.</shortdesc>
    </parameter>
    <parameter name="ipport" unique="0" required="0">
      <getopt mixed="-u, --ipport=[port]"/>
      <content type="string" default="443"/>
      <shortdesc lang="en">The BMC's port. The TCP port for HTTPS.</shortdesc>
    </parameter>
    <parameter name="username" unique="0" required="1" obsoletes="login">
      <getopt mixed="-l, --username=[username]"/>
      <content type="string"/>
      <shortdesc lang="en">User on the BMC. It needs the privileges Login, ConfigureSelf and ConfigureComponents.</shortdesc>
    </parameter>
    <parameter name="login" unique="0" required="0" deprecated="1">
      <getopt mixed="-l, --username=[username]"/>
      <content type="string"/>
      <shortdesc lang="en">User on the BMC. It needs the privileges Login, ConfigureSelf and ConfigureComponents.</shortdesc>
    </parameter>
    <parameter name="password" unique="0" required="0" obsoletes="passwd">
      <getopt mixed="-p, --password=[password]"/>
      <content type="string"/>
      <shortdesc lang="en">The user's password. Prefer password_file, or keep the value out of the CIB with cibsecret.</shortdesc>
    </parameter>
    <parameter name="passwd" unique="0" required="0" deprecated="1">
      <getopt mixed="-p, --password=[password]"/>
      <content type="string"/>
      <shortdesc lang="en">The user's password. Prefer password_file, or keep the value out of the CIB with cibsecret.</shortdesc>
    </parameter>
    <parameter name="password_file" unique="0" required="0">
      <getopt mixed="--password-file=[path]"/>
      <content type="string"/>
      <shortdesc lang="en">File with the password. A regular file owned by root, mode 0600, with the password on its first line. Quotes and spaces are part of the password; line endings and a byte-order mark are not.</shortdesc>
    </parameter>
    <parameter name="password_script" unique="0" required="0" deprecated="1">
      <getopt mixed="-S, --password-script=[password_script]"/>
      <content type="string"/>
      <shortdesc lang="en">Not supported: scripts are not supported; use password_file.</shortdesc>
    </parameter>
    <parameter name="passwd_script" unique="0" required="0" deprecated="1">
      <getopt mixed="--passwd-script=[passwd_script]"/>
      <content type="string"/>
      <shortdesc lang="en">Not supported: scripts are not supported; use password_file.</shortdesc>
    </parameter>
    <parameter name="systems_uri" unique="0" required="0" obsoletes="systems-uri">
      <getopt mixed="--systems-uri=[systems_uri]"/>
      <content type="string"/>
      <shortdesc lang="en">URI of the system to fence. For example /redfish/v1/Systems/System.Embedded.1. Required if the BMC manages several systems.</shortdesc>
    </parameter>
    <parameter name="systems-uri" unique="0" required="0" deprecated="1">
      <getopt mixed="--systems-uri=[systems_uri]"/>
      <content type="string"/>
      <shortdesc lang="en">URI of the system to fence. For example /redfish/v1/Systems/System.Embedded.1. Required if the BMC manages several systems.</shortdesc>
    </parameter>
    <parameter name="redfish_uri" unique="0" required="0" obsoletes="redfish-uri">
      <getopt mixed="--redfish-uri=[redfish_uri]"/>
      <content type="string" default="/redfish/v1/"/>
      <shortdesc lang="en">URI of the service root. The resource that links to the systems and sessions.</shortdesc>
    </parameter>
    <parameter name="redfish-uri" unique="0" required="0" deprecated="1">
      <getopt mixed="--redfish-uri=[redfish_uri]"/>
      <content type="string" default="/redfish/v1/"/>
      <shortdesc lang="en">URI of the service root. The resource that links to the systems and sessions.</shortdesc>
    </parameter>
    <parameter name="ssl" unique="0" required="0" deprecated="1">
      <getopt mixed="-z, --ssl"/>
      <content type="boolean"/>
      <shortdesc lang="en">Ignored: the connection is always encrypted.</shortdesc>
    </parameter>
    <parameter name="ssl_secure" unique="0" required="0" deprecated="1">
      <getopt mixed="--ssl-secure"/>
      <content type="boolean"/>
      <shortdesc lang="en">Ignored: the certificate is verified unless ssl_insecure is set.</shortdesc>
    </parameter>
    <parameter name="ssl_insecure" unique="0" required="0">
      <getopt mixed="--ssl-insecure"/>
      <content type="boolean"/>
      <shortdesc lang="en">Don't verify the BMC's certificate. An attacker on the network can then read the password. Prefer ca_file.</shortdesc>
    </parameter>
    <parameter name="ca_file" unique="0" required="0">
      <getopt mixed="--ca-file=[path]"/>
      <content type="string"/>
      <shortdesc lang="en">CA certificates for verifying the BMC. A PEM file of authorities, or of the BMCs' own certificates. A certificate that is itself in the file is trusted whatever its dates, unless it belongs to another address. A line '# address=HOST' before a certificate ties it to that BMC. The default is the host's trust store (/etc/ssl/certs).</shortdesc>
    </parameter>
    <parameter name="port_as_ip" unique="0" required="0">
      <getopt mixed="--port-as-ip"/>
      <content type="boolean"/>
      <shortdesc lang="en">Plug is the address of the BMC. Lets one device fence several nodes: map each node to the address of its BMC in pcmk_host_map.</shortdesc>
    </parameter>
  </parameters>
  <actions>
    <action name="on" automatic="0"/>
    <action name="off"/>
    <action name="reboot"/>
    <action name="status"/>
    <action name="monitor"/>
    <action name="diag"/>
    <action name="metadata"/>
    <action name="manpage"/>
    <action name="validate-all"/>
  </actions>
</resource-agent>
