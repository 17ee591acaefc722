<config xmlns="urn:org:jgroups">
  <TCP bind_addr="${node.host}" bind_port="${node.port}" port_range="0" tcp_nodelay="true"
       thread_pool.min_threads="0" thread_pool.max_threads="100" diag.enabled="false"/>
  <TCPPING initial_hosts="${node.hosts}" port_range="0"/>
  <MERGE3 min_interval="1000" max_interval="3000"/>
  <FD_SOCK2 offset="1"/>
  <FD_ALL3 interval="500" timeout="5000"/>
  <VERIFY_SUSPECT2/>
  <pbcast.NAKACK2 use_mcast_xmit="false"/>
  <UNICAST3/>
  <pbcast.STABLE desired_avg_gossip="50000" max_bytes="4M"/>
  <raft.NO_DUPES/>
  <pbcast.GMS print_local_addr="false" join_timeout="1000"/>
  <UFC max_credits="2M" min_threshold="0.4"/>
  <MFC max_credits="2M" min_threshold="0.4"/>
  <FRAG4 frag_size="60K"/>
  <raft.ELECTION2/>
  <raft.RAFT members="n1,n2,n3" raft_id="${node.id}" log_dir="${node.folder}" max_log_size="8000000000"/>
</config>
