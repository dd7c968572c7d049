<cib admin_epoch="0" epoch="30" num_updates="0" validate-with="pacemaker-3.7" cib-last-written="Fri Jan  8 14:17:34 2027" update-origin="n1" update-client="crm_resource" update-user="root" crm_feature_set="3.16.1" have-quorum="1" dc-uuid="2">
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
        <nvpair id="cib-bootstrap-options-db-quorate-ledger" name="db-quorate-ledger" value="epoch=3 writer=n1 sync=n1,n2 acks=n1,n2"/>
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
    <node_state id="2" uname="n2" in_ccm="true" crmd="online" crm-debug-origin="do_update_resource" join="member" expected="member">
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="power-n1" type="fence_quorate_redfish" class="stonith">
            <lrm_rsc_op id="power-n1_last_0" operation_key="power-n1_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="10:58:0:3a5e4328-59c1-48b1-9d68-c346989e5691" transition-magic="0:0;10:58:0:3a5e4328-59c1-48b1-9d68-c346989e5691" exit-reason="" on_node="n2" call-id="257" rc-code="0" op-status="0" interval="0" last-rc-change="1799417826" exec-time="212" queue-time="0" op-digest="5a295bc58333979e729cf159d5ee4d47" op-secure-params="  passwd password  " op-secure-digest="5a295bc58333979e729cf159d5ee4d47"/>
            <lrm_rsc_op id="power-n1_monitor_60000" operation_key="power-n1_monitor_60000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="12:59:0:3a5e4328-59c1-48b1-9d68-c346989e5691" transition-magic="0:0;12:59:0:3a5e4328-59c1-48b1-9d68-c346989e5691" exit-reason="" on_node="n2" call-id="263" rc-code="0" op-status="0" interval="60000" last-rc-change="1799417827" exec-time="182" queue-time="0" op-digest="ad89bc0d367c1c86ea06b6bf76cc153e" op-secure-params="  passwd password  " op-secure-digest="ad89bc0d367c1c86ea06b6bf76cc153e"/>
          </lrm_resource>
          <lrm_resource id="power-n2" type="fence_quorate_redfish" class="stonith">
            <lrm_rsc_op id="power-n2_last_0" operation_key="power-n2_monitor_0" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="12:2:7:3a5e4328-59c1-48b1-9d68-c346989e5691" transition-magic="0:7;12:2:7:3a5e4328-59c1-48b1-9d68-c346989e5691" exit-reason="" on_node="n2" call-id="38" rc-code="7" op-status="0" interval="0" last-rc-change="1799417725" exec-time="0" queue-time="0" op-digest="aeac8c5dcbec0ce138d435fdf5c5c5e8" op-secure-params="  passwd password  " op-secure-digest="aeac8c5dcbec0ce138d435fdf5c5c5e8"/>
          </lrm_resource>
          <lrm_resource id="site" type="rsync" class="ocf" provider="quorate">
            <lrm_rsc_op id="site_last_0" operation_key="site_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="18:58:0:3a5e4328-59c1-48b1-9d68-c346989e5691" transition-magic="0:0;18:58:0:3a5e4328-59c1-48b1-9d68-c346989e5691" exit-reason="" on_node="n2" call-id="258" rc-code="0" op-status="0" interval="0" last-rc-change="1799417826" exec-time="293" queue-time="0" op-digest="9e3cbd86a4c352ad8bfe230c21b506a0" op-force-restart="  fanotify hard_links xattrs acls owner mode conflict_dir mountpoint filter_file exclude tls_ca_file tls_key_file tls_certificate_file ssh_key_file transport secrets_file port network directory  " op-restart-digest="9f19650570afb49b3021cc6d9efc4182"/>
            <lrm_rsc_op id="site_monitor_10000" operation_key="site_monitor_10000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="17:59:0:3a5e4328-59c1-48b1-9d68-c346989e5691" transition-magic="0:0;17:59:0:3a5e4328-59c1-48b1-9d68-c346989e5691" exit-reason="" on_node="n2" call-id="264" rc-code="0" op-status="0" interval="10000" last-rc-change="1799417827" exec-time="17" queue-time="0" op-digest="7c05038cab11e59f7c269b9579c71d11"/>
          </lrm_resource>
          <lrm_resource id="address" type="vip" class="ocf" provider="quorate">
            <lrm_rsc_op id="address_last_0" operation_key="address_monitor_0" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="15:2:7:3a5e4328-59c1-48b1-9d68-c346989e5691" transition-magic="0:7;15:2:7:3a5e4328-59c1-48b1-9d68-c346989e5691" exit-reason="" on_node="n2" call-id="40" rc-code="7" op-status="0" interval="0" last-rc-change="1799417725" exec-time="542" queue-time="0" op-digest="80591e9090e4d385b20e7ff690738a6a" op-force-restart="  clusterip_mac_mangle clusterip_chain clusterip_table clusterip_hash_seed clusterip_firewall clusterip_hash mac unique_clone_address tickle_interval tickle_ack src rules routes metric table proto network_namespace preferred_lft noprefixroute send_arp_opts arp_sender lvs_ipv6_addrlabel_value lvs_ipv6_addrlabel lvs_support iflabel broadcast netmask cidr_netmask nic ip  " op-restart-digest="8a1ffb91871d8c80dfef780ac9595d29"/>
          </lrm_resource>
          <lrm_resource id="visitors" type="vip" class="ocf" provider="quorate">
            <lrm_rsc_op id="visitors_last_0" operation_key="visitors_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="40:58:0:3a5e4328-59c1-48b1-9d68-c346989e5691" transition-magic="0:0;40:58:0:3a5e4328-59c1-48b1-9d68-c346989e5691" exit-reason="" on_node="n2" call-id="259" rc-code="0" op-status="0" interval="0" last-rc-change="1799417826" exec-time="158" queue-time="0" op-digest="86721fa0fe9daa1b243dd5bb895310fb" op-force-restart="  clusterip_mac_mangle clusterip_chain clusterip_table clusterip_hash_seed clusterip_firewall clusterip_hash mac unique_clone_address tickle_interval tickle_ack src rules routes metric table proto network_namespace preferred_lft noprefixroute send_arp_opts arp_sender lvs_ipv6_addrlabel_value lvs_ipv6_addrlabel lvs_support iflabel broadcast netmask cidr_netmask nic ip  " op-restart-digest="420d031f43e92d2d6405b7382806593e"/>
            <lrm_rsc_op id="visitors_monitor_9000" operation_key="visitors_monitor_9000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="38:5:8:3a5e4328-59c1-48b1-9d68-c346989e5691" transition-magic="0:8;38:5:8:3a5e4328-59c1-48b1-9d68-c346989e5691" exit-reason="" on_node="n2" call-id="67" rc-code="8" op-status="0" interval="9000" last-rc-change="1799417730" exec-time="4" queue-time="0" op-digest="6f66ef76916464779c57a92eec1e9503"/>
            <lrm_rsc_op id="visitors_monitor_2000" operation_key="visitors_monitor_2000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="40:59:0:3a5e4328-59c1-48b1-9d68-c346989e5691" transition-magic="0:0;40:59:0:3a5e4328-59c1-48b1-9d68-c346989e5691" exit-reason="" on_node="n2" call-id="265" rc-code="0" op-status="0" interval="2000" last-rc-change="1799417827" exec-time="15" queue-time="0" op-digest="6f66ef76916464779c57a92eec1e9503"/>
          </lrm_resource>
          <lrm_resource id="balancer" type="ipvs" class="ocf" provider="quorate">
            <lrm_rsc_op id="balancer_last_0" operation_key="balancer_stop_0" operation="stop" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="48:15:0:3a5e4328-59c1-48b1-9d68-c346989e5691" transition-magic="0:0;48:15:0:3a5e4328-59c1-48b1-9d68-c346989e5691" exit-reason="" on_node="n2" call-id="102" rc-code="0" op-status="0" interval="0" last-rc-change="1799417748" exec-time="45" queue-time="0" op-digest="27738c585a9740159d1c2bdd167e2c0e" op-force-restart="  config family protocol port fwmark vip  " op-restart-digest="d5e6353799b467b1d9fdb29a2688b4fc"/>
            <lrm_rsc_op id="balancer_monitor_10000" operation_key="balancer_monitor_10000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="50:5:0:3a5e4328-59c1-48b1-9d68-c346989e5691" transition-magic="0:0;50:5:0:3a5e4328-59c1-48b1-9d68-c346989e5691" exit-reason="" on_node="n2" call-id="72" rc-code="0" op-status="0" interval="10000" last-rc-change="1799417730" exec-time="182" queue-time="0" op-digest="f5478b678dba26feb8f82697e7b215df"/>
          </lrm_resource>
          <lrm_resource id="db" type="mysql" class="ocf" provider="quorate">
            <lrm_rsc_op id="db_last_0" operation_key="db_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="61:60:0:3a5e4328-59c1-48b1-9d68-c346989e5691" transition-magic="0:0;61:60:0:3a5e4328-59c1-48b1-9d68-c346989e5691" exit-reason="" on_node="n2" call-id="270" rc-code="0" op-status="0" interval="0" last-rc-change="1799417827" exec-time="1444" queue-time="0" op-digest="07c677554b4ee397b07c4f188daa6745" op-force-restart="  enable_creation test_passwd test_user client_binary reader_attribute replication_master_ssl_key replication_master_ssl_cert replication_master_ssl_verify_server_cert replication_master_ssl_ca replication_require_ssl replication_port additional_parameters socket pid log group user datadir config binary  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  user  " op-secure-digest="07c677554b4ee397b07c4f188daa6745"/>
            <lrm_rsc_op id="db_monitor_2000" operation_key="db_monitor_2000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="60:61:0:3a5e4328-59c1-48b1-9d68-c346989e5691" transition-magic="0:0;60:61:0:3a5e4328-59c1-48b1-9d68-c346989e5691" exit-reason="" on_node="n2" call-id="279" rc-code="0" op-status="0" interval="2000" last-rc-change="1799417829" exec-time="232" queue-time="0" op-digest="a7b7b60154fe7a9bee8623f32465ba7f" op-secure-params="  user  " op-secure-digest="a7b7b60154fe7a9bee8623f32465ba7f"/>
            <lrm_rsc_op id="db_monitor_9000" operation_key="db_monitor_9000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="61:47:8:3a5e4328-59c1-48b1-9d68-c346989e5691" transition-magic="0:8;61:47:8:3a5e4328-59c1-48b1-9d68-c346989e5691" exit-reason="" on_node="n2" call-id="213" rc-code="8" op-status="0" interval="9000" last-rc-change="1799417814" exec-time="308" queue-time="0" op-digest="a7b7b60154fe7a9bee8623f32465ba7f" op-secure-params="  user  " op-secure-digest="a7b7b60154fe7a9bee8623f32465ba7f"/>
          </lrm_resource>
          <lrm_resource id="database" type="vip" class="ocf" provider="quorate">
            <lrm_rsc_op id="database_last_0" operation_key="database_stop_0" operation="stop" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="80:53:0:3a5e4328-59c1-48b1-9d68-c346989e5691" transition-magic="0:0;80:53:0:3a5e4328-59c1-48b1-9d68-c346989e5691" exit-reason="" on_node="n2" call-id="234" rc-code="0" op-status="0" interval="0" last-rc-change="1799417823" exec-time="75" queue-time="0" op-digest="bc4ec99e977b7cd2bc0a58ff2b96a5f4" op-force-restart="  clusterip_mac_mangle clusterip_chain clusterip_table clusterip_hash_seed clusterip_firewall clusterip_hash mac unique_clone_address tickle_interval tickle_ack src rules routes metric table proto network_namespace preferred_lft noprefixroute send_arp_opts arp_sender lvs_ipv6_addrlabel_value lvs_ipv6_addrlabel lvs_support iflabel broadcast netmask cidr_netmask nic ip  " op-restart-digest="41f7833f8a50387a40430d154a56df65"/>
            <lrm_rsc_op id="database_monitor_10000" operation_key="database_monitor_10000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="90:47:0:3a5e4328-59c1-48b1-9d68-c346989e5691" transition-magic="0:0;90:47:0:3a5e4328-59c1-48b1-9d68-c346989e5691" exit-reason="" on_node="n2" call-id="216" rc-code="0" op-status="0" interval="10000" last-rc-change="1799417814" exec-time="184" queue-time="0" op-digest="5b8e4986031433e33855e6f695298d54"/>
          </lrm_resource>
          <lrm_resource id="web-check" type="track" class="ocf" provider="quorate">
            <lrm_rsc_op id="web-check_last_0" operation_key="web-check_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="91:60:0:3a5e4328-59c1-48b1-9d68-c346989e5691" transition-magic="0:0;91:60:0:3a5e4328-59c1-48b1-9d68-c346989e5691" exit-reason="" on_node="n2" call-id="273" rc-code="0" op-status="0" interval="0" last-rc-change="1799417828" exec-time="103" queue-time="0" op-digest="e56972e7bdb7ac59922f4e1eba76ca50" op-force-restart="  attribute  " op-restart-digest="f8f5ba4d3e16ee62e53ffbb4aa602f7d" op-secure-params="  user  " op-secure-digest="924f547d1800d5b67dfadb1037d034c5"/>
            <lrm_rsc_op id="web-check_monitor_2000" operation_key="web-check_monitor_2000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="93:61:0:3a5e4328-59c1-48b1-9d68-c346989e5691" transition-magic="0:0;93:61:0:3a5e4328-59c1-48b1-9d68-c346989e5691" exit-reason="" on_node="n2" call-id="280" rc-code="0" op-status="0" interval="2000" last-rc-change="1799417829" exec-time="51" queue-time="0" op-digest="2b8e517f568485ac31da501c4b1306f0" op-secure-params="  user  " op-secure-digest="255b6060508a1760320038253ea835b5"/>
          </lrm_resource>
          <lrm_resource id="nginx" type="nginx" class="ocf" provider="heartbeat">
            <lrm_rsc_op id="nginx_last_0" operation_key="nginx_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="33:60:0:3a5e4328-59c1-48b1-9d68-c346989e5691" transition-magic="0:0;33:60:0:3a5e4328-59c1-48b1-9d68-c346989e5691" exit-reason="" on_node="n2" call-id="269" rc-code="0" op-status="0" interval="0" last-rc-change="1799417827" exec-time="574" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  configfile  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="nginx_monitor_10000" operation_key="nginx_monitor_10000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="34:60:0:3a5e4328-59c1-48b1-9d68-c346989e5691" transition-magic="0:0;34:60:0:3a5e4328-59c1-48b1-9d68-c346989e5691" exit-reason="" on_node="n2" call-id="272" rc-code="0" op-status="0" interval="10000" last-rc-change="1799417828" exec-time="405" queue-time="1" op-digest="2d296eeac3e5f7d1cfdb1557b8eb3457"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="2">
        <instance_attributes id="status-2">
          <nvpair id="status-2-.feature-set" name="#feature-set" value="3.16.1"/>
          <nvpair id="status-2-readable" name="readable" value="1"/>
          <nvpair id="status-2-master-visitors" name="master-visitors" value="5"/>
          <nvpair id="status-2-site-lag" name="site-lag" value="0"/>
          <nvpair id="status-2-master-site" name="master-site" value="10"/>
          <nvpair id="status-2-site-pending" name="site-pending" value="0"/>
          <nvpair id="status-2-site-generation" name="site-generation" value="1"/>
          <nvpair id="status-2-site-current" name="site-current" value="1"/>
          <nvpair id="status-2-web-ready" name="web-ready" value="1"/>
          <nvpair id="status-2-master-db" name="master-db" value="50"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
    <node_state id="1" uname="n1" in_ccm="true" crmd="online" crm-debug-origin="do_update_resource" join="member" expected="member">
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="power-n1" type="fence_quorate_redfish" class="stonith">
            <lrm_rsc_op id="power-n1_last_0" operation_key="power-n1_monitor_0" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="1:2:7:3a5e4328-59c1-48b1-9d68-c346989e5691" transition-magic="0:7;1:2:7:3a5e4328-59c1-48b1-9d68-c346989e5691" exit-reason="" on_node="n1" call-id="5" rc-code="7" op-status="0" interval="0" last-rc-change="1799417725" exec-time="10" queue-time="0" op-digest="5a295bc58333979e729cf159d5ee4d47" op-secure-params="  passwd password  " op-secure-digest="5a295bc58333979e729cf159d5ee4d47"/>
          </lrm_resource>
          <lrm_resource id="power-n2" type="fence_quorate_redfish" class="stonith">
            <lrm_rsc_op id="power-n2_last_0" operation_key="power-n2_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="23:2:0:3a5e4328-59c1-48b1-9d68-c346989e5691" transition-magic="0:0;23:2:0:3a5e4328-59c1-48b1-9d68-c346989e5691" exit-reason="" on_node="n1" call-id="47" rc-code="0" op-status="0" interval="0" last-rc-change="1799417726" exec-time="571" queue-time="0" op-digest="aeac8c5dcbec0ce138d435fdf5c5c5e8" op-secure-params="  passwd password  " op-secure-digest="aeac8c5dcbec0ce138d435fdf5c5c5e8"/>
            <lrm_rsc_op id="power-n2_monitor_60000" operation_key="power-n2_monitor_60000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="6:3:0:3a5e4328-59c1-48b1-9d68-c346989e5691" transition-magic="0:0;6:3:0:3a5e4328-59c1-48b1-9d68-c346989e5691" exit-reason="" on_node="n1" call-id="52" rc-code="0" op-status="0" interval="60000" last-rc-change="1799417727" exec-time="336" queue-time="0" op-digest="0c6d85829d1f726de57cebdedbcc0700" op-secure-params="  passwd password  " op-secure-digest="0c6d85829d1f726de57cebdedbcc0700"/>
          </lrm_resource>
          <lrm_resource id="site" type="rsync" class="ocf" provider="quorate">
            <lrm_rsc_op id="site_last_0" operation_key="site_promote_0" operation="promote" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="12:3:0:3a5e4328-59c1-48b1-9d68-c346989e5691" transition-magic="0:0;12:3:0:3a5e4328-59c1-48b1-9d68-c346989e5691" exit-reason="" on_node="n1" call-id="53" rc-code="0" op-status="0" interval="0" last-rc-change="1799417727" exec-time="445" queue-time="0" op-digest="9e3cbd86a4c352ad8bfe230c21b506a0" op-force-restart="  fanotify hard_links xattrs acls owner mode conflict_dir mountpoint filter_file exclude tls_ca_file tls_key_file tls_certificate_file ssh_key_file transport secrets_file port network directory  " op-restart-digest="9f19650570afb49b3021cc6d9efc4182"/>
            <lrm_rsc_op id="site_monitor_9000" operation_key="site_monitor_9000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="14:4:8:3a5e4328-59c1-48b1-9d68-c346989e5691" transition-magic="0:8;14:4:8:3a5e4328-59c1-48b1-9d68-c346989e5691" exit-reason="" on_node="n1" call-id="64" rc-code="8" op-status="0" interval="9000" last-rc-change="1799417728" exec-time="36" queue-time="0" op-digest="7c05038cab11e59f7c269b9579c71d11"/>
          </lrm_resource>
          <lrm_resource id="address" type="vip" class="ocf" provider="quorate">
            <lrm_rsc_op id="address_last_0" operation_key="address_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="30:4:0:3a5e4328-59c1-48b1-9d68-c346989e5691" transition-magic="0:0;30:4:0:3a5e4328-59c1-48b1-9d68-c346989e5691" exit-reason="" on_node="n1" call-id="67" rc-code="0" op-status="0" interval="0" last-rc-change="1799417728" exec-time="219" queue-time="0" op-digest="80591e9090e4d385b20e7ff690738a6a" op-force-restart="  clusterip_mac_mangle clusterip_chain clusterip_table clusterip_hash_seed clusterip_firewall clusterip_hash mac unique_clone_address tickle_interval tickle_ack src rules routes metric table proto network_namespace preferred_lft noprefixroute send_arp_opts arp_sender lvs_ipv6_addrlabel_value lvs_ipv6_addrlabel lvs_support iflabel broadcast netmask cidr_netmask nic ip  " op-restart-digest="8a1ffb91871d8c80dfef780ac9595d29"/>
            <lrm_rsc_op id="address_monitor_10000" operation_key="address_monitor_10000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="33:5:0:3a5e4328-59c1-48b1-9d68-c346989e5691" transition-magic="0:0;33:5:0:3a5e4328-59c1-48b1-9d68-c346989e5691" exit-reason="" on_node="n1" call-id="78" rc-code="0" op-status="0" interval="10000" last-rc-change="1799417730" exec-time="21" queue-time="0" op-digest="d567c6a30ba5ddf64747a139be25d5e2"/>
          </lrm_resource>
          <lrm_resource id="visitors" type="vip" class="ocf" provider="quorate">
            <lrm_rsc_op id="visitors_last_0" operation_key="visitors_promote_0" operation="promote" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="34:18:0:3a5e4328-59c1-48b1-9d68-c346989e5691" transition-magic="0:0;34:18:0:3a5e4328-59c1-48b1-9d68-c346989e5691" exit-reason="" on_node="n1" call-id="96" rc-code="0" op-status="0" interval="0" last-rc-change="1799417749" exec-time="143" queue-time="0" op-digest="86721fa0fe9daa1b243dd5bb895310fb" op-force-restart="  clusterip_mac_mangle clusterip_chain clusterip_table clusterip_hash_seed clusterip_firewall clusterip_hash mac unique_clone_address tickle_interval tickle_ack src rules routes metric table proto network_namespace preferred_lft noprefixroute send_arp_opts arp_sender lvs_ipv6_addrlabel_value lvs_ipv6_addrlabel lvs_support iflabel broadcast netmask cidr_netmask nic ip  " op-restart-digest="420d031f43e92d2d6405b7382806593e"/>
            <lrm_rsc_op id="visitors_monitor_9000" operation_key="visitors_monitor_9000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="36:19:8:3a5e4328-59c1-48b1-9d68-c346989e5691" transition-magic="0:8;36:19:8:3a5e4328-59c1-48b1-9d68-c346989e5691" exit-reason="" on_node="n1" call-id="98" rc-code="8" op-status="0" interval="9000" last-rc-change="1799417749" exec-time="200" queue-time="7" op-digest="6f66ef76916464779c57a92eec1e9503"/>
          </lrm_resource>
          <lrm_resource id="balancer" type="ipvs" class="ocf" provider="quorate">
            <lrm_rsc_op id="balancer_last_0" operation_key="balancer_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="45:19:0:3a5e4328-59c1-48b1-9d68-c346989e5691" transition-magic="0:0;45:19:0:3a5e4328-59c1-48b1-9d68-c346989e5691" exit-reason="" on_node="n1" call-id="99" rc-code="0" op-status="0" interval="0" last-rc-change="1799417749" exec-time="240" queue-time="0" op-digest="27738c585a9740159d1c2bdd167e2c0e" op-force-restart="  config family protocol port fwmark vip  " op-restart-digest="d5e6353799b467b1d9fdb29a2688b4fc"/>
            <lrm_rsc_op id="balancer_monitor_10000" operation_key="balancer_monitor_10000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="46:19:0:3a5e4328-59c1-48b1-9d68-c346989e5691" transition-magic="0:0;46:19:0:3a5e4328-59c1-48b1-9d68-c346989e5691" exit-reason="" on_node="n1" call-id="102" rc-code="0" op-status="0" interval="10000" last-rc-change="1799417749" exec-time="115" queue-time="0" op-digest="f5478b678dba26feb8f82697e7b215df"/>
          </lrm_resource>
          <lrm_resource id="db" type="mysql" class="ocf" provider="quorate">
            <lrm_rsc_op id="db_last_0" operation_key="db_promote_0" operation="promote" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="48:55:0:3a5e4328-59c1-48b1-9d68-c346989e5691" transition-magic="0:0;48:55:0:3a5e4328-59c1-48b1-9d68-c346989e5691" exit-reason="" on_node="n1" call-id="164" rc-code="0" op-status="0" interval="0" last-rc-change="1799417824" exec-time="301" queue-time="0" op-digest="07c677554b4ee397b07c4f188daa6745" op-force-restart="  enable_creation test_passwd test_user client_binary reader_attribute replication_master_ssl_key replication_master_ssl_cert replication_master_ssl_verify_server_cert replication_master_ssl_ca replication_require_ssl replication_port additional_parameters socket pid log group user datadir config binary  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  user  " op-secure-digest="07c677554b4ee397b07c4f188daa6745"/>
            <lrm_rsc_op id="db_monitor_9000" operation_key="db_monitor_9000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="50:56:8:3a5e4328-59c1-48b1-9d68-c346989e5691" transition-magic="0:8;50:56:8:3a5e4328-59c1-48b1-9d68-c346989e5691" exit-reason="" on_node="n1" call-id="168" rc-code="8" op-status="0" interval="9000" last-rc-change="1799417825" exec-time="204" queue-time="0" op-digest="a7b7b60154fe7a9bee8623f32465ba7f" op-secure-params="  user  " op-secure-digest="a7b7b60154fe7a9bee8623f32465ba7f"/>
          </lrm_resource>
          <lrm_resource id="nginx" type="nginx" class="ocf" provider="heartbeat">
            <lrm_rsc_op id="nginx_last_0" operation_key="nginx_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="22:3:0:3a5e4328-59c1-48b1-9d68-c346989e5691" transition-magic="0:0;22:3:0:3a5e4328-59c1-48b1-9d68-c346989e5691" exit-reason="" on_node="n1" call-id="56" rc-code="0" op-status="0" interval="0" last-rc-change="1799417727" exec-time="785" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  configfile  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="nginx_monitor_10000" operation_key="nginx_monitor_10000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="25:4:0:3a5e4328-59c1-48b1-9d68-c346989e5691" transition-magic="0:0;25:4:0:3a5e4328-59c1-48b1-9d68-c346989e5691" exit-reason="" on_node="n1" call-id="65" rc-code="0" op-status="0" interval="10000" last-rc-change="1799417728" exec-time="508" queue-time="0" op-digest="2d296eeac3e5f7d1cfdb1557b8eb3457"/>
          </lrm_resource>
          <lrm_resource id="database" type="vip" class="ocf" provider="quorate">
            <lrm_rsc_op id="database_last_0" operation_key="database_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="75:56:0:3a5e4328-59c1-48b1-9d68-c346989e5691" transition-magic="0:0;75:56:0:3a5e4328-59c1-48b1-9d68-c346989e5691" exit-reason="" on_node="n1" call-id="169" rc-code="0" op-status="0" interval="0" last-rc-change="1799417824" exec-time="47" queue-time="0" op-digest="bc4ec99e977b7cd2bc0a58ff2b96a5f4" op-force-restart="  clusterip_mac_mangle clusterip_chain clusterip_table clusterip_hash_seed clusterip_firewall clusterip_hash mac unique_clone_address tickle_interval tickle_ack src rules routes metric table proto network_namespace preferred_lft noprefixroute send_arp_opts arp_sender lvs_ipv6_addrlabel_value lvs_ipv6_addrlabel lvs_support iflabel broadcast netmask cidr_netmask nic ip  " op-restart-digest="41f7833f8a50387a40430d154a56df65"/>
            <lrm_rsc_op id="database_monitor_10000" operation_key="database_monitor_10000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="76:56:0:3a5e4328-59c1-48b1-9d68-c346989e5691" transition-magic="0:0;76:56:0:3a5e4328-59c1-48b1-9d68-c346989e5691" exit-reason="" on_node="n1" call-id="171" rc-code="0" op-status="0" interval="10000" last-rc-change="1799417825" exec-time="165" queue-time="0" op-digest="5b8e4986031433e33855e6f695298d54"/>
          </lrm_resource>
          <lrm_resource id="web-check" type="track" class="ocf" provider="quorate">
            <lrm_rsc_op id="web-check_last_0" operation_key="web-check_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="85:5:0:3a5e4328-59c1-48b1-9d68-c346989e5691" transition-magic="0:0;85:5:0:3a5e4328-59c1-48b1-9d68-c346989e5691" exit-reason="" on_node="n1" call-id="84" rc-code="0" op-status="0" interval="0" last-rc-change="1799417730" exec-time="111" queue-time="0" op-digest="e56972e7bdb7ac59922f4e1eba76ca50" op-force-restart="  attribute  " op-restart-digest="f8f5ba4d3e16ee62e53ffbb4aa602f7d" op-secure-params="  user  " op-secure-digest="924f547d1800d5b67dfadb1037d034c5"/>
            <lrm_rsc_op id="web-check_monitor_2000" operation_key="web-check_monitor_2000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="89:6:0:3a5e4328-59c1-48b1-9d68-c346989e5691" transition-magic="0:0;89:6:0:3a5e4328-59c1-48b1-9d68-c346989e5691" exit-reason="" on_node="n1" call-id="88" rc-code="0" op-status="0" interval="2000" last-rc-change="1799417731" exec-time="21" queue-time="0" op-digest="2b8e517f568485ac31da501c4b1306f0" op-secure-params="  user  " op-secure-digest="255b6060508a1760320038253ea835b5"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="1">
        <instance_attributes id="status-1">
          <nvpair id="status-1-.feature-set" name="#feature-set" value="3.16.1"/>
          <nvpair id="status-1-site-lag" name="site-lag" value="0"/>
          <nvpair id="status-1-site-generation" name="site-generation" value="1"/>
          <nvpair id="status-1-master-site" name="master-site" value="1000"/>
          <nvpair id="status-1-site-pending" name="site-pending" value="0"/>
          <nvpair id="status-1-site-current" name="site-current" value="1"/>
          <nvpair id="status-1-master-visitors" name="master-visitors" value="10"/>
          <nvpair id="status-1-web-ready" name="web-ready" value="1"/>
          <nvpair id="status-1-readable" name="readable" value="1"/>
          <nvpair id="status-1-master-db" name="master-db" value="100"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
  </status>
</cib>
