<pacemaker-result api-version="2.25" request="crm_mon --output-as=xml --inactive --include=all --exclude=operations">
  <pacemakerd sys_from="pacemakerd" state="running" last_updated="2026-12-27 00:30:38Z"/>
  <summary>
    <stack type="corosync"/>
    <current_dc present="true" version="2.1.5-a3f44794f94" name="n2" id="2" with_quorum="true" mixed_version="false"/>
    <last_update time="Sun Dec 27 00:30:39 2026"/>
    <last_change time="Sun Dec 27 00:30:25 2026" user="root" client="cibadmin" origin="n1"/>
    <nodes_configured number="3"/>
    <resources_configured number="3" disabled="0" blocked="0"/>
    <cluster_options stonith-enabled="true" symmetric-cluster="true" no-quorum-policy="stop" maintenance-mode="false" stop-all-resources="false" stonith-timeout-ms="60000" priority-fencing-delay-ms="0"/>
  </summary>
  <nodes>
    <node name="n1" id="1" online="true" standby="false" standby_onfail="false" maintenance="false" pending="false" unclean="false" health="green" feature_set="3.16.1" shutdown="false" expected_up="true" is_dc="false" resources_running="1" type="member"/>
    <node name="n2" id="2" online="true" standby="false" standby_onfail="false" maintenance="false" pending="false" unclean="false" health="green" feature_set="3.16.1" shutdown="false" expected_up="true" is_dc="true" resources_running="0" type="member"/>
    <node name="n3" id="3" online="false" standby="false" standby_onfail="false" maintenance="false" pending="false" unclean="true" health="green" shutdown="false" expected_up="true" is_dc="false" resources_running="1" type="member"/>
  </nodes>
  <resources>
    <resource id="web-ip" resource_agent="ocf:quorate:vip" role="Started" active="true" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="1">
      <node name="n3" id="3" cached="false"/>
    </resource>
    <resource id="power" resource_agent="stonith:fence_digitalocean" role="Started" active="true" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="1">
      <node name="n1" id="1" cached="true"/>
    </resource>
    <resource id="ipmi" resource_agent="stonith:fence_redfish" role="Stopped" active="false" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="0"/>
  </resources>
  <node_history/>
  <fence_history>
    <fence_event action="reboot" target="n3" client="pacemaker-controld.86" origin="n2" status="failed" delegate="n1" completed="2026-12-27 00:30:32Z"/>
    <fence_event action="reboot" target="n3" client="pacemaker-controld.86" origin="n2" status="failed" delegate="n2" completed="2026-12-27 00:30:13Z"/>
    <fence_event action="reboot" target="n3" client="pacemaker-controld.86" origin="n2" status="failed" delegate="n2" completed="2026-12-27 00:30:11Z"/>
  </fence_history>
  <status code="0" message="OK"/>
</pacemaker-result>
