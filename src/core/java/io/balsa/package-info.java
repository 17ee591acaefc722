/**
 * Raft for Apache Pekko: a replicated log and state machine as an actor cluster.
 *
 * <p>Programs begin with {@link io.balsa.client.BalsaClient}: {@code submit}, {@code read}, {@code subscribe}, {@code
 * admin()} and {@code machine(name)}. Three classes implement it: {@link io.balsa.Raft} (a node in the program's
 * process), {@code client.Connection} (a cluster elsewhere) and {@code client.MachineClient} (one named machine). A
 * state machine extends {@code typed.TypedMachine} or {@code machine.DiskMachine}, or implements {@code
 * machine.StateMachine}. Locks, elections and shared values are in {@code coordination.Coordination}.
 *
 * <p>To read the code, begin with {@code src/site/markdown/tour.md}, which follows an election and a write.
 *
 * <p>The sources have nine modules. Packages are below {@code io.balsa}:
 *
 * <pre>
 * src/client    the client API and its HTTP transport, without Pekko: client, coordination, model, threads, and what
 *               they need. The core's jar has these classes too; platform.JarVersions refuses a mix of versions
 * src/core      consensus, log, host of the state machine, client actor, and {@link io.balsa.Raft}; packages protocol,
 *               role, startup, journal, storage, store, machine, client, config, tls, transport, dispatch,
 *               platform, trace, measure, monitor, warmup, guard, node; typed (typed state machines); kv and lock
 *               (the built-in state machines); shard (several groups in one node)
 * src/rocksdb   the engine for state on disk (rocksdb); no other module has native code
 * src/server    the programs: command line (cli), HTTP, metrics and dashboard (http), node process (launcher), and the
 *               output that the command line and HTTP share (show)
 * src/pekko     for Pekko applications (pekko): the extension, Pekko's Lease, and streams
 * src/persistence
 *               the journal, the stores and the queries of Pekko Persistence (persistence), on the public API alone
 * src/spring    the starter for Spring Boot (spring), one for clients, and their tests; no other module knows Spring
 * src/testkit   for testing applications (testkit): real nodes in one JVM, and the simulator (sim), which runs whole
 *               clusters in one thread and in virtual time, reproducibly from a seed
 * src/test      the tests of all other modules; paper has one class for each section of the paper, and sim has
 *               Balsa's own faults and checks for the simulator
 * </pre>
 *
 * <p>These classes implement "In Search of an Understandable Consensus Algorithm (Extended Version)" (the paper) and
 * Ongaro's dissertation (the thesis):
 *
 * <pre>
 * Figure 2, State            persistent: storage.HardState, storage.SegmentedLog; volatile: role.state.Node,
 *                            role.replication.Progress
 * Figure 2, AppendEntries    protocol.AppendEntries; receiver: role.Follower; sender: role.replication.Replication
 * Figure 2, RequestVote      protocol.RequestVote; receiver: role.Role; sender: role.Candidate
 * Figure 2, Rules for Servers
 *   all servers              role.Role (the rule on terms is at the head of every message table)
 *   followers                role.Follower
 *   candidates               role.PreCandidate (thesis §9.6), role.Candidate
 *   leaders                  role.Leader
 * §5.3  log matching         role.log.RaftLog, role.replication.Replication, model.TermRanges (conflict hints)
 * §5.4.1 election restriction model.EntryId#isAtLeastAsUpToDateAs
 * §5.4.2 committing          role.Leader#advanceCommit, model.Configuration#quorumReached
 * §6    configurations       model.Configuration; changes: role.membership.Reconfiguration
 * §7    log compaction       machine.snapshot.SnapshotPolicy (when), machine.apply.MachineSnapshots,
 *                            storage.SnapshotStore, role.state.LogCompaction (which entries the log may drop)
 * §8    clients              protocol.ClientRequest, client.RaftClient, machine.session.Sessions,
 *                            role.command.Proposals
 * §8    reads                role.read.LeaderReads, role.read.FollowerReads, role.lease.LeaderLease (thesis §6.4)
 * thesis §3.10 transfer      protocol.TimeoutNow, role.election.LeadershipTransfer
 * thesis §6.2  check-quorum  role.election.CheckQuorum
 * Figure 13 InstallSnapshot  protocol.InstallSnapshot; receiver: role.Follower, journal.SnapshotReceiver; sender:
 *                            role.replication.SnapshotSender, role.replication.SnapshotTransfer
 * </pre>
 *
 * <p>The code has some words of its own:
 *
 * <pre>
 * allotment   the part of its nodes' quotas that one group may fill at present (model.Allotment)
 * ballot      the term and the vote, as saved on disk (storage.HardState)
 * decisions   what leaders have put into the configuration besides members, such as quotas (model.Decisions)
 * edition     the version of a greeting or table that is sent only when it has changed (protocol.Edition)
 * founding    bootstrapping: servers with empty logs form a new cluster (role.discovery.Founding)
 * greeting    a hello message, which servers exchange besides Raft's messages (protocol.Hello)
 * lineage     a log's newest terms, each with a random number that shows where two logs diverge (model.Lineage)
 * playing     running a certain version of a state machine (model.Decisions#playing)
 * upkeep      a leader's work for all replicas: expiry, comparisons, quotas and versions (role.replica.LeaderUpkeep)
 * vouching    a node's pulses replace the heartbeats of its idle shards (role.admission.Vouching)
 * </pre>
 *
 * <p>Where to look, and where to begin a change:
 *
 * <pre>
 * Elections and replication
 *   a vote is refused while a leader is heard   role.Role#disturbs, role.Role#onPreVote, role.lease.VoterLease
 *   a closed connection starts the election     role.election.CampaignTimer
 *   a leader steps down                         role.election.CheckQuorum (no majority), role.Role#adoptTerm (newer
 *                                               term), role.Leader#reconfigure (removed),
 *                                               role.election.LeadershipTransfer (on request),
 *                                               role.election.StallDetector (slow disk)
 *   which entries a follower gets next          role.replication.Replication, with a role.replication.Progress for each
 *                                               follower
 *   a peer has another history                  role.history has the overview; role.admission.HistoryAdmission
 *   an empty node waits before it bootstraps    role.discovery.Founding
 *   a peer falls silent                         role.peer.PeerLink; transport.LinkWatch replaces its connections
 *   an idle shard stops its timers              role.admission.Vouching, shard.Pulses
 *   a member moves to another address           role.peer.MemberAddresses; role.membership.Reconfiguration records it
 *   timeouts grow on a slow host                role.peer.LinkDelay measures, role.time.ElectionTimeout follows
 *   when the next heartbeat is due              role.time.Pace
 *   a program changes members or the leader     client.Admin
 *   a learner joins and gets its vote           role.membership.Reconfiguration; role.membership.CatchUp says when it
 *                                               has caught up, model.Configuration#isLearner identifies it
 *   numbered nodes bootstrap or join a cluster  role.discovery has Founding; Joining asks, JoinRequests
 *                                               answers; config.DiscoveryReader finds the node's name
 *
 * Disk and snapshots
 *   a torn tail is cut off after a crash        storage.LogRecovery#cutTornTail, which also detects corruption
 *   a log lacks a committed entry               storage.SavedCommit
 *   conflicting entries are removed             role.Follower#onAppendEntries; on disk storage.Truncation
 *   the disk is full                            journal.Journal, storage.StorageFullException
 *   the shards of a node share one sync         journal.RedoWriter, storage.RedoLog; after a crash storage.RedoReplay
 *   files of the data folder vanish             storage.GuardedDisk while running, storage.LogEnd at startup
 *   open files run short, or root runs a tool   node.OpenFileCheck, storage.OpenFiles; storage.FolderOwner
 *   a snapshot is due                           machine.snapshot.SnapshotPolicy#isDue
 *   a snapshot is cut into chunks               storage.SnapshotStore#chunk; role.replication.SnapshotSender
 *                                               asks for each chunk, role.replication.SnapshotTransfer limits those in
 *                                               flight
 *   backup, restore and forced recovery         storage.offline.Backup, storage.offline.ForcedConfiguration
 *   a running cluster sends a backup            client.BackupDownload, role.read.BackupAwaitingIndex,
 *                                               role.state.BackupSnapshots, journal.BackupSender
 *   a restored log begins a generation          role.replica.NextGeneration chooses it,
 *                                               machine.apply.Generations applies it
 *   what must not change on disk                the files listed in the package-info of storage; the tests in released
 *
 * State on disk; the package-info of store has the overview
 *   a write reaches the engine                  store.Space, store.BufferedStore, store.EngineWriter
 *   a snapshot gets its files                   store.Checkpoint, storage.FilePool; freed by storage.SnapshotRetention
 *   a follower skips the files that it has      storage.PackedSnapshot, storage.IncomingFiles
 *   a file is damaged, or disk space is low     machine.disk has StoreHost and StoreFileCheck;
 *                                               role.replica.Refill#onDamage
 *   deleted data leaves all files               role.replica.Purge, PurgeSchedule; storage.LogPurge; client.GroupPurge
 *   a query runs on another thread              machine.query.BackgroundQueries
 *   the key-value store moves to disk or back   kv.KvPlacement; role.replica.Quotas says which quota applies
 *
 * Clients and state machines
 *   a command is queued, sent and answered      client.RequestQueue, client.ClientActor; on the server,
 *                                               transport.InboundQueue (limits), machine.apply.PendingReplies
 *   a client searches for the leader            client.link.Endpoints; client.delivery.RequestDispatcher probes the
 *                                               servers and retries requests
 *   a client reads variables and -D             config.ProcessSettings
 *   a long outage is logged, or a set is gone   client.Outages; client.ShardConnections#endIfRemoved asks
 *   an HTTP client switches to another node     client.tunnel.Failover, for client.HttpTransport; http.tunnel is the
 *                                               node's end
 *   a repeated command is applied once          machine.session.Sessions#apply
 *   a session ends                              machine.session.Sessions: closed or expired; SessionLimits: too many
 *   a full state refuses a write                machine.quota.Quota, with the sizes of each machine.Sized; the
 *                                               default is in config.HeapDefaults
 *   a typed state without a size is measured    machine.quota.StateGauge says when; typed.StateSize computes it
 *   replicas are compared, one is suspended     role.replica has the overview; machine.replica.Digester,
 *                                               role.replica.DigestCheck
 *   a state machine throws an exception         machine.replica.PoisonCommands; role.replica.Poison
 *   a state machine gets its next version       role.replica.MachineVersions#raised decides; in machine.version,
 *                                               VersionChanges applies it, SupportedVersions refuses other code
 *   a shard refuses the key of another          model.OwnKeys in its log; typed.ShardCheck; machine.Routing finds a
 *                                               key that has moved
 *   a record becomes a command or a snapshot    typed.RequestFormat, typed.json.Mappers
 *   all JDKs read a command alike               typed.json.NameLookup, typed.json.NamedValues
 *   a date in foreign JSON is understood        show.machine.JsonMeanings asks; typed.json.ForeignValues has the rules
 *   a timer fires, or a command is stashed      typed.effect has the overview; typed.effect.EffectStep
 *   a reader gets events                        typed.EventSubscription asks, typed.effect.KeptEvents answers
 *   an event is unwanted, or has no result      typed.WantedEvents, typed.GroupEvents; typed.effect.EventLog#pass
 *   a type is checked by a round trip           typed.json.TypeTrial, typed.StateReadBack, machine.version.ReplayCheck
 *   a command finds its named state machine     machine.HostedMachines, model.MachineAddress
 *   what a state machine can do                 machine.HostedMachine
 *   a subscriber gets entries                   client.LogSubscription; client.ClientSubscriptions chooses a server,
 *                                               where machine.apply.Subscriptions sends them
 *   a subscriber gets commands, each once       pekko.GroupCommands asks, machine.query.IgnoredCommands answers
 *   a watch learns of a change                  coordination.Watch sends a query that waits in
 *                                               machine.query.QueriesAwaitingChange; kv.ChangeLog has the changes
 *   many pages show one moment                  coordination.ConsistentScan; cli.bulk.KeyCopy keeps them in a file
 *   a key expires                               kv.Expiries; role.replica.LeaderUpkeep#keepTime, when no client writes
 *   a lock is granted with its fence, or lost   lock.LockTable; client.KeptSession renews, and tells the holder of a
 *                                               loss
 *   a release overtakes other work              lock.protocol.LockProtocol names the commands, protocol.Urgency
 *                                               recognizes them; in a client, client.delivery.UrgentRequests
 *   a program waits for a lock                  coordination.Acquisition; coordination.Operation makes a blocking call
 *                                               or a stage from it
 *   an actor sends a command, or gets events    pekko.MachineRequests; pekko.EventSubscriptionActor
 *   one instance of a reader gets the events    coordination.ReaderInstance, coordination.HandlerLoop
 *   a reader fetches its stored bookmark        coordination.BookmarkChecks
 *   the date reaches a handler                  role.replica.VoterClocks, role.replica.DateStamps; typed.effect.LogDate
 *   the wait of a dead client ends              typed.effect.WaiterLeases; role.replica.AbandonedWaiters
 *   a Pekko Lease is acquired                   pekko.BalsaLease, on a lock of coordination.AsyncLocks
 *
 * Processes, threads and security
 *   a node starts and stops                     io.balsa.Raft in a program, launcher.Main for bin/node.sh;
 *                                               role.RaftNode opens the disk and spawns the actors
 *   which threads exist, and what runs on them  the table in src/site/markdown/architecture.md#threads
 *   a program's code is called                  client.CallbackThread (stages), coordination.Listeners (listeners)
 *   the client's clock, timers and retries      client.Timers, over a threads.ClientEnvironment
 *   TLS identity: a certificate names a node    tls.keys.CertificateIdentity reads the name,
 *                                               tls.VerifiedAddresses#verify binds it to an address
 *   a shared secret becomes certificates        tls.keys.SharedSecret reads it, for tls.keys.SecretAuthority
 *   a peer's message is refused                 role.admission.PeerAdmission: other cluster, other data folder, or
 *                                               forged sender
 *   bin/node.sh runs a user's state machine     launcher.NodeMachines; show.machine.JsonClient sends it JSON
 *   a node lacks one of its state machines      guard.MachineRecord refuses the start
 *   an HTTP request finds its route             http.RouteTable; http.access.Authenticator checks tokens
 *   keys are exported or imported               cli.bulk has the overview; cli.bulk.Export, cli.bulk.Import
 *   diagnose finds a problem                    show.diagnosis.Diagnosis; show.diagnosis.ShardFindings for many shards
 *   a client's text is escaped for the log      threads.LogText
 *   a node is ready, or healthy                 monitor.Health, monitor.CatchUpCheck, http.monitoring.WriteCheck
 *   a pod stops, leaves or joins again          cli.AwaitStopVerb with cli.pod.StopRule and cli.pod.ShrinkRule;
 *                                               cli.AwaitVoteVerb; cli.pod.Pod asks Kubernetes
 *   an operator changes or verifies a cluster   client.Administration, for client.Admin, the verbs and the routes
 *   a test simulates a user's state machine     testkit.Simulation, sim.machine.MachineRun, sim.replay.ReplayChecks
 *   a test checks timers, waiters and events    testkit.MachineTestKit; in a simulation sim.effects.EffectModel
 *   a test crashes or cuts off a real node      testkit.TestCluster, testkit.TestNode, testkit.MessageFilter
 *
 * Changes; src/site/markdown/contributing.md has the rules
 *   add a verb to the command line              cli.Verbs has the list; cli.KeyValueVerbs is an example
 *   add an admin request                        protocol.AdminQuestion has the list
 *   add an ability of state machines            an interface in machine, and a component of machine.HostedMachine
 *   add a kind of quota                         role.replica.Quotas agrees on it, machine.quota.Quota enforces it
 *   add a fault to the simulator                sim.plan.FaultKind, sim.faults.FaultInjector
 *   add a key-value operation                   kv.KvCommand
 *   add a finding of diagnose                   show.diagnosis.Finding.Kind, and a check that Diagnosis#of calls
 *   add a metric                                measure.Measures and monitor.CounterExporter; monitor.RaftMeters for
 *                                               a value of the status
 *   the wire format, or a new message           the package-info of protocol; balsa-pekko.conf binds Jackson's CBOR
 *   add a field to a message                    the records in protocol; protocol.GrowingMessagesTest has the rules
 *   add a kind of entry                         model.Payload, model.EntryCodec, model.FormatLevel
 *   add a setting                               reference.conf, config.SettingsReader, config.Settings
 * </pre>
 *
 * <p>{@code trace} records what a server does, and {@code storage.offline} examines the folder of a stopped server. The
 * design rules and their reasons are in {@code src/site/markdown/decisions.md}.
 *
 * <p>Programs may use every class that is not marked with {@link io.balsa.InternalApi}. These classes have Javadoc,
 * and later versions keep them.
 */
package io.balsa;
