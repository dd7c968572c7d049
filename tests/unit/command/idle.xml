<cib crm_feature_set="3.16.1" have-quorum="1" dc-uuid="1" validate-with="pacemaker-3.7" admin_epoch="0" epoch="20" num_updates="3">
  <configuration>
    <crm_config>
      <cluster_property_set id="options">
        <nvpair id="options-stonith-enabled" name="stonith-enabled" value="false"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="n1"/>
      <node id="2" uname="n2"/>
    </nodes>
    <resources>
      <primitive id="address" class="ocf" provider="quorate" type="vip"/>
      <primitive id="other" class="ocf" provider="quorate" type="vip"/>
      <primitive id="service" class="ocf" provider="pacemaker" type="Dummy"/>
    </resources>
    <constraints>
      <rsc_location id="home" rsc="address" node="n2" score="10"/>
    </constraints>
    <rsc_defaults>
      <meta_attributes id="defaults">
        <nvpair id="defaults-stickiness" name="resource-stickiness" value="100"/>
      </meta_attributes>
    </rsc_defaults>
  </configuration>
  <status>
    <node_state id="1" uname="n1" crmd="online" in_ccm="true" join="member" expected="member">
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="address" class="ocf" provider="quorate" type="vip">
            <lrm_rsc_op id="address_last_0" operation="monitor" operation_key="address_monitor_0" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1700000000" transition-key="1:1:7:8ad22ff3-7a14-4b05-a3c8-f3d0b3a5c001" transition-magic="0:7;1:1:7:8ad22ff3-7a14-4b05-a3c8-f3d0b3a5c001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="other" class="ocf" provider="quorate" type="vip">
            <lrm_rsc_op id="other_last_0" operation="monitor" operation_key="other_monitor_0" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1700000000" transition-key="1:1:7:8ad22ff3-7a14-4b05-a3c8-f3d0b3a5c001" transition-magic="0:7;1:1:7:8ad22ff3-7a14-4b05-a3c8-f3d0b3a5c001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="service" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="service_last_0" operation="monitor" operation_key="service_monitor_0" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1700000000" transition-key="1:1:7:8ad22ff3-7a14-4b05-a3c8-f3d0b3a5c001" transition-magic="0:7;1:1:7:8ad22ff3-7a14-4b05-a3c8-f3d0b3a5c001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="1">
        <instance_attributes id="status-1">
          <nvpair id="status-1-rack" name="rack" value="1"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
    <node_state id="2" uname="n2" crmd="online" in_ccm="true" join="member" expected="member">
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="address" class="ocf" provider="quorate" type="vip">
            <lrm_rsc_op id="address_last_0" operation="start" operation_key="address_start_0" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1700000000" transition-key="1:1:0:8ad22ff3-7a14-4b05-a3c8-f3d0b3a5c001" transition-magic="0:0;1:1:0:8ad22ff3-7a14-4b05-a3c8-f3d0b3a5c001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="other" class="ocf" provider="quorate" type="vip">
            <lrm_rsc_op id="other_last_0" operation="start" operation_key="other_start_0" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1700000000" transition-key="1:1:0:8ad22ff3-7a14-4b05-a3c8-f3d0b3a5c001" transition-magic="0:0;1:1:0:8ad22ff3-7a14-4b05-a3c8-f3d0b3a5c001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="service" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="service_last_0" operation="start" operation_key="service_start_0" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1700000000" transition-key="1:1:0:8ad22ff3-7a14-4b05-a3c8-f3d0b3a5c001" transition-magic="0:0;1:1:0:8ad22ff3-7a14-4b05-a3c8-f3d0b3a5c001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="2">
        <instance_attributes id="status-2">
          <nvpair id="status-2-rack" name="rack" value="2"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
  </status>
</cib>
