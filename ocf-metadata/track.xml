<?xml version="1.0"?>
<!DOCTYPE resource-agent SYSTEM "/usr/lib/ocf/lib/quorate/resource-agent.dtd">
<resource-agent name="track" version="@VERSION@">
  <version>1.1</version>
  <longdesc lang="en">Runs a command at every monitor and publishes its state as a node attribute,
which location rules use to place other resources. It replaces keepalived's
vrrp_script. Run it as a clone; the monitor interval is the check interval.

A failed check sets the attribute to 0 and is logged. It does not fail the
resource, so the check continues and the node recovers without a cleanup.</longdesc>
  <shortdesc lang="en">a health check script as a node attribute</shortdesc>
  <parameters>
    <parameter name="script" unique="0" required="1" reloadable="1">
      <longdesc lang="en">A command for /bin/sh. Exit status 0 is a success. Any other status, a signal
or a timeout is a failure. A service that the command starts keeps running
after it, and its output is discarded.</longdesc>
      <shortdesc lang="en">health check command</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="attribute" unique-group="attribute" unique="1" required="1" reloadable="0">
      <longdesc lang="en">A transient node attribute for location rules. It is 1 while the check passes
and 0 while it fails, and is deleted when the resource stops. Names that
Pacemaker interprets, such as maintenance and standby, are refused.</longdesc>
      <shortdesc lang="en">node attribute for the result</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="timeout" unique="0" required="0" reloadable="1">
      <longdesc lang="en">After this time the script's process group receives SIGTERM, then SIGKILL.
That includes background processes, unless they use setsid or daemonize. The
timeouts of the start and monitor operations should be at least 10 s longer;
otherwise they shorten this limit. Units: ms, s (the default), min, h, d.
Range: 1ms to 1d.</longdesc>
      <shortdesc lang="en">time limit for one check</shortdesc>
      <content type="string" default="10s"/>
    </parameter>
    <parameter name="rise" unique="0" required="0" reloadable="1">
      <longdesc lang="en">The attribute changes from 0 to 1 after this many consecutive successes.
Range: 1 to 2147483647.</longdesc>
      <shortdesc lang="en">successes before the check passes</shortdesc>
      <content type="integer" default="1"/>
    </parameter>
    <parameter name="fall" unique="0" required="0" reloadable="1">
      <longdesc lang="en">The attribute changes from 1 to 0 after this many consecutive failures. Range:
1 to 2147483647.</longdesc>
      <shortdesc lang="en">failures before the check fails</shortdesc>
      <content type="integer" default="1"/>
    </parameter>
    <parameter name="user" unique="0" required="0" reloadable="1">
      <longdesc lang="en">A user name, optionally followed by a space and a group name. If unset, the
script runs as keepalived_script where that account exists, and otherwise as
root.</longdesc>
      <shortdesc lang="en">account that runs the script</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="init_fail" unique="0" required="0" reloadable="1">
      <longdesc lang="en">If true, the attribute is 0 after a start until the script has succeeded rise
times. Otherwise the first result decides.</longdesc>
      <shortdesc lang="en">start in the failed state</shortdesc>
      <content type="boolean" default="false"/>
    </parameter>
    <parameter name="stop_delay" unique="0" required="0" reloadable="1">
      <longdesc lang="en">A stop waits this long after it has deleted the attribute. A load balancer can
then drain the node before the resources that are ordered before this one
stop. The wait ends before the stop's timeout. Units: ms, s (the default),
min, h, d. Range: 0 to 1d.</longdesc>
      <shortdesc lang="en">time to drain the node in a stop</shortdesc>
      <content type="string" default="0s"/>
    </parameter>
    <parameter name="report" unique="0" required="0" reloadable="1">
      <longdesc lang="en">If true, the script's output is published in the node attribute
RESOURCE-degraded while the check fails, so that quorate status and quorate
why show it. The resource does not fail. Each change of the output runs the
scheduler, so it should not contain a time or a counter.</longdesc>
      <shortdesc lang="en">report a failing check as a problem</shortdesc>
      <content type="boolean" default="false"/>
    </parameter>
  </parameters>
  <actions>
    <action name="start" timeout="20s"/>
    <action name="stop" timeout="20s"/>
    <action name="monitor" timeout="20s" interval="2s" depth="0"/>
    <action name="reload-agent" timeout="20s"/>
    <action name="validate-all" timeout="20s"/>
    <action name="meta-data" timeout="5s"/>
  </actions>
</resource-agent>
