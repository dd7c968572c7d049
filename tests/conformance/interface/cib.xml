<cib crm_feature_set="3.16.1" have-quorum="1" dc-uuid="1" validate-with="pacemaker-3.7" admin_epoch="0" epoch="20" num_updates="3">
  <configuration>
    <crm_config>
      <cluster_property_set id="options">
        <nvpair id="options-stonith-enabled" name="stonith-enabled" value="true"/>
        <nvpair id="options-cluster-name" name="cluster-name" value="web"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="n1"/>
      <node id="2" uname="n2"/>
      <node id="3" uname="n3"/>
    </nodes>
    <resources>
      <primitive id="fence" class="stonith" type="fence_hetzner">
        <instance_attributes id="fence-params">
          <nvpair id="fence-token_file" name="token_file" value="/etc/quorate/cloud.token"/>
          <nvpair id="fence-pcmk_host_list" name="pcmk_host_list" value="n1 n2 n3"/>
        </instance_attributes>
        <operations>
          <op id="fence-monitor-60s" name="monitor" interval="60s" timeout="60s"/>
        </operations>
      </primitive>
      <clone id="db-clone">
        <meta_attributes id="db-clone-meta">
          <nvpair id="db-clone-promotable" name="promotable" value="true"/>
          <nvpair id="db-clone-notify" name="notify" value="true"/>
        </meta_attributes>
        <primitive id="db" class="ocf" provider="quorate" type="mysql">
          <instance_attributes id="db-params">
            <nvpair id="db-node_list" name="node_list" value="n1=192.0.2.1 n2=192.0.2.2 n3=192.0.2.3"/>
            <nvpair id="db-resync" name="resync" value="backup"/>
            <nvpair id="db-replication_user" name="replication_user" value="repl"/>
            <nvpair id="db-replication_passwd_file" name="replication_passwd_file" value="/etc/quorate/repl.secret"/>
          </instance_attributes>
          <operations>
            <op id="db-start-0s" name="start" interval="0s" timeout="120s"/>
            <op id="db-stop-0s" name="stop" interval="0s" timeout="120s"/>
            <op id="db-promote-0s" name="promote" interval="0s" timeout="120s"/>
            <op id="db-demote-0s" name="demote" interval="0s" timeout="120s"/>
            <op id="db-monitor-10s" name="monitor" interval="10s" timeout="30s"/>
            <op id="db-monitor-9s" name="monitor" interval="9s" timeout="30s" role="Promoted"/>
            <op id="db-notify-0s" name="notify" interval="0s" timeout="60s"/>
          </operations>
        </primitive>
      </clone>
      <clone id="www-clone">
        <meta_attributes id="www-clone-meta">
          <nvpair id="www-clone-promotable" name="promotable" value="true"/>
        </meta_attributes>
        <primitive id="www" class="ocf" provider="quorate" type="rsync">
          <instance_attributes id="www-params">
            <nvpair id="www-directory" name="directory" value="/srv/www"/>
            <nvpair id="www-secrets_file" name="secrets_file" value="/etc/quorate/www.secret"/>
          </instance_attributes>
          <operations>
            <op id="www-start-0s" name="start" interval="0s" timeout="60s"/>
            <op id="www-stop-0s" name="stop" interval="0s" timeout="60s"/>
            <op id="www-promote-0s" name="promote" interval="0s" timeout="60s"/>
            <op id="www-demote-0s" name="demote" interval="0s" timeout="60s"/>
            <op id="www-monitor-10s" name="monitor" interval="10s" timeout="20s"/>
            <op id="www-monitor-9s" name="monitor" interval="9s" timeout="20s" role="Promoted"/>
          </operations>
        </primitive>
      </clone>
      <clone id="web-clone">
        <meta_attributes id="web-clone-meta">
          <nvpair id="web-clone-promotable" name="promotable" value="true"/>
        </meta_attributes>
        <primitive id="web" class="ocf" provider="quorate" type="ipvs">
          <instance_attributes id="web-params">
            <nvpair id="web-vip" name="vip" value="192.0.2.10"/>
            <nvpair id="web-port" name="port" value="80"/>
            <nvpair id="web-realservers" name="realservers" value="10.0.0.21 masq, 10.0.0.22 masq"/>
            <nvpair id="web-ip_forward" name="ip_forward" value="1"/>
          </instance_attributes>
          <operations>
            <op id="web-start-0s" name="start" interval="0s" timeout="60s"/>
            <op id="web-stop-0s" name="stop" interval="0s" timeout="60s"/>
            <op id="web-promote-0s" name="promote" interval="0s" timeout="60s"/>
            <op id="web-demote-0s" name="demote" interval="0s" timeout="60s"/>
            <op id="web-monitor-10s" name="monitor" interval="10s" timeout="20s"/>
            <op id="web-monitor-11s" name="monitor" interval="11s" timeout="20s" role="Promoted"/>
          </operations>
        </primitive>
      </clone>
      <primitive id="db-ip" class="ocf" provider="quorate" type="vip">
        <instance_attributes id="db-ip-params">
          <nvpair id="db-ip-ip" name="ip" value="192.0.2.20/24"/>
        </instance_attributes>
        <operations>
          <op id="db-ip-start-0s" name="start" interval="0s" timeout="20s"/>
          <op id="db-ip-stop-0s" name="stop" interval="0s" timeout="20s"/>
          <op id="db-ip-monitor-10s" name="monitor" interval="10s" timeout="20s"/>
        </operations>
      </primitive>
      <primitive id="web-ip" class="ocf" provider="quorate" type="vip">
        <instance_attributes id="web-ip-params">
          <nvpair id="web-ip-ip" name="ip" value="192.0.2.10/24 2001:db8::10/64"/>
        </instance_attributes>
        <operations>
          <op id="web-ip-start-0s" name="start" interval="0s" timeout="20s"/>
          <op id="web-ip-stop-0s" name="stop" interval="0s" timeout="20s"/>
          <op id="web-ip-monitor-10s" name="monitor" interval="10s" timeout="20s"/>
        </operations>
      </primitive>
    </resources>
    <constraints>
      <rsc_colocation id="db-ip-with-db" rsc="db-ip" with-rsc="db-clone" with-rsc-role="Promoted" score="INFINITY"/>
      <rsc_order id="db-before-db-ip" first="db-clone" first-action="promote" then="db-ip" then-action="start"/>
      <rsc_colocation id="web-ip-with-web" rsc="web-ip" with-rsc="web-clone" with-rsc-role="Promoted" score="INFINITY"/>
      <rsc_order id="web-before-web-ip" first="web-clone" first-action="promote" then="web-ip" then-action="start"/>
      <rsc_location id="web-ip-n1" rsc="web-ip" node="n1" score="100"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="1" uname="n1" crmd="online" in_ccm="true" join="member" expected="member">
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="fence" class="stonith" type="fence_hetzner">
            <lrm_rsc_op id="fence_last_0" operation="start" call-id="20" rc-code="0" op-status="0" interval="0" last-rc-change="1700000000" operation_key="fence_start_0" transition-key="2:1:0:8ad22ff3-7a14-4b05-a3c8-f3d0b3a5c001" transition-magic="0:0;2:1:0:8ad22ff3-7a14-4b05-a3c8-f3d0b3a5c001"/>
          </lrm_resource>
          <lrm_resource id="web-ip" class="ocf" provider="quorate" type="vip">
            <lrm_rsc_op id="web-ip_last_0" operation="start" call-id="30" rc-code="0" op-status="0" interval="0" last-rc-change="1700000010" operation_key="web-ip_start_0" transition-key="2:1:0:8ad22ff3-7a14-4b05-a3c8-f3d0b3a5c001" transition-magic="0:0;2:1:0:8ad22ff3-7a14-4b05-a3c8-f3d0b3a5c001"/>
          </lrm_resource>
          <lrm_resource id="db" class="ocf" provider="quorate" type="mysql">
            <lrm_rsc_op id="db_last_0" operation="start" call-id="41" rc-code="0" op-status="0" interval="0" last-rc-change="1700000015" operation_key="db_start_0" transition-key="3:2:0:8ad22ff3-7a14-4b05-a3c8-f3d0b3a5c001" transition-magic="0:0;3:2:0:8ad22ff3-7a14-4b05-a3c8-f3d0b3a5c001"/>
          </lrm_resource>
          <lrm_resource id="www" class="ocf" provider="quorate" type="rsync">
            <lrm_rsc_op id="www_last_0" operation="promote" call-id="42" rc-code="0" op-status="0" interval="0" last-rc-change="1700000020" operation_key="www_promote_0" transition-key="3:2:0:8ad22ff3-7a14-4b05-a3c8-f3d0b3a5c001" transition-magic="0:0;3:2:0:8ad22ff3-7a14-4b05-a3c8-f3d0b3a5c001"/>
          </lrm_resource>
          <lrm_resource id="web" class="ocf" provider="quorate" type="ipvs">
            <lrm_rsc_op id="web_last_0" operation="promote" call-id="42" rc-code="0" op-status="0" interval="0" last-rc-change="1700000020" operation_key="web_promote_0" transition-key="3:2:0:8ad22ff3-7a14-4b05-a3c8-f3d0b3a5c001" transition-magic="0:0;3:2:0:8ad22ff3-7a14-4b05-a3c8-f3d0b3a5c001"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="1">
        <instance_attributes id="status-1">
          <nvpair id="status-1-db" name="master-db" value="5"/>
          <nvpair id="status-1-www" name="master-www" value="10"/>
          <nvpair id="status-1-web" name="master-web" value="10"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
    <node_state id="2" uname="n2" crmd="online" in_ccm="true" join="member" expected="member">
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="fence" class="stonith" type="fence_hetzner">
            <lrm_rsc_op id="fence_last_0" operation="monitor" call-id="20" rc-code="7" op-status="0" interval="0" last-rc-change="1700000000" operation_key="fence_monitor_0" transition-key="2:1:7:8ad22ff3-7a14-4b05-a3c8-f3d0b3a5c001" transition-magic="0:7;2:1:7:8ad22ff3-7a14-4b05-a3c8-f3d0b3a5c001"/>
          </lrm_resource>
          <lrm_resource id="db-ip" class="ocf" provider="quorate" type="vip">
            <lrm_rsc_op id="db-ip_last_0" operation="start" call-id="30" rc-code="0" op-status="0" interval="0" last-rc-change="1700000012" operation_key="db-ip_start_0" transition-key="2:1:0:8ad22ff3-7a14-4b05-a3c8-f3d0b3a5c001" transition-magic="0:0;2:1:0:8ad22ff3-7a14-4b05-a3c8-f3d0b3a5c001"/>
          </lrm_resource>
          <lrm_resource id="db" class="ocf" provider="quorate" type="mysql">
            <lrm_rsc_op id="db_last_0" operation="promote" call-id="42" rc-code="0" op-status="0" interval="0" last-rc-change="1700000020" operation_key="db_promote_0" transition-key="3:2:0:8ad22ff3-7a14-4b05-a3c8-f3d0b3a5c001" transition-magic="0:0;3:2:0:8ad22ff3-7a14-4b05-a3c8-f3d0b3a5c001"/>
          </lrm_resource>
          <lrm_resource id="www" class="ocf" provider="quorate" type="rsync">
            <lrm_rsc_op id="www_last_0" operation="start" call-id="41" rc-code="0" op-status="0" interval="0" last-rc-change="1700000015" operation_key="www_start_0" transition-key="3:2:0:8ad22ff3-7a14-4b05-a3c8-f3d0b3a5c001" transition-magic="0:0;3:2:0:8ad22ff3-7a14-4b05-a3c8-f3d0b3a5c001"/>
          </lrm_resource>
          <lrm_resource id="web" class="ocf" provider="quorate" type="ipvs">
            <lrm_rsc_op id="web_last_0" operation="start" call-id="41" rc-code="0" op-status="0" interval="0" last-rc-change="1700000015" operation_key="web_start_0" transition-key="3:2:0:8ad22ff3-7a14-4b05-a3c8-f3d0b3a5c001" transition-magic="0:0;3:2:0:8ad22ff3-7a14-4b05-a3c8-f3d0b3a5c001"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="2">
        <instance_attributes id="status-2">
          <nvpair id="status-2-db" name="master-db" value="10"/>
          <nvpair id="status-2-www" name="master-www" value="5"/>
          <nvpair id="status-2-web" name="master-web" value="5"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
    <node_state id="3" uname="n3" crmd="online" in_ccm="true" join="member" expected="member">
      <lrm id="3">
        <lrm_resources>
          <lrm_resource id="fence" class="stonith" type="fence_hetzner">
            <lrm_rsc_op id="fence_last_0" operation="monitor" call-id="20" rc-code="7" op-status="0" interval="0" last-rc-change="1700000000" operation_key="fence_monitor_0" transition-key="2:1:7:8ad22ff3-7a14-4b05-a3c8-f3d0b3a5c001" transition-magic="0:7;2:1:7:8ad22ff3-7a14-4b05-a3c8-f3d0b3a5c001"/>
          </lrm_resource>
          <lrm_resource id="db" class="ocf" provider="quorate" type="mysql">
            <lrm_rsc_op id="db_last_0" operation="start" call-id="41" rc-code="0" op-status="0" interval="0" last-rc-change="1700000015" operation_key="db_start_0" transition-key="3:2:0:8ad22ff3-7a14-4b05-a3c8-f3d0b3a5c001" transition-magic="0:0;3:2:0:8ad22ff3-7a14-4b05-a3c8-f3d0b3a5c001"/>
          </lrm_resource>
          <lrm_resource id="www" class="ocf" provider="quorate" type="rsync">
            <lrm_rsc_op id="www_last_0" operation="start" call-id="41" rc-code="0" op-status="0" interval="0" last-rc-change="1700000015" operation_key="www_start_0" transition-key="3:2:0:8ad22ff3-7a14-4b05-a3c8-f3d0b3a5c001" transition-magic="0:0;3:2:0:8ad22ff3-7a14-4b05-a3c8-f3d0b3a5c001"/>
          </lrm_resource>
          <lrm_resource id="web" class="ocf" provider="quorate" type="ipvs">
            <lrm_rsc_op id="web_last_0" operation="start" call-id="41" rc-code="0" op-status="0" interval="0" last-rc-change="1700000015" operation_key="web_start_0" transition-key="3:2:0:8ad22ff3-7a14-4b05-a3c8-f3d0b3a5c001" transition-magic="0:0;3:2:0:8ad22ff3-7a14-4b05-a3c8-f3d0b3a5c001"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="3">
        <instance_attributes id="status-3">
          <nvpair id="status-3-db" name="master-db" value="5"/>
          <nvpair id="status-3-www" name="master-www" value="5"/>
          <nvpair id="status-3-web" name="master-web" value="5"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
  </status>
</cib>
