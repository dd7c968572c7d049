<pacemaker-result api-version="2.25" request="crm_mon --output-as=xml --inactive --include=all --exclude=operations">
  <pacemakerd sys_from="pacemakerd" state="running" last_updated="2027-01-08 14:23:54Z"/>
  <summary>
    <stack type="corosync"/>
    <current_dc present="true" version="2.1.5-a3f44794f94" name="n2" id="2" with_quorum="true" mixed_version="false"/>
    <last_update time="Fri Jan  8 14:23:54 2027"/>
    <last_change time="Fri Jan  8 14:23:49 2027" user="hacluster" client="crmd" origin="n1"/>
    <nodes_configured number="2"/>
    <resources_configured number="15" disabled="0" blocked="0"/>
    <cluster_options stonith-enabled="true" symmetric-cluster="true" no-quorum-policy="freeze" maintenance-mode="false" stop-all-resources="false" stonith-timeout-ms="60000" priority-fencing-delay-ms="0"/>
  </summary>
  <nodes>
    <node name="n1" id="1" online="true" standby="false" standby_onfail="false" maintenance="false" pending="false" unclean="false" health="green" feature_set="3.16.1" shutdown="false" expected_up="true" is_dc="false" resources_running="7" type="member"/>
    <node name="n2" id="2" online="true" standby="false" standby_onfail="false" maintenance="false" pending="false" unclean="false" health="green" feature_set="3.16.1" shutdown="false" expected_up="true" is_dc="true" resources_running="5" type="member"/>
  </nodes>
  <resources>
    <resource id="power-n1" resource_agent="stonith:fence_quorate_redfish" role="Started" active="true" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="1">
      <node name="n2" id="2" cached="true"/>
    </resource>
    <resource id="power-n2" resource_agent="stonith:fence_quorate_redfish" role="Started" active="true" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="1">
      <node name="n1" id="1" cached="true"/>
    </resource>
    <clone id="site-clone" multi_state="true" unique="false" managed="true" disabled="false" failed="false" failure_ignored="false">
      <resource id="site" resource_agent="ocf:quorate:rsync" role="Promoted" active="true" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="1">
        <node name="n2" id="2" cached="true"/>
      </resource>
      <resource id="site" resource_agent="ocf:quorate:rsync" role="Unpromoted" active="true" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="1">
        <node name="n1" id="1" cached="true"/>
      </resource>
    </clone>
    <clone id="nginx-clone" multi_state="false" unique="false" managed="true" disabled="false" failed="false" failure_ignored="false">
      <resource id="nginx" resource_agent="ocf:heartbeat:nginx" role="Stopped" active="false" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="0"/>
      <resource id="nginx" resource_agent="ocf:heartbeat:nginx" role="Stopped" active="false" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="0"/>
    </clone>
    <resource id="address" resource_agent="ocf:quorate:vip" role="Stopped" active="false" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="0"/>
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
      <attribute name="balancer-degraded" value="tcp 198.51.100.202:80: too few real servers are up"/>
      <attribute name="master-db" value="100"/>
      <attribute name="master-site" value="10"/>
      <attribute name="master-visitors" value="10"/>
      <attribute name="readable" value="1"/>
      <attribute name="site-current" value="1"/>
      <attribute name="site-generation" value="2"/>
      <attribute name="site-lag" value="0"/>
      <attribute name="site-pending" value="0"/>
      <attribute name="web-check-degraded" value="nginx is not running with /etc/nginx/nginx.conf"/>
      <attribute name="web-ready" value="0"/>
    </node>
    <node name="n2">
      <attribute name="balancer-unready" value="impaired: tcp 198.51.100.202:80: too few real servers pass their health checks on this node"/>
      <attribute name="master-db" value="50"/>
      <attribute name="master-site" value="1000"/>
      <attribute name="master-visitors" value="5"/>
      <attribute name="readable" value="1"/>
      <attribute name="site-current" value="1"/>
      <attribute name="site-generation" value="2"/>
      <attribute name="site-lag" value="0"/>
      <attribute name="site-pending" value="0"/>
      <attribute name="web-check-degraded" value="nginx is not running with /etc/nginx/nginx.conf"/>
      <attribute name="web-ready" value="0"/>
    </node>
  </node_attributes>
  <node_history>
    <node name="n2">
      <resource_history id="nginx" orphan="false" migration-threshold="3" fail-count="1000000" last-failure="Fri Jan  8 14:23:51 2027"/>
    </node>
    <node name="n1">
      <resource_history id="nginx" orphan="false" migration-threshold="3" fail-count="1000000" last-failure="Fri Jan  8 14:23:51 2027"/>
    </node>
  </node_history>
  <failures>
    <failure op_key="nginx_start_0" node="n2" exitstatus="not installed" exitreason="" exitcode="5" call="491" status="complete" last-rc-change="2027-01-08 14:23:51Z" queued="0" exec="348" interval="0" task="start"/>
    <failure op_key="nginx_start_0" node="n1" exitstatus="not installed" exitreason="" exitcode="5" call="307" status="complete" last-rc-change="2027-01-08 14:23:51Z" queued="0" exec="423" interval="0" task="start"/>
  </failures>
  <bans>
    <ban id="power-n2-elsewhere" resource="power-n2" node="n2" weight="-1000000" promoted-only="false" master_only="false"/>
    <ban id="power-n1-elsewhere" resource="power-n1" node="n1" weight="-1000000" promoted-only="false" master_only="false"/>
  </bans>
  <status code="0" message="OK"/>
</pacemaker-result>
