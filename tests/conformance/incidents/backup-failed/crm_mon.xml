<pacemaker-result api-version="2.25" request="crm_mon --output-as=xml --inactive --include=all --exclude=operations">
  <pacemakerd sys_from="pacemakerd" state="running" last_updated="2027-01-08 14:18:37Z"/>
  <summary>
    <stack type="corosync"/>
    <current_dc present="true" version="2.1.5-a3f44794f94" name="n2" id="2" with_quorum="true" mixed_version="false"/>
    <last_update time="Fri Jan  8 14:18:37 2027"/>
    <last_change time="Fri Jan  8 14:18:17 2027" user="root" client="cibadmin" origin="n2"/>
    <nodes_configured number="2"/>
    <resources_configured number="15" disabled="0" blocked="0"/>
    <cluster_options stonith-enabled="true" symmetric-cluster="true" no-quorum-policy="freeze" maintenance-mode="false" stop-all-resources="false" stonith-timeout-ms="60000" priority-fencing-delay-ms="0"/>
  </summary>
  <nodes>
    <node name="n1" id="1" online="true" standby="false" standby_onfail="false" maintenance="false" pending="false" unclean="false" health="green" feature_set="3.16.1" shutdown="false" expected_up="true" is_dc="false" resources_running="9" type="member"/>
    <node name="n2" id="2" online="true" standby="false" standby_onfail="false" maintenance="false" pending="false" unclean="false" health="green" feature_set="3.16.1" shutdown="false" expected_up="true" is_dc="true" resources_running="6" type="member"/>
  </nodes>
  <resources>
    <resource id="power-n1" resource_agent="stonith:fence_quorate_redfish" role="Started" active="true" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="1">
      <node name="n2" id="2" cached="true"/>
    </resource>
    <resource id="power-n2" resource_agent="stonith:fence_quorate_redfish" role="Started" active="true" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="1">
      <node name="n1" id="1" cached="true"/>
    </resource>
    <clone id="site-clone" multi_state="true" unique="false" managed="true" disabled="false" failed="false" failure_ignored="false">
      <resource id="site" resource_agent="ocf:quorate:rsync" role="Unpromoted" active="true" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="1">
        <node name="n2" id="2" cached="true"/>
      </resource>
      <resource id="site" resource_agent="ocf:quorate:rsync" role="Promoted" active="true" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="1">
        <node name="n1" id="1" cached="true"/>
      </resource>
    </clone>
    <clone id="nginx-clone" multi_state="false" unique="false" managed="true" disabled="false" failed="false" failure_ignored="false">
      <resource id="nginx" resource_agent="ocf:heartbeat:nginx" role="Started" active="true" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="1">
        <node name="n2" id="2" cached="true"/>
      </resource>
      <resource id="nginx" resource_agent="ocf:heartbeat:nginx" role="Started" active="true" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="1">
        <node name="n1" id="1" cached="true"/>
      </resource>
    </clone>
    <resource id="address" resource_agent="ocf:quorate:vip" role="Started" active="true" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="1">
      <node name="n1" id="1" cached="true"/>
    </resource>
    <clone id="visitors-clone" multi_state="true" unique="false" managed="true" disabled="false" failed="false" failure_ignored="false">
      <resource id="visitors" resource_agent="ocf:quorate:vip" role="Unpromoted" active="true" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="1">
        <node name="n2" id="2" cached="true"/>
      </resource>
      <resource id="visitors" resource_agent="ocf:quorate:vip" role="Promoted" active="true" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="1">
        <node name="n1" id="1" cached="true"/>
      </resource>
    </clone>
    <resource id="balancer" resource_agent="ocf:quorate:ipvs" role="Started" active="true" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="1">
      <node name="n1" id="1" cached="true"/>
    </resource>
    <clone id="db-clone" multi_state="true" unique="false" managed="true" disabled="false" failed="false" failure_ignored="false">
      <resource id="db" resource_agent="ocf:quorate:mysql" role="Unpromoted" active="true" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="1">
        <node name="n2" id="2" cached="true"/>
      </resource>
      <resource id="db" resource_agent="ocf:quorate:mysql" role="Promoted" active="true" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="1">
        <node name="n1" id="1" cached="true"/>
      </resource>
    </clone>
    <resource id="database" resource_agent="ocf:quorate:vip" role="Started" active="true" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="1">
      <node name="n1" id="1" cached="true"/>
    </resource>
    <clone id="web-check-clone" multi_state="false" unique="false" managed="true" disabled="false" failed="false" failure_ignored="false">
      <resource id="web-check" resource_agent="ocf:quorate:track" role="Started" active="true" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="1">
        <node name="n2" id="2" cached="true"/>
      </resource>
      <resource id="web-check" resource_agent="ocf:quorate:track" role="Started" active="true" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="1">
        <node name="n1" id="1" cached="true"/>
      </resource>
    </clone>
  </resources>
  <node_attributes>
    <node name="n1">
      <attribute name="master-db" value="100"/>
      <attribute name="master-site" value="1000"/>
      <attribute name="master-visitors" value="10"/>
      <attribute name="readable" value="1"/>
      <attribute name="site-current" value="1"/>
      <attribute name="site-generation" value="1"/>
      <attribute name="site-lag" value="0"/>
      <attribute name="site-pending" value="0"/>
      <attribute name="web-ready" value="1"/>
    </node>
    <node name="n2">
      <attribute name="master-db" value="50"/>
      <attribute name="master-site" value="10"/>
      <attribute name="master-visitors" value="5"/>
      <attribute name="readable" value="1"/>
      <attribute name="site-current" value="1"/>
      <attribute name="site-generation" value="1"/>
      <attribute name="site-lag" value="0"/>
      <attribute name="site-pending" value="0"/>
      <attribute name="web-ready" value="1"/>
    </node>
  </node_attributes>
  <node_history/>
  <bans>
    <ban id="power-n2-elsewhere" resource="power-n2" node="n2" weight="-1000000" promoted-only="false" master_only="false"/>
    <ban id="power-n1-elsewhere" resource="power-n1" node="n1" weight="-1000000" promoted-only="false" master_only="false"/>
  </bans>
  <status code="0" message="OK"/>
</pacemaker-result>
