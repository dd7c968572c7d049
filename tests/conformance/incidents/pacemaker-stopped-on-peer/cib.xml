<cib admin_epoch="0" epoch="26" num_updates="10" validate-with="pacemaker-3.7" cib-last-written="Fri Jan  8 14:18:12 2027" update-origin="n1" update-client="crm_attribute" update-user="root" crm_feature_set="3.16.1" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-dc-deadtime" name="dc-deadtime" value="2000ms"/>
        <nvpair id="cib-bootstrap-options-stonith-enabled" name="stonith-enabled" value="true"/>
        <nvpair id="cib-bootstrap-options-have-watchdog" name="have-watchdog" value="false"/>
        <nvpair id="cib-bootstrap-options-dc-version" name="dc-version" value="2.1.5-a3f44794f94"/>
        <nvpair id="cib-bootstrap-options-cluster-infrastructure" name="cluster-infrastructure" value="corosync"/>
        <nvpair id="cib-bootstrap-options-cluster-name" name="cluster-name" value="shop"/>
        <nvpair id="cib-bootstrap-options-no-quorum-policy" name="no-quorum-policy" value="freeze"/>
        <nvpair name="load-threshold" value="0%" id="cib-bootstrap-options-load-threshold"/>
        <nvpair name="node-action-limit" value="20" id="cib-bootstrap-options-node-action-limit"/>
        <nvpair id="cib-bootstrap-options-db-quorate-ledger" name="db-quorate-ledger" value="epoch=4 writer=n1 sync=n1 acks=n1"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="n1"/>
      <node id="2" uname="n2">
        <instance_attributes id="nodes-2"/>
      </node>
    </nodes>
    <resources>
      <primitive id="power-n1" class="stonith" type="fence_quorate_redfish">
        <instance_attributes id="power-n1-instance_attributes">
          <nvpair name="pcmk_host_list" value="n1" id="power-n1-instance_attributes-pcmk_host_list"/>
          <nvpair name="plug" value="192.0.2.101" id="power-n1-instance_attributes-plug"/>
          <nvpair name="port_as_ip" value="1" id="power-n1-instance_attributes-port_as_ip"/>
          <nvpair name="username" value="admin" id="power-n1-instance_attributes-username"/>
          <nvpair name="password_file" value="/etc/quorate/bmc.secret" id="power-n1-instance_attributes-password_file"/>
          <nvpair name="ca_file" value="/etc/quorate/cloud.pem" id="power-n1-instance_attributes-ca_file"/>
        </instance_attributes>
        <operations>
          <op name="monitor" interval="60s" timeout="30s" id="power-n1-monitor-60s"/>
        </operations>
      </primitive>
      <primitive id="power-n2" class="stonith" type="fence_quorate_redfish">
        <instance_attributes id="power-n2-instance_attributes">
          <nvpair name="pcmk_host_list" value="n2" id="power-n2-instance_attributes-pcmk_host_list"/>
          <nvpair name="plug" value="192.0.2.102" id="power-n2-instance_attributes-plug"/>
          <nvpair name="port_as_ip" value="1" id="power-n2-instance_attributes-port_as_ip"/>
          <nvpair name="username" value="admin" id="power-n2-instance_attributes-username"/>
          <nvpair name="password_file" value="/etc/quorate/bmc.secret" id="power-n2-instance_attributes-password_file"/>
          <nvpair name="ca_file" value="/etc/quorate/cloud.pem" id="power-n2-instance_attributes-ca_file"/>
        </instance_attributes>
        <operations>
          <op name="monitor" interval="60s" timeout="30s" id="power-n2-monitor-60s"/>
        </operations>
      </primitive>
      <clone id="site-clone">
        <meta_attributes id="site-clone-meta_attributes">
          <nvpair name="promotable" value="true" id="site-clone-meta_attributes-promotable"/>
          <nvpair name="interleave" value="true" id="site-clone-meta_attributes-interleave"/>
        </meta_attributes>
        <primitive id="site" class="ocf" provider="quorate" type="rsync">
          <instance_attributes id="site-instance_attributes">
            <nvpair name="directory" value="/srv/site" id="site-instance_attributes-directory"/>
            <nvpair name="secrets_file" value="/etc/quorate/site.secret" id="site-instance_attributes-secrets_file"/>
            <nvpair name="hooks" value="/site.conf =&gt; /usr/libexec/quorate/join-conf /etc/nginx/conf.d/site.conf &quot;nginx -t&quot; &quot;nginx -s reload&quot; site.conf; /current =&gt; /usr/libexec/quorate/reload-php current" id="site-instance_attributes-hooks"/>
            <nvpair name="source_hooks" value="true" id="site-instance_attributes-source_hooks"/>
            <nvpair name="deletion_guard" value="trash" id="site-instance_attributes-deletion_guard"/>
            <nvpair name="exclude" value="*.log" id="site-instance_attributes-exclude"/>
          </instance_attributes>
          <operations>
            <op name="start" timeout="60s" interval="0" id="site-start-0"/>
            <op name="stop" timeout="60s" interval="0" id="site-stop-0"/>
            <op name="promote" timeout="60s" interval="0" id="site-promote-0"/>
            <op name="demote" timeout="60s" interval="0" id="site-demote-0"/>
            <op name="monitor" interval="10s" timeout="20s" id="site-monitor-10s"/>
            <op name="monitor" interval="9s" timeout="20s" role="Promoted" id="site-monitor-9s"/>
          </operations>
        </primitive>
      </clone>
      <clone id="nginx-clone">
        <meta_attributes id="nginx-clone-meta_attributes">
          <nvpair name="interleave" value="true" id="nginx-clone-meta_attributes-interleave"/>
        </meta_attributes>
        <primitive id="nginx" class="ocf" provider="heartbeat" type="nginx">
          <operations>
            <op name="start" timeout="100s" interval="0" id="nginx-start-0"/>
            <op name="stop" timeout="100s" interval="0" id="nginx-stop-0"/>
            <op name="monitor" interval="10s" timeout="100s" id="nginx-monitor-10s"/>
          </operations>
        </primitive>
      </clone>
      <primitive id="address" class="ocf" provider="quorate" type="vip">
        <instance_attributes id="address-instance_attributes">
          <nvpair name="ip" value="198.51.100.200/24" id="address-instance_attributes-ip"/>
          <nvpair name="kill_connections" value="true" id="address-instance_attributes-kill_connections"/>
        </instance_attributes>
        <operations>
          <op name="start" timeout="20s" interval="0" id="address-start-0"/>
          <op name="stop" timeout="20s" interval="0" id="address-stop-0"/>
          <op name="monitor" interval="10s" timeout="20s" id="address-monitor-10s"/>
        </operations>
        <meta_attributes id="address-meta_attributes">
          <nvpair name="resource-stickiness" value="0" id="address-meta_attributes-resource-stickiness"/>
        </meta_attributes>
      </primitive>
      <clone id="visitors-clone">
        <meta_attributes id="visitors-clone-meta_attributes">
          <nvpair name="promotable" value="true" id="visitors-clone-meta_attributes-promotable"/>
          <nvpair name="interleave" value="true" id="visitors-clone-meta_attributes-interleave"/>
        </meta_attributes>
        <primitive id="visitors" class="ocf" provider="quorate" type="vip">
          <instance_attributes id="visitors-instance_attributes">
            <nvpair name="ip" value="198.51.100.202/24" id="visitors-instance_attributes-ip"/>
            <nvpair name="lvs_support" value="true" id="visitors-instance_attributes-lvs_support"/>
            <nvpair name="kill_connections" value="true" id="visitors-instance_attributes-kill_connections"/>
          </instance_attributes>
          <operations>
            <op name="start" timeout="20s" interval="0" id="visitors-start-0"/>
            <op name="stop" timeout="20s" interval="0" id="visitors-stop-0"/>
            <op name="promote" timeout="20s" interval="0" id="visitors-promote-0"/>
            <op name="demote" timeout="20s" interval="0" id="visitors-demote-0"/>
            <op name="monitor" interval="2s" timeout="20s" id="visitors-monitor-2s"/>
            <op name="monitor" interval="9s" timeout="20s" role="Promoted" id="visitors-monitor-9s"/>
          </operations>
        </primitive>
      </clone>
      <primitive id="balancer" class="ocf" provider="quorate" type="ipvs">
        <instance_attributes id="balancer-instance_attributes">
          <nvpair name="vip" value="198.51.100.202/24" id="balancer-instance_attributes-vip"/>
          <nvpair name="port" value="80" id="balancer-instance_attributes-port"/>
          <nvpair name="check" value="http" id="balancer-instance_attributes-check"/>
          <nvpair name="check_status" value="200-399,401" id="balancer-instance_attributes-check_status"/>
          <nvpair name="check_host" value="site.example" id="balancer-instance_attributes-check_host"/>
          <nvpair name="realservers" value="192.0.2.1 gate, 192.0.2.2 gate" id="balancer-instance_attributes-realservers"/>
          <nvpair name="quiescent" value="true" id="balancer-instance_attributes-quiescent"/>
          <nvpair name="expire_nodest_conn" value="1" id="balancer-instance_attributes-expire_nodest_conn"/>
          <nvpair name="fail_open" value="true" id="balancer-instance_attributes-fail_open"/>
          <nvpair name="node_attribute" value="web-ready" id="balancer-instance_attributes-node_attribute"/>
        </instance_attributes>
        <operations>
          <op name="start" timeout="60s" interval="0" id="balancer-start-0"/>
          <op name="stop" timeout="30s" interval="0" id="balancer-stop-0"/>
          <op name="monitor" interval="10s" timeout="20s" id="balancer-monitor-10s"/>
        </operations>
      </primitive>
      <clone id="db-clone">
        <meta_attributes id="db-clone-meta_attributes">
          <nvpair name="promotable" value="true" id="db-clone-meta_attributes-promotable"/>
          <nvpair name="notify" value="true" id="db-clone-meta_attributes-notify"/>
          <nvpair name="interleave" value="true" id="db-clone-meta_attributes-interleave"/>
          <nvpair name="migration-threshold" value="INFINITY" id="db-clone-meta_attributes-migration-threshold"/>
        </meta_attributes>
        <primitive id="db" class="ocf" provider="quorate" type="mysql">
          <instance_attributes id="db-instance_attributes">
            <nvpair name="node_list" value="n1=192.0.2.1 n2=192.0.2.2" id="db-instance_attributes-node_list"/>
            <nvpair name="replication_user" value="repl" id="db-instance_attributes-replication_user"/>
            <nvpair name="replication_passwd_file" value="/etc/quorate/repl.secret" id="db-instance_attributes-replication_passwd_file"/>
            <nvpair name="rejoin" value="auto" id="db-instance_attributes-rejoin"/>
            <nvpair name="resync" value="backup" id="db-instance_attributes-resync"/>
            <nvpair name="write_fence" value="false" id="db-instance_attributes-write_fence"/>
          </instance_attributes>
          <operations>
            <op name="start" timeout="120s" interval="0" id="db-start-0"/>
            <op name="stop" timeout="120s" interval="0" id="db-stop-0"/>
            <op name="promote" timeout="120s" interval="0" id="db-promote-0"/>
            <op name="demote" timeout="120s" interval="0" id="db-demote-0"/>
            <op name="notify" timeout="60s" interval="0" id="db-notify-0"/>
            <op name="monitor" interval="2s" timeout="30s" id="db-monitor-2s"/>
            <op name="monitor" interval="9s" timeout="30s" role="Promoted" id="db-monitor-9s"/>
          </operations>
        </primitive>
      </clone>
      <primitive id="database" class="ocf" provider="quorate" type="vip">
        <instance_attributes id="database-instance_attributes">
          <nvpair name="ip" value="192.0.2.201/24" id="database-instance_attributes-ip"/>
          <nvpair name="kill_connections" value="true" id="database-instance_attributes-kill_connections"/>
        </instance_attributes>
        <operations>
          <op name="start" timeout="20s" interval="0" id="database-start-0"/>
          <op name="stop" timeout="20s" interval="0" id="database-stop-0"/>
          <op name="monitor" interval="10s" timeout="20s" id="database-monitor-10s"/>
        </operations>
      </primitive>
      <clone id="web-check-clone">
        <meta_attributes id="web-check-clone-meta_attributes">
          <nvpair name="interleave" value="true" id="web-check-clone-meta_attributes-interleave"/>
          <nvpair name="critical" value="false" id="web-check-clone-meta_attributes-critical"/>
        </meta_attributes>
        <primitive id="web-check" class="ocf" provider="quorate" type="track">
          <instance_attributes id="web-check-instance_attributes">
            <nvpair name="script" value="/usr/libexec/quorate/check-web" id="web-check-instance_attributes-script"/>
            <nvpair name="user" value="root" id="web-check-instance_attributes-user"/>
            <nvpair name="attribute" value="web-ready" id="web-check-instance_attributes-attribute"/>
            <nvpair name="fall" value="2" id="web-check-instance_attributes-fall"/>
            <nvpair name="report" value="true" id="web-check-instance_attributes-report"/>
            <nvpair name="stop_delay" value="3s" id="web-check-instance_attributes-stop_delay"/>
          </instance_attributes>
          <operations>
            <op name="start" timeout="20s" interval="0" id="web-check-start-0"/>
            <op name="stop" timeout="20s" interval="0" id="web-check-stop-0"/>
            <op name="monitor" interval="2s" timeout="20s" id="web-check-monitor-2s"/>
          </operations>
        </primitive>
      </clone>
    </resources>
    <constraints>
      <rsc_location id="power-n1-elsewhere" rsc="power-n1" score="-INFINITY" node="n1"/>
      <rsc_location id="power-n2-elsewhere" rsc="power-n2" score="-INFINITY" node="n2"/>
      <rsc_colocation id="address-with-site" score="INFINITY" rsc="address" with-rsc="site-clone" with-rsc-role="Promoted"/>
      <rsc_colocation id="address-with-nginx" score="INFINITY" rsc="address" with-rsc="nginx-clone"/>
      <rsc_order id="site-before-address" kind="Mandatory" first="site-clone" first-action="promote" then="address" then-action="start"/>
      <rsc_colocation id="balancer-with-visitors" score="INFINITY" rsc="balancer" with-rsc="visitors-clone" with-rsc-role="Promoted"/>
      <rsc_order id="visitors-before-balancer" kind="Mandatory" first="visitors-clone" first-action="promote" then="balancer" then-action="start"/>
      <rsc_colocation id="database-with-db" score="INFINITY" rsc="database" with-rsc="db-clone" with-rsc-role="Promoted"/>
      <rsc_order id="db-before-database" kind="Mandatory" first="db-clone" first-action="promote" then="database" then-action="start"/>
      <rsc_location id="db-ready" rsc="db-clone">
        <rule role="Promoted" score="-2" id="db-ready-rule">
          <expression operation="defined" attribute="database-unready" id="db-ready-rule-expression"/>
        </rule>
      </rsc_location>
      <rsc_location id="check-needs-content" rsc="web-check-clone">
        <rule score="-INFINITY" id="check-needs-content-rule">
          <expression operation="ne" attribute="site-current" value="1" id="check-needs-content-rule-expression"/>
        </rule>
      </rsc_location>
      <rsc_location id="nginx-needs-content" rsc="nginx-clone">
        <rule score="-INFINITY" id="nginx-needs-content-rule">
          <expression operation="ne" attribute="site-current" value="1" id="nginx-needs-content-rule-expression"/>
        </rule>
      </rsc_location>
      <rsc_location id="source-serves" rsc="site-clone">
        <rule role="Promoted" score="5000" id="source-serves-rule">
          <expression operation="eq" attribute="web-ready" value="1" id="source-serves-rule-expression"/>
          <expression operation="defined" attribute="master-site" id="source-serves-rule-expression-0"/>
        </rule>
      </rsc_location>
      <rsc_location id="source-awaits-check" rsc="site-clone">
        <rule role="Promoted" score="5000" id="source-awaits-check-rule">
          <expression operation="eq" attribute="master-site" value="1000" id="source-awaits-check-rule-expression"/>
          <expression operation="not_defined" attribute="web-ready" id="source-awaits-check-rule-expression-0"/>
        </rule>
      </rsc_location>
      <rsc_colocation id="check-with-visitors" score="INFINITY" rsc="web-check-clone" with-rsc="visitors-clone"/>
      <rsc_order id="drain-first" kind="Optional">
        <resource_set sequential="false" id="drain-first-0">
          <resource_ref id="nginx-clone"/>
          <resource_ref id="visitors-clone"/>
          <resource_ref id="address"/>
          <resource_ref id="balancer"/>
          <resource_ref id="database"/>
        </resource_set>
        <resource_set id="drain-first-1">
          <resource_ref id="web-check-clone"/>
        </resource_set>
      </rsc_order>
      <rsc_order id="move-first" kind="Optional" symmetrical="false">
        <resource_set sequential="false" action="start" id="move-first-0">
          <resource_ref id="address"/>
          <resource_ref id="balancer"/>
          <resource_ref id="database"/>
        </resource_set>
        <resource_set action="stop" id="move-first-1">
          <resource_ref id="nginx-clone"/>
        </resource_set>
      </rsc_order>
    </constraints>
    <rsc_defaults>
      <meta_attributes id="rsc-options">
        <nvpair name="resource-stickiness" value="100" id="rsc-options-resource-stickiness"/>
        <nvpair name="migration-threshold" value="3" id="rsc-options-migration-threshold"/>
        <nvpair name="failure-timeout" value="10min" id="rsc-options-failure-timeout"/>
      </meta_attributes>
    </rsc_defaults>
    <alerts>
      <alert id="nginx-retry" path="/usr/libexec/quorate/retry-resource">
        <instance_attributes id="nginx-retry-instance_attributes">
          <nvpair name="resource" value="nginx" id="nginx-retry-instance_attributes-resource"/>
        </instance_attributes>
      </alert>
    </alerts>
  </configuration>
  <status>
    <node_state id="2" uname="n2" in_ccm="true" crmd="offline" crm-debug-origin="peer_update_callback" join="down" expected="down">
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="power-n1" type="fence_quorate_redfish" class="stonith">
            <lrm_rsc_op id="power-n1_last_0" operation_key="power-n1_stop_0" operation="stop" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="16:14:0:c1540fef-de23-4d94-be9d-3b0b383a50eb" transition-magic="0:0;16:14:0:c1540fef-de23-4d94-be9d-3b0b383a50eb" exit-reason="" on_node="n2" call-id="75" rc-code="0" op-status="0" interval="0" last-rc-change="1799417891" exec-time="0" queue-time="0" op-digest="5a295bc58333979e729cf159d5ee4d47" op-secure-params="  passwd password  " op-secure-digest="5a295bc58333979e729cf159d5ee4d47"/>
            <lrm_rsc_op id="power-n1_monitor_60000" operation_key="power-n1_monitor_60000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="12:5:0:c1540fef-de23-4d94-be9d-3b0b383a50eb" transition-magic="0:0;12:5:0:c1540fef-de23-4d94-be9d-3b0b383a50eb" exit-reason="" on_node="n2" call-id="52" rc-code="0" op-status="0" interval="60000" last-rc-change="1799417876" exec-time="213" queue-time="0" op-digest="ad89bc0d367c1c86ea06b6bf76cc153e" op-secure-params="  passwd password  " op-secure-digest="ad89bc0d367c1c86ea06b6bf76cc153e"/>
          </lrm_resource>
          <lrm_resource id="power-n2" type="fence_quorate_redfish" class="stonith">
            <lrm_rsc_op id="power-n2_last_0" operation_key="power-n2_monitor_0" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="11:4:7:c1540fef-de23-4d94-be9d-3b0b383a50eb" transition-magic="0:7;11:4:7:c1540fef-de23-4d94-be9d-3b0b383a50eb" exit-reason="" on_node="n2" call-id="39" rc-code="7" op-status="0" interval="0" last-rc-change="1799417875" exec-time="0" queue-time="0" op-digest="aeac8c5dcbec0ce138d435fdf5c5c5e8" op-secure-params="  passwd password  " op-secure-digest="aeac8c5dcbec0ce138d435fdf5c5c5e8"/>
          </lrm_resource>
          <lrm_resource id="site" type="rsync" class="ocf" provider="quorate">
            <lrm_rsc_op id="site_last_0" operation_key="site_stop_0" operation="stop" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="19:14:0:c1540fef-de23-4d94-be9d-3b0b383a50eb" transition-magic="0:0;19:14:0:c1540fef-de23-4d94-be9d-3b0b383a50eb" exit-reason="" on_node="n2" call-id="79" rc-code="0" op-status="0" interval="0" last-rc-change="1799417891" exec-time="316" queue-time="0" op-digest="9e3cbd86a4c352ad8bfe230c21b506a0" op-force-restart="  fanotify hard_links xattrs acls owner mode conflict_dir mountpoint filter_file exclude tls_ca_file tls_key_file tls_certificate_file ssh_key_file transport secrets_file port network directory  " op-restart-digest="9f19650570afb49b3021cc6d9efc4182"/>
            <lrm_rsc_op id="site_monitor_10000" operation_key="site_monitor_10000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="17:5:0:c1540fef-de23-4d94-be9d-3b0b383a50eb" transition-magic="0:0;17:5:0:c1540fef-de23-4d94-be9d-3b0b383a50eb" exit-reason="" on_node="n2" call-id="53" rc-code="0" op-status="0" interval="10000" last-rc-change="1799417876" exec-time="12" queue-time="0" op-digest="7c05038cab11e59f7c269b9579c71d11"/>
          </lrm_resource>
          <lrm_resource id="address" type="vip" class="ocf" provider="quorate">
            <lrm_rsc_op id="address_last_0" operation_key="address_monitor_0" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="14:4:7:c1540fef-de23-4d94-be9d-3b0b383a50eb" transition-magic="0:7;14:4:7:c1540fef-de23-4d94-be9d-3b0b383a50eb" exit-reason="" on_node="n2" call-id="41" rc-code="7" op-status="0" interval="0" last-rc-change="1799417875" exec-time="386" queue-time="0" op-digest="80591e9090e4d385b20e7ff690738a6a" op-force-restart="  clusterip_mac_mangle clusterip_chain clusterip_table clusterip_hash_seed clusterip_firewall clusterip_hash mac unique_clone_address tickle_interval tickle_ack src rules routes metric table proto network_namespace preferred_lft noprefixroute send_arp_opts arp_sender lvs_ipv6_addrlabel_value lvs_ipv6_addrlabel lvs_support iflabel broadcast netmask cidr_netmask nic ip  " op-restart-digest="8a1ffb91871d8c80dfef780ac9595d29"/>
          </lrm_resource>
          <lrm_resource id="visitors" type="vip" class="ocf" provider="quorate">
            <lrm_rsc_op id="visitors_last_0" operation_key="visitors_stop_0" operation="stop" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="35:15:0:c1540fef-de23-4d94-be9d-3b0b383a50eb" transition-magic="0:0;35:15:0:c1540fef-de23-4d94-be9d-3b0b383a50eb" exit-reason="" on_node="n2" call-id="96" rc-code="0" op-status="0" interval="0" last-rc-change="1799417894" exec-time="93" queue-time="0" op-digest="86721fa0fe9daa1b243dd5bb895310fb" op-force-restart="  clusterip_mac_mangle clusterip_chain clusterip_table clusterip_hash_seed clusterip_firewall clusterip_hash mac unique_clone_address tickle_interval tickle_ack src rules routes metric table proto network_namespace preferred_lft noprefixroute send_arp_opts arp_sender lvs_ipv6_addrlabel_value lvs_ipv6_addrlabel lvs_support iflabel broadcast netmask cidr_netmask nic ip  " op-restart-digest="420d031f43e92d2d6405b7382806593e"/>
            <lrm_rsc_op id="visitors_monitor_2000" operation_key="visitors_monitor_2000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="42:6:0:c1540fef-de23-4d94-be9d-3b0b383a50eb" transition-magic="0:0;42:6:0:c1540fef-de23-4d94-be9d-3b0b383a50eb" exit-reason="" on_node="n2" call-id="58" rc-code="0" op-status="0" interval="2000" last-rc-change="1799417876" exec-time="50" queue-time="0" op-digest="6f66ef76916464779c57a92eec1e9503"/>
          </lrm_resource>
          <lrm_resource id="balancer" type="ipvs" class="ocf" provider="quorate">
            <lrm_rsc_op id="balancer_last_0" operation_key="balancer_monitor_0" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="16:4:7:c1540fef-de23-4d94-be9d-3b0b383a50eb" transition-magic="0:7;16:4:7:c1540fef-de23-4d94-be9d-3b0b383a50eb" exit-reason="" on_node="n2" call-id="43" rc-code="7" op-status="0" interval="0" last-rc-change="1799417875" exec-time="419" queue-time="0" op-digest="27738c585a9740159d1c2bdd167e2c0e" op-force-restart="  config family protocol port fwmark vip  " op-restart-digest="d5e6353799b467b1d9fdb29a2688b4fc"/>
          </lrm_resource>
          <lrm_resource id="db" type="mysql" class="ocf" provider="quorate">
            <lrm_rsc_op id="db_last_0" operation_key="db_stop_0" operation="stop" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="56:14:0:c1540fef-de23-4d94-be9d-3b0b383a50eb" transition-magic="0:0;56:14:0:c1540fef-de23-4d94-be9d-3b0b383a50eb" exit-reason="" on_node="n2" call-id="87" rc-code="0" op-status="0" interval="0" last-rc-change="1799417891" exec-time="390" queue-time="0" op-digest="07c677554b4ee397b07c4f188daa6745" op-force-restart="  enable_creation test_passwd test_user client_binary reader_attribute replication_master_ssl_key replication_master_ssl_cert replication_master_ssl_verify_server_cert replication_master_ssl_ca replication_require_ssl replication_port additional_parameters socket pid log group user datadir config binary  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  user  " op-secure-digest="07c677554b4ee397b07c4f188daa6745"/>
            <lrm_rsc_op id="db_monitor_2000" operation_key="db_monitor_2000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="60:7:0:c1540fef-de23-4d94-be9d-3b0b383a50eb" transition-magic="0:0;60:7:0:c1540fef-de23-4d94-be9d-3b0b383a50eb" exit-reason="" on_node="n2" call-id="70" rc-code="0" op-status="0" interval="2000" last-rc-change="1799417878" exec-time="259" queue-time="0" op-digest="a7b7b60154fe7a9bee8623f32465ba7f" op-secure-params="  user  " op-secure-digest="a7b7b60154fe7a9bee8623f32465ba7f"/>
          </lrm_resource>
          <lrm_resource id="database" type="vip" class="ocf" provider="quorate">
            <lrm_rsc_op id="database_last_0" operation_key="database_monitor_0" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="18:4:7:c1540fef-de23-4d94-be9d-3b0b383a50eb" transition-magic="0:7;18:4:7:c1540fef-de23-4d94-be9d-3b0b383a50eb" exit-reason="" on_node="n2" call-id="45" rc-code="7" op-status="0" interval="0" last-rc-change="1799417875" exec-time="300" queue-time="0" op-digest="bc4ec99e977b7cd2bc0a58ff2b96a5f4" op-force-restart="  clusterip_mac_mangle clusterip_chain clusterip_table clusterip_hash_seed clusterip_firewall clusterip_hash mac unique_clone_address tickle_interval tickle_ack src rules routes metric table proto network_namespace preferred_lft noprefixroute send_arp_opts arp_sender lvs_ipv6_addrlabel_value lvs_ipv6_addrlabel lvs_support iflabel broadcast netmask cidr_netmask nic ip  " op-restart-digest="41f7833f8a50387a40430d154a56df65"/>
          </lrm_resource>
          <lrm_resource id="web-check" type="track" class="ocf" provider="quorate">
            <lrm_rsc_op id="web-check_last_0" operation_key="web-check_stop_0" operation="stop" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="87:14:0:c1540fef-de23-4d94-be9d-3b0b383a50eb" transition-magic="0:0;87:14:0:c1540fef-de23-4d94-be9d-3b0b383a50eb" exit-reason="" on_node="n2" call-id="83" rc-code="0" op-status="0" interval="0" last-rc-change="1799417891" exec-time="3131" queue-time="0" op-digest="e56972e7bdb7ac59922f4e1eba76ca50" op-force-restart="  attribute  " op-restart-digest="f8f5ba4d3e16ee62e53ffbb4aa602f7d" op-secure-params="  user  " op-secure-digest="924f547d1800d5b67dfadb1037d034c5"/>
            <lrm_rsc_op id="web-check_monitor_2000" operation_key="web-check_monitor_2000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="93:7:0:c1540fef-de23-4d94-be9d-3b0b383a50eb" transition-magic="0:0;93:7:0:c1540fef-de23-4d94-be9d-3b0b383a50eb" exit-reason="" on_node="n2" call-id="71" rc-code="0" op-status="0" interval="2000" last-rc-change="1799417878" exec-time="53" queue-time="0" op-digest="2b8e517f568485ac31da501c4b1306f0" op-secure-params="  user  " op-secure-digest="255b6060508a1760320038253ea835b5"/>
          </lrm_resource>
          <lrm_resource id="nginx" type="nginx" class="ocf" provider="heartbeat">
            <lrm_rsc_op id="nginx_last_0" operation_key="nginx_stop_0" operation="stop" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="26:15:0:c1540fef-de23-4d94-be9d-3b0b383a50eb" transition-magic="0:0;26:15:0:c1540fef-de23-4d94-be9d-3b0b383a50eb" exit-reason="" on_node="n2" call-id="93" rc-code="0" op-status="0" interval="0" last-rc-change="1799417894" exec-time="1300" queue-time="2" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  configfile  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="nginx_monitor_10000" operation_key="nginx_monitor_10000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="33:6:0:c1540fef-de23-4d94-be9d-3b0b383a50eb" transition-magic="0:0;33:6:0:c1540fef-de23-4d94-be9d-3b0b383a50eb" exit-reason="" on_node="n2" call-id="63" rc-code="0" op-status="0" interval="10000" last-rc-change="1799417877" exec-time="418" queue-time="0" op-digest="2d296eeac3e5f7d1cfdb1557b8eb3457"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="1" uname="n1" in_ccm="true" crmd="online" crm-debug-origin="do_state_transition" join="member" expected="member">
      <transient_attributes id="1">
        <instance_attributes id="status-1">
          <nvpair id="status-1-.feature-set" name="#feature-set" value="3.16.1"/>
          <nvpair id="status-1-master-site" name="master-site" value="1000"/>
          <nvpair id="status-1-site-pending" name="site-pending" value="0"/>
          <nvpair id="status-1-site-lag" name="site-lag" value="0"/>
          <nvpair id="status-1-site-generation" name="site-generation" value="3"/>
          <nvpair id="status-1-site-current" name="site-current" value="1"/>
          <nvpair id="status-1-master-visitors" name="master-visitors" value="10"/>
          <nvpair id="status-1-web-ready" name="web-ready" value="1"/>
          <nvpair id="status-1-master-db" name="master-db" value="100"/>
          <nvpair id="status-1-readable" name="readable" value="1"/>
          <nvpair id="status-1-db-degraded" name="db-degraded" value="no replica is in sync: failover is not possible"/>
          <nvpair id="status-1-balancer-degraded" name="balancer-degraded" value="1 of 2 real servers are down"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="balancer" type="ipvs" class="ocf" provider="quorate">
            <lrm_rsc_op id="balancer_last_0" operation_key="balancer_start_0" operation="start" crm-debug-origin="build_active_RAs" crm_feature_set="3.16.1" transition-key="44:19:0:00ee39be-b5bd-4a5b-bd81-ed3643c8c7fc" transition-magic="0:0;44:19:0:00ee39be-b5bd-4a5b-bd81-ed3643c8c7fc" exit-reason="" on_node="n1" call-id="110" rc-code="0" op-status="0" interval="0" last-rc-change="1799417836" exec-time="107" queue-time="0" op-digest="27738c585a9740159d1c2bdd167e2c0e" op-force-restart="  config family protocol port fwmark vip  " op-restart-digest="d5e6353799b467b1d9fdb29a2688b4fc"/>
            <lrm_rsc_op id="balancer_monitor_10000" operation_key="balancer_monitor_10000" operation="monitor" crm-debug-origin="build_active_RAs" crm_feature_set="3.16.1" transition-key="45:19:0:00ee39be-b5bd-4a5b-bd81-ed3643c8c7fc" transition-magic="0:0;45:19:0:00ee39be-b5bd-4a5b-bd81-ed3643c8c7fc" exit-reason="" on_node="n1" call-id="114" rc-code="0" op-status="0" interval="10000" last-rc-change="1799417836" exec-time="2" queue-time="0" op-digest="f5478b678dba26feb8f82697e7b215df"/>
          </lrm_resource>
          <lrm_resource id="db" type="mysql" class="ocf" provider="quorate">
            <lrm_rsc_op id="db_last_0" operation_key="db_promote_0" operation="promote" crm-debug-origin="build_active_RAs" crm_feature_set="3.16.1" transition-key="46:17:0:00ee39be-b5bd-4a5b-bd81-ed3643c8c7fc" transition-magic="0:0;46:17:0:00ee39be-b5bd-4a5b-bd81-ed3643c8c7fc" exit-reason="" on_node="n1" call-id="92" rc-code="0" op-status="0" interval="0" last-rc-change="1799417835" exec-time="408" queue-time="0" op-digest="07c677554b4ee397b07c4f188daa6745" op-force-restart="  enable_creation test_passwd test_user client_binary reader_attribute replication_master_ssl_key replication_master_ssl_cert replication_master_ssl_verify_server_cert replication_master_ssl_ca replication_require_ssl replication_port additional_parameters socket pid log group user datadir config binary  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  user  " op-secure-digest="07c677554b4ee397b07c4f188daa6745"/>
            <lrm_rsc_op id="db_monitor_9000" operation_key="db_monitor_9000" operation="monitor" crm-debug-origin="build_active_RAs" crm_feature_set="3.16.1" transition-key="46:18:8:00ee39be-b5bd-4a5b-bd81-ed3643c8c7fc" transition-magic="0:8;46:18:8:00ee39be-b5bd-4a5b-bd81-ed3643c8c7fc" exit-reason="" on_node="n1" call-id="96" rc-code="8" op-status="0" interval="9000" last-rc-change="1799417835" exec-time="230" queue-time="0" op-digest="a7b7b60154fe7a9bee8623f32465ba7f" op-secure-params="  user  " op-secure-digest="a7b7b60154fe7a9bee8623f32465ba7f"/>
          </lrm_resource>
          <lrm_resource id="power-n2" type="fence_quorate_redfish" class="stonith">
            <lrm_rsc_op id="power-n2_last_0" operation_key="power-n2_start_0" operation="start" crm-debug-origin="build_active_RAs" crm_feature_set="3.16.1" transition-key="22:5:0:00ee39be-b5bd-4a5b-bd81-ed3643c8c7fc" transition-magic="0:0;22:5:0:00ee39be-b5bd-4a5b-bd81-ed3643c8c7fc" exit-reason="" on_node="n1" call-id="48" rc-code="0" op-status="0" interval="0" last-rc-change="1799417821" exec-time="253" queue-time="0" op-digest="aeac8c5dcbec0ce138d435fdf5c5c5e8" op-secure-params="  passwd password  " op-secure-digest="aeac8c5dcbec0ce138d435fdf5c5c5e8"/>
            <lrm_rsc_op id="power-n2_monitor_60000" operation_key="power-n2_monitor_60000" operation="monitor" crm-debug-origin="build_active_RAs" crm_feature_set="3.16.1" transition-key="14:6:0:00ee39be-b5bd-4a5b-bd81-ed3643c8c7fc" transition-magic="0:0;14:6:0:00ee39be-b5bd-4a5b-bd81-ed3643c8c7fc" exit-reason="" on_node="n1" call-id="52" rc-code="0" op-status="0" interval="60000" last-rc-change="1799417821" exec-time="189" queue-time="0" op-digest="0c6d85829d1f726de57cebdedbcc0700" op-secure-params="  passwd password  " op-secure-digest="0c6d85829d1f726de57cebdedbcc0700"/>
          </lrm_resource>
          <lrm_resource id="power-n1" type="fence_quorate_redfish" class="stonith">
            <lrm_rsc_op id="power-n1_last_0" operation_key="power-n1_monitor_0" operation="monitor" crm-debug-origin="build_active_RAs" crm_feature_set="3.16.1" transition-key="10:5:7:00ee39be-b5bd-4a5b-bd81-ed3643c8c7fc" transition-magic="0:7;10:5:7:00ee39be-b5bd-4a5b-bd81-ed3643c8c7fc" exit-reason="" on_node="n1" call-id="38" rc-code="7" op-status="0" interval="0" last-rc-change="1799417821" exec-time="2" queue-time="0" op-digest="5a295bc58333979e729cf159d5ee4d47" op-secure-params="  passwd password  " op-secure-digest="5a295bc58333979e729cf159d5ee4d47"/>
          </lrm_resource>
          <lrm_resource id="nginx" type="nginx" class="ocf" provider="heartbeat">
            <lrm_rsc_op id="nginx_last_0" operation_key="nginx_start_0" operation="start" crm-debug-origin="build_active_RAs" crm_feature_set="3.16.1" transition-key="32:8:0:00ee39be-b5bd-4a5b-bd81-ed3643c8c7fc" transition-magic="0:0;32:8:0:00ee39be-b5bd-4a5b-bd81-ed3643c8c7fc" exit-reason="" on_node="n1" call-id="60" rc-code="0" op-status="0" interval="0" last-rc-change="1799417822" exec-time="399" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  configfile  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="nginx_monitor_10000" operation_key="nginx_monitor_10000" operation="monitor" crm-debug-origin="build_active_RAs" crm_feature_set="3.16.1" transition-key="33:8:0:00ee39be-b5bd-4a5b-bd81-ed3643c8c7fc" transition-magic="0:0;33:8:0:00ee39be-b5bd-4a5b-bd81-ed3643c8c7fc" exit-reason="" on_node="n1" call-id="63" rc-code="0" op-status="0" interval="10000" last-rc-change="1799417822" exec-time="316" queue-time="0" op-digest="2d296eeac3e5f7d1cfdb1557b8eb3457"/>
          </lrm_resource>
          <lrm_resource id="web-check" type="track" class="ocf" provider="quorate">
            <lrm_rsc_op id="web-check_last_0" operation_key="web-check_start_0" operation="start" crm-debug-origin="build_active_RAs" crm_feature_set="3.16.1" transition-key="91:8:0:00ee39be-b5bd-4a5b-bd81-ed3643c8c7fc" transition-magic="0:0;91:8:0:00ee39be-b5bd-4a5b-bd81-ed3643c8c7fc" exit-reason="" on_node="n1" call-id="64" rc-code="0" op-status="0" interval="0" last-rc-change="1799417822" exec-time="116" queue-time="2" op-digest="e56972e7bdb7ac59922f4e1eba76ca50" op-force-restart="  attribute  " op-restart-digest="f8f5ba4d3e16ee62e53ffbb4aa602f7d" op-secure-params="  user  " op-secure-digest="924f547d1800d5b67dfadb1037d034c5"/>
            <lrm_rsc_op id="web-check_monitor_2000" operation_key="web-check_monitor_2000" operation="monitor" crm-debug-origin="build_active_RAs" crm_feature_set="3.16.1" transition-key="95:9:0:00ee39be-b5bd-4a5b-bd81-ed3643c8c7fc" transition-magic="0:0;95:9:0:00ee39be-b5bd-4a5b-bd81-ed3643c8c7fc" exit-reason="" on_node="n1" call-id="71" rc-code="0" op-status="0" interval="2000" last-rc-change="1799417823" exec-time="30" queue-time="4" op-digest="2b8e517f568485ac31da501c4b1306f0" op-secure-params="  user  " op-secure-digest="255b6060508a1760320038253ea835b5"/>
          </lrm_resource>
          <lrm_resource id="database" type="vip" class="ocf" provider="quorate">
            <lrm_rsc_op id="database_last_0" operation_key="database_start_0" operation="start" crm-debug-origin="build_active_RAs" crm_feature_set="3.16.1" transition-key="71:18:0:00ee39be-b5bd-4a5b-bd81-ed3643c8c7fc" transition-magic="0:0;71:18:0:00ee39be-b5bd-4a5b-bd81-ed3643c8c7fc" exit-reason="" on_node="n1" call-id="97" rc-code="0" op-status="0" interval="0" last-rc-change="1799417835" exec-time="32" queue-time="0" op-digest="bc4ec99e977b7cd2bc0a58ff2b96a5f4" op-force-restart="  clusterip_mac_mangle clusterip_chain clusterip_table clusterip_hash_seed clusterip_firewall clusterip_hash mac unique_clone_address tickle_interval tickle_ack src rules routes metric table proto network_namespace preferred_lft noprefixroute send_arp_opts arp_sender lvs_ipv6_addrlabel_value lvs_ipv6_addrlabel lvs_support iflabel broadcast netmask cidr_netmask nic ip  " op-restart-digest="41f7833f8a50387a40430d154a56df65"/>
            <lrm_rsc_op id="database_monitor_10000" operation_key="database_monitor_10000" operation="monitor" crm-debug-origin="build_active_RAs" crm_feature_set="3.16.1" transition-key="72:18:0:00ee39be-b5bd-4a5b-bd81-ed3643c8c7fc" transition-magic="0:0;72:18:0:00ee39be-b5bd-4a5b-bd81-ed3643c8c7fc" exit-reason="" on_node="n1" call-id="101" rc-code="0" op-status="0" interval="10000" last-rc-change="1799417835" exec-time="194" queue-time="3" op-digest="5b8e4986031433e33855e6f695298d54"/>
          </lrm_resource>
          <lrm_resource id="visitors" type="vip" class="ocf" provider="quorate">
            <lrm_rsc_op id="visitors_last_0" operation_key="visitors_promote_0" operation="promote" crm-debug-origin="build_active_RAs" crm_feature_set="3.16.1" transition-key="30:18:0:00ee39be-b5bd-4a5b-bd81-ed3643c8c7fc" transition-magic="0:0;30:18:0:00ee39be-b5bd-4a5b-bd81-ed3643c8c7fc" exit-reason="" on_node="n1" call-id="99" rc-code="0" op-status="0" interval="0" last-rc-change="1799417835" exec-time="123" queue-time="0" op-digest="86721fa0fe9daa1b243dd5bb895310fb" op-force-restart="  clusterip_mac_mangle clusterip_chain clusterip_table clusterip_hash_seed clusterip_firewall clusterip_hash mac unique_clone_address tickle_interval tickle_ack src rules routes metric table proto network_namespace preferred_lft noprefixroute send_arp_opts arp_sender lvs_ipv6_addrlabel_value lvs_ipv6_addrlabel lvs_support iflabel broadcast netmask cidr_netmask nic ip  " op-restart-digest="420d031f43e92d2d6405b7382806593e"/>
            <lrm_rsc_op id="visitors_monitor_9000" operation_key="visitors_monitor_9000" operation="monitor" crm-debug-origin="build_active_RAs" crm_feature_set="3.16.1" transition-key="35:19:8:00ee39be-b5bd-4a5b-bd81-ed3643c8c7fc" transition-magic="0:8;35:19:8:00ee39be-b5bd-4a5b-bd81-ed3643c8c7fc" exit-reason="" on_node="n1" call-id="107" rc-code="8" op-status="0" interval="9000" last-rc-change="1799417836" exec-time="178" queue-time="4" op-digest="6f66ef76916464779c57a92eec1e9503"/>
          </lrm_resource>
          <lrm_resource id="address" type="vip" class="ocf" provider="quorate">
            <lrm_rsc_op id="address_last_0" operation_key="address_start_0" operation="start" crm-debug-origin="build_active_RAs" crm_feature_set="3.16.1" transition-key="29:19:0:00ee39be-b5bd-4a5b-bd81-ed3643c8c7fc" transition-magic="0:0;29:19:0:00ee39be-b5bd-4a5b-bd81-ed3643c8c7fc" exit-reason="" on_node="n1" call-id="108" rc-code="0" op-status="0" interval="0" last-rc-change="1799417836" exec-time="29" queue-time="0" op-digest="80591e9090e4d385b20e7ff690738a6a" op-force-restart="  clusterip_mac_mangle clusterip_chain clusterip_table clusterip_hash_seed clusterip_firewall clusterip_hash mac unique_clone_address tickle_interval tickle_ack src rules routes metric table proto network_namespace preferred_lft noprefixroute send_arp_opts arp_sender lvs_ipv6_addrlabel_value lvs_ipv6_addrlabel lvs_support iflabel broadcast netmask cidr_netmask nic ip  " op-restart-digest="8a1ffb91871d8c80dfef780ac9595d29"/>
            <lrm_rsc_op id="address_monitor_10000" operation_key="address_monitor_10000" operation="monitor" crm-debug-origin="build_active_RAs" crm_feature_set="3.16.1" transition-key="30:19:0:00ee39be-b5bd-4a5b-bd81-ed3643c8c7fc" transition-magic="0:0;30:19:0:00ee39be-b5bd-4a5b-bd81-ed3643c8c7fc" exit-reason="" on_node="n1" call-id="112" rc-code="0" op-status="0" interval="10000" last-rc-change="1799417836" exec-time="170" queue-time="0" op-digest="d567c6a30ba5ddf64747a139be25d5e2"/>
          </lrm_resource>
          <lrm_resource id="site" type="rsync" class="ocf" provider="quorate">
            <lrm_rsc_op id="site_last_0" operation_key="site_promote_0" operation="promote" crm-debug-origin="build_active_RAs" crm_feature_set="3.16.1" transition-key="9:18:0:00ee39be-b5bd-4a5b-bd81-ed3643c8c7fc" transition-magic="0:0;9:18:0:00ee39be-b5bd-4a5b-bd81-ed3643c8c7fc" exit-reason="" on_node="n1" call-id="98" rc-code="0" op-status="0" interval="0" last-rc-change="1799417835" exec-time="115" queue-time="0" op-digest="9e3cbd86a4c352ad8bfe230c21b506a0" op-force-restart="  fanotify hard_links xattrs acls owner mode conflict_dir mountpoint filter_file exclude tls_ca_file tls_key_file tls_certificate_file ssh_key_file transport secrets_file port network directory  " op-restart-digest="9f19650570afb49b3021cc6d9efc4182"/>
            <lrm_rsc_op id="site_monitor_9000" operation_key="site_monitor_9000" operation="monitor" crm-debug-origin="build_active_RAs" crm_feature_set="3.16.1" transition-key="13:19:8:00ee39be-b5bd-4a5b-bd81-ed3643c8c7fc" transition-magic="0:8;13:19:8:00ee39be-b5bd-4a5b-bd81-ed3643c8c7fc" exit-reason="" on_node="n1" call-id="106" rc-code="8" op-status="0" interval="9000" last-rc-change="1799417836" exec-time="19" queue-time="0" op-digest="7c05038cab11e59f7c269b9579c71d11"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
