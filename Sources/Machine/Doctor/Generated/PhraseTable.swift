// Made by scripts/generate-message-phrases. Don't change by hand.
// swift-format-ignore-file

let phraseTable = """
  --config these fields have no effect
  --config-dir skipping
  --etcd-cafile and --etcd-certfile do not protect the --etcd-servers with http:// use https://
  --etcd-servers-overrides hides objects of the main store copy them to the other store or delete them
  /sys/fs/cgroup has no controller for
  1 failure
  A member stops writing when its disk is full
  A node that was off for that long has to run tern join again
  A restart restores the ClusterRole and ClusterRoleBinding tern:cloud-controller-manager
  A snapshot needs a quorum and free space The log says why one has failed
  API server is ready again
  API server is silent or not ready routing to the others
  Add it or correct
  Add one with tern join --master
  Add their key to
  After an edit of machine.yaml
  Allow UDP port
  Allow it on
  An address in both reaches only one of them Move or remove that network
  Before another master joins also allow TCP ports 2379 and 2380 and UDP port 2379 from its address
  CEL compile error
  CEL runtime error
  Change its image to the one that tern addon ingress --print shows
  Check the addresses in the join command and run tern doctor on a master
  Check the bucket or the folder and journalctl -u tern -g archiver on the masters
  Check the clock
  Choose a free address of the link that all masters share or use a load balancer
  Choose an address that no machine has and no DHCP server gives out or take it from that machine
  Choose one of those that ip address shows
  Complete its removal
  Copy that file here or delete this one
  Correct that and run systemctl restart tern Until then its earlier text applies
  Correct the file Until then what was applied stays and this folder prunes nothing
  Correct the file on
  Cure the certificates first
  Cure the other errors first here and on the masters the API needs the store's quorum
  Cure the other errors first journalctl -u tern has the kubelet's log
  Cure the other findings and run tern doctor again
  Drain the node and reboot it so that the bridge and the pods are created with the link's MTU
  Enough masters have the data Check the paths between them with tern doctor on each
  Failed to create pod sandbox
  Failed to pull image
  Failed to stop the container
  Failed to stop the pod sandbox
  Find the client that holds the connections with ss -tnp or raise LimitNOFILE and restart
  Follow them
  Free some space or enlarge the file system
  Give all machines the same MTU and none above that of the network between them
  Give the address back or take a new one That keeps all data and no container restarts
  Give the address back to the machine and make it static
  Give the machine another address
  Hook failed
  If a clock was only wrong earlier
  If another Node has that address run tern move there or delete that Node if its machine is gone
  If date is wrong now synchronize it
  If it is a clone run tern reset If no other machine has its name
  If it is gone for good replace it with tern join
  If it is right a master renews it within a minute and a node has to run tern join again
  If it is right see
  If it still runs as behind a firewall stop tern.service on all its masters now
  If that lasts allow pings between the nodes or leave the node to its Lease
  If the cluster has another pod network write that instead
  If the original still exists run tern reset here If it is lost for good take its place
  If they are lost for good
  If too few can run tern recover goes on from the data or a snapshot of one
  Install one version on all machines and run tern upgrade on a master
  Install the modules of the running kernel After an upgrade of the kernel reboot
  Install the package there again before the machine or its service restarts
  It has to accept
  Its machine is up and its member does not run tern doctor and journalctl -u tern there say why
  Its member runs and refuses this master
  Its peers are still connected to it Start that master or if it runs run tern doctor there its member
  Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec
  Join a machine with that name and with the data in
  Lower the MTU of the machines' links to that of the network between them The tunnel follows
  Make them the same
  Masters have moved
  Max open files
  Mount the cgroup file system add
  Nameserver limits were exceeded some nameservers have been omitted the applied nameserver line is
  New size
  No master has the data If a disk is missing mount it
  Open the ports 2379 and 2380 between this master and the others which still serve the API
  Otherwise go back to the snapshot backup or archive with the highest revision with
  Pod resize error
  Put /var/lib/tern on a local SSD that nothing else keeps busy
  Raft state changed
  Repair the members that are not ready and start those that are down
  Rotate the CA see tern certs --help
  Run swapoff -a and remove the swap from /etc/fstab
  Run tern backup schedule URL again or tern backup unschedule
  Run tern backup schedule URL or copy files of tern backup save off the masters
  Run tern doctor on both and check port 2380 in both directions
  Run tern doctor on each master
  Run tern doctor there
  Run tern doctor there If the machine is gone remove it with kubectl delete node or a master
  Run tern doctor there and check the ports 2379 and 2380
  Run tern doctor there and compare the clocks
  Run tern doctor there which checks its disk paths and certificates
  Search Line limits were exceeded some search paths have been omitted the applied search line is
  Service network
  Start it If it stops again journalctl -u tern says why
  Start it before you take another master out of use
  Start that machine or check the network and the firewalls on the way
  Start that master
  Start the masters that are down and run tern doctor on each
  Start the unit if it is stopped Otherwise journalctl -u tern-watchdog says why
  Start them If they have other addresses now run this on them and then here
  Stop a cluster of tern up with tern down For one of separate units run tern adopt
  Stop that program or move it to another port
  Such a node gets no ordinary pods Install your cloud's controller manager or read its log
  Such a node gets no provider ID or zone Add the flag to the arguments of node in its machine.yaml
  Synchronize the clocks of all machines
  TERN_PING_EXCHANGE has no effect because each role sends its own pings Unset it
  Tern keeps trying
  Tern's backups lack the contents of volumes so put it back from your own
  Tern's cloud controller manager may not give addresses to LoadBalancers
  The kernel does that after an error of the disk which dmesg shows Repair the file system and
  The kubelet evicts pods
  The kubelet has no --cluster-dns so the pod gets the DNS policy
  The machine may be overloaded Ask again
  The service keeps starting each role that exits Its log has the cause
  The service renews it and journalctl -u tern says what keeps it from doing so
  Then run systemctl restart tern Until then its earlier keys apply
  These masters run and may have the data and a quorum but refuse this one
  This machine's clock is behind or the issuer's was ahead Check the clock
  To force a new cluster first start once without it or delete the marker file
  To start without the data delete the claim and its pods and create them again
  Too many succeeded pods running after completion count reached
  Unless it accepts the pods' traffic already add these rules and save them in /etc/nftables.conf
  Unless it is joining now run its tern join --master again
  Unless it is running complete it
  Unless it still runs repeat this on a master or give off
  Unless its command is running complete it
  Unless other rules allow them open them
  Until it is deleted no add-on is applied
  Until space is available this member keeps changes in memory and stops
  Validation failed for ValidatingAdmissionPolicy
  What was applied stays and nothing is pruned
  When its maintenance is over run this on a master
  Wrong clocks
  a client that leaks connections or raise the hard limit on open files LimitNOFILE ulimit -Hn
  a container waits for the import of
  a controller manager is active stopping this server's controllers
  a firewall blocks
  a member does not respond to reads has no leader or lags using the others
  a member is silent using the others
  a member responds again
  a namespace has up to 63 lower-case letters digits and inner dashes rename
  a recovery is not finished
  a reference or a type is invalid or its parameters are too large
  a request for pod
  a rotation of the CAs is not finished
  a shutdown of the machine will not wait for pods
  a signer has refused a pod's certificate
  a snapshot
  a value in this Secret's stringData is no string put it in quotes
  a volume has gone and is set up again
  a volume stays staged and attached until its CSI driver registers again
  a witness is lost or has changed so the promise is withdrawn
  abandoned incoming snapshot
  acquired the Lease
  added rules to
  address closing idle ones or new ones if none is idle Look for
  addresses that pods had before the boot
  after a restart a Service could get the port of a stopped program
  after a restart the cluster's names will need an API server
  ahead of
  ahead of this machine's clock
  all are valid for
  all clients
  all machines run
  an API server has not recovered its connections from pods are reset
  an API server is silent or unfit pods now use the others
  an aggregated server cannot verify who makes a request set --proxy-client-cert-file
  an fdatasync takes
  an update of the rules of NetworkPolicies has not ended after
  and an arbiter
  and every write to the API waits for one
  and give that file to
  and has another UUID or machine ID
  and is kept
  and keeps trying
  and name it
  and no link to
  and no majority has agreed so far Start any member that is
  and no response from
  and not
  and not to Tern's Remove that file
  and the archiver
  and will retry
  and will try again
  another has the same name
  another machine announces
  another machine has the address if it is a master let UDP to the port of --listen pass between the
  another process
  another program has reset net.bridge
  another version than
  apart from
  apply the add-ons
  applying entries when that buffer is full
  are enabled
  are open
  are ready
  as after a rollback or a copy of its disks so a new timeline begins
  as unreachable
  attaches pods to the network of
  availability of an APIService changed
  backups are no longer scheduled as after a restore
  because it
  because its name does not end in conf
  because its settings have changed
  between the two machines If both are behind NAT forward a port to one
  between the two machines in their firewalls and on the way
  bootstrapping a new cluster with a majority of its members
  but small ones do
  bytes do not reach
  can't follow the store and keeps trying
  cancelled a snapshot that is no longer needed
  cannot admit a master
  cannot annotate node
  cannot ask the store
  cannot be read
  cannot be restored so the backup before it stays
  cannot bring this master's files up to date
  cannot check or change the promise
  cannot check or repair
  cannot compare the store with an object
  cannot create
  cannot create the namespace
  cannot delete an old snapshot
  cannot delete stale conntrack entries so some clients may get no response
  cannot end a round of tern reboot if there is one and will try again
  cannot fetch an issuer's keys
  cannot find out which Services nft refuses and will try again
  cannot find the address of
  cannot import
  cannot import the images of
  cannot initialize node
  cannot keep a copy of the schedule of backups
  cannot link a container's log
  cannot list the CSI drivers in the CSINode and keeps trying
  cannot list the nodes
  cannot listen for pings so clients will need seconds to notice a loss of this machine
  cannot listen on
  cannot load the sandbox image
  cannot lock this process's memory so a shortage of memory may reboot the machine
  cannot mark node
  cannot move a container to its CPUs trying again
  cannot name the new client CAs in TLS handshakes
  cannot notify systemd at
  cannot point ~/.kube/config at
  cannot preempt pod
  cannot put cluster IPs on the loopback interface which needs CAP_NET_ADMIN
  cannot raise the CPU priority without CAP_SYS_NICE so busy pods may delay the roles
  cannot reach the store check --etcd-servers the certificates and the store's quorum
  cannot reach the store keeping the address while no other machine has it
  cannot read
  cannot read a pod's state
  cannot read a volume's vol_data.json
  cannot read an image pull secret
  cannot read cluster-info
  cannot read the Lease of the overdue node
  cannot read the statistics of a node
  cannot record the pod's devices
  cannot register a device plugin
  cannot register a plugin and keeps trying
  cannot reload TLS files so the previous ones stay in use
  cannot reload credentials so the previous ones stay in use
  cannot reload the
  cannot reload the CAs so the previous ones stay in use
  cannot reload the encryption configuration so the previous one stays in use
  cannot remove an unused image
  cannot remove the address so it stays until it expires
  cannot remove unused images
  cannot renew a pod's certificate will retry
  cannot renew a token will retry
  cannot renew the Lease and keeps trying
  cannot renew this master's certificates
  cannot report this machine's progress on its Node
  cannot report this machine's version on its Node and will try again
  cannot reset connections so clients wait for their own timeouts
  cannot reset connections so servers wait for their own timeouts
  cannot rotate
  cannot save the records of image pulls
  cannot serve metrics on
  cannot serve the health check of
  cannot serve the pod resources API in
  cannot set
  cannot set up the cgroups of pods
  cannot start
  cannot start the controllers
  cannot unstage a volume will retry
  cannot update a volume will retry
  cannot update the API's certificate and the node's kubeconfig
  cannot update the Node's
  cannot update the rules and will replace them all
  cannot update the rules of NetworkPolicies and will replace them all
  cannot use
  cannot write mirror pod
  cannot write the Node and keeps trying
  cannot write the status of pod
  caught up with the cluster
  changed the pod encryption in cluster-info from
  check data
  closing a connection because
  closing connection after an invalid peer frame
  closing connection to slow peer send buffer is full
  comment tern
  compacting automatically
  configuration so the previous one stays in use
  connected to
  connected to peer
  connecting to
  connections are refused at the limit of open files raise it or use nftables
  connections are refused namespace
  connections on nodes that have returned
  connections to failed API servers
  connections to pods on lost nodes
  container runtime is down
  contains the machine
  correct it and run systemctl restart tern The other roles keep running
  could not be checked
  could not renew the Lease
  ct status dnat
  data before quarantining it and recovering from them Nothing was changed Start the other
  data integrity check passed
  deleted pod
  deleted the ResourceSlices of the DRA driver
  deleted the expired token in
  deleting volume
  device plugins cannot register at
  device plugins that are running may not register again
  devices of ResourceSlice
  differs from the URLs of
  differs from the later file of
  discarded torn write at end of WAL
  disk space available checkpoints resumed
  dns keeps failing so this node's pods are sent to the other nodes see its messages above
  does not exist
  does not respond at all
  does not respond to ICMP through VXLAN so its pods may be cut off
  does not respond to ICMP through WireGuard so its pods may be cut off
  down so that it can decide
  drops packets by default
  enlarge --cluster-cidr or delete nodes
  evicting pod
  eviction is suspended while most nodes are unhealthy
  eviction resumes
  exceeds the claim limit of
  exchanges no pod traffic with other nodes
  expected a line such as '2222 tcp 0.0.0.0 168h'
  expires in
  failed to close the WAL
  failed to create
  failed to decode message from peer
  failed to delete the custom resources of a CRD retrying
  failed to fetch OpenAPI of an APIService retrying
  failed to preallocate a WAL segment
  failed to read the keyspace for watches
  failed to remove or compress old audit logs
  failed to repair Service IP and node port allocations
  failed to save membership state
  failed to send snapshot
  failed to update CRD status retrying
  failed to update the status of an APIService retrying
  failed to update the status of an admission policy
  failed to write a local APIService retrying
  failed to write the corruption marker for the next start
  failed to write the downgrade marker
  feature level changed
  fencing is requested and no witness responds so the promise is withdrawn
  fetched an issuer's keys again
  firewall-cmd --permanent
  firewall-cmd --reload
  first error is failed to get
  first start waiting for peers to record this member's identity before voting
  follow the cluster's API servers and CAs
  follow the cluster's settings
  follow the schedule of backups
  for its CRI plugin in /etc/containerd/config.toml and restart it
  for the user
  forced a new cluster with this member as its only voter start the others with empty data directories
  forwarding for the node
  forwarding other names to
  from node
  full backup verified
  go on from
  going back to the earlier shared flags
  hand the store's leadership to a master
  handed the store's leadership to
  hangs so it is killed and started again
  has Traefik
  has an address see the ConfigMap
  has an invalid command line or configuration see its message above If the cause is in
  has as a server
  has capacity requests but this scheduler lacks DRAConsumableCapacity
  has expired
  has failed
  has gone
  has its share of open files raise their limit or use nftables
  has left
  has left the add-on
  has lost all manifests if that is meant delete this folder or
  has mistakes
  has more than 64 members or one with too long a name or too many URLs
  has no
  has no member named
  has no quorum
  has none
  has none of a known age
  has not booted since the cluster's shutdown so its pods wait no longer
  has registered
  has stopped a member
  has stopped sending heartbeats and is marked as unreachable
  has the MTU
  have no link so they cannot form a quorum with each other
  holding the LoadBalancer address
  holding the address
  if it exists and restart
  if it is complete make
  ignored because there is data
  ignoring --force-new-cluster because this cluster was already forced or restored remove the flag
  ignoring a leader that lacks an entry that this member committed A member's data was probably put back
  ignoring a member in cluster.conf that is not part of the initial cluster Members cannot be
  ignoring a part of an image pull secret
  ignoring a setting
  ignoring registry logins
  ignoring the OpenAPI v2 document of an APIService
  iifname cni0
  in docs/operate/troubleshooting.md
  in place of
  in the mode
  in time standing by
  invalid metrics
  invalid out of
  ip filter
  ip link set LINK mtu BYTES
  ip6 filter
  is a learner and does not vote
  is at
  is dated
  is drained
  is drained and off
  is gone
  is held by
  is in use by
  is installed but not running on
  is late work waits for it
  is missing so
  is needed to join a cluster etcdctl member add prints its value
  is no longer mounted mount it or
  is no member of the store but the settings list it as a master
  is not UTF-8 text
  is not in
  is not pruned yet
  is not ready
  is not supported and will not run
  is not valid Write NAME=http://HOST:PORT or https
  is on
  is on a read-only file system
  is on and may close ports that the cluster needs
  is out of file descriptors
  is partly drained
  is replaced
  is revoked
  is running
  is served in full again
  is skipped because its selector is invalid
  is the address of
  is valid only in
  it agrees with those of the other machines
  it can restore the state of
  it expires that much too late so run tern token delete
  it has
  it has no full backup yet
  it has no status
  it has over 1,000 objects or over 900 KiB when compressed split it
  it has rules for Tern's ports
  it is not registered
  it is off
  it may not refer to an API object such as
  it responds
  its Node has
  its age is unknown so make another
  its kubelet needs --node-ip
  its last line
  its last moment
  joined the cluster as
  joining the cluster with this empty data directory
  journalctl -u tern --grep snapshot
  journalctl -u tern -n 100
  keep Services and host ports away from Tern's ports
  keep the arbiter's Node
  keeping the present API servers
  keeping the previous client CAs
  keeps answering
  keyspace defragmented
  keyspace integrity check passed
  known by
  kubectl annotate node NAME
  kubectl annotate node NAME tern.dev/watched=false
  kubectl label node NAME
  kubectl logs and exec fail until this machine uses the cloud's InternalIP
  kubectl taint node NAME
  labeled as simulated
  leadership transfer failed
  leadership transferred
  like one master less
  listens on port
  loading the rules of NetworkPolicies
  looks to
  lost connection to peer
  masters and otherwise choose an unused address
  may be out of file descriptors or a firewall may block port 2379
  may still send pod traffic in clear
  members If their data is corrupt too undo the common cause such as a new version of Tern or a
  mend that and restart the kubelet
  mend that and restart them
  metadata.managedFields was in an invalid state after admission this could be caused by an outdated
  metric value
  mount it for writing
  mutating admission controller please fix your requests
  needs a link from
  network is not ready
  new pods get no devices
  nft accepts the rules of Service
  nft insert rule
  nftables cannot be used so connections are forwarded in user space
  no API server has responded yet
  no add-on has a problem
  no cloud controller manager has initialized
  no container can start
  no disk space for the WAL writes are paused until space is freed
  no disk space for the incoming snapshot the transfer is paused until space is freed
  no failure
  no link of this machine has its address
  no link of this machine has the address
  no local volume is known to be missing
  no longer exists
  no machine but the masters has
  no master is at an address that this node knows
  no other program has a port of Tern's
  no pod CIDR is left for node
  no promise is stored and the watchdog is disarmed
  no response came in time from
  no response from
  no response from the upstream server
  no server of the stub domain
  none is on
  none is raised
  none of the cluster's API servers can be reached
  not be running
  not ready
  nothing is lost since snapshots count by revision
  nothing listens on port
  number of requested devices
  of a drained master
  of node
  of the table
  oifname cni0
  on node
  on port
  oomScoreAdj cannot set the kubelet's score to
  opened data directory
  or a small machine with tern join --arbiter
  or add what it needs
  or give --network-mode external if another program provides the pod network
  or raise the quota then run etcdctl alarm disarm
  or remove it
  overlap no route
  overlaps that of another node or Services
  overlaps the Service network
  overlaps the route to
  packets of
  packets of the full size reach the machines that respond to ICMP
  partial continuing in the background
  peer rejected the connection
  peers to confirm that they have the cluster's
  plugins in unprivileged containers may not work
  pod CIDR
  pod network
  pod traffic between the nodes goes through WireGuard
  pod traffic is no longer encrypted
  pod traffic is not encrypted yet because turning that on has not finished
  pod traffic leaves only through WireGuard
  pods are open until the NetworkPolicies are known
  pods because their node
  pods do not wait for the images of
  pods get no such limit
  pods have addresses of a former range of the Node so they are restarted
  pods may not work
  pods reach no Service on their own node
  pods without a node
  port port=
  probe warning
  quarantine directory when you no longer need it
  quarantined corrupt data this member will recover from its peers with a new member ID Delete the
  ready but silent to other nodes and so avoided
  ready to serve client requests
  rebooting as tern reboot has asked
  receiving snapshot
  refuses writes
  registered the plugin
  rejected invalid snapshot from peer
  rejected peer its data directory is not the one recorded for it
  released the address
  releasing the LoadBalancer address
  reloaded TLS files
  reloaded credentials
  reloaded the
  reloaded the encryption configuration
  removed an unused image
  removing what is left of pod
  renamed or added by editing the file restore the original names on all machines or use
  renewed the Lease
  repair this machine's files
  repeated wrong passwords slowing down this client's logins Check its credentials
  replace it which needs no restart
  requests which is not supported
  reset the servers' ends of
  restart tern.service there and then run
  restarting as tern upgrade has asked
  restored backup If
  retrying proposals lost in a leader change
  root lacks CAP_SYS_RESOURCE here without which containerd starts no pod set restrict_oom_score_adj true
  routes in
  run tern recover on
  running without device plugins
  s after it has lost the API and all of
  save its data with tern recover on
  scheduled snapshot failed will retry
  scheduling pods
  see its message above It has its earlier ones until you correct that and run systemctl restart tern
  sent the cluster's keys to a new master
  sent the store's keys to a new arbiter
  serving DNS on
  serving a new certificate
  serving health and metrics on
  set --advertise-address to an address that nodes can reach
  set it in the machine's first network namespace or give --conntrack-max-per-core=0
  set it on the machine
  set up without --cloud-provider=external unlike other nodes
  snapshot installed
  snapshot saved
  snapshot sent
  snapshot stream interrupted
  so a full backup follows
  so exclusive CPUs are chosen anew
  so it is given up until an API server responds
  so it is set to 1 again
  so its loss would be noticed only after seconds
  so new certificates and tokens are refused
  so new pods get no devices until those that have some are deleted
  so pods are cut off until the NetworkPolicies are known
  so pods must pull the node's images again To let every pod use them instead stop
  so the API servers may not see the clients' addresses
  so the backup's cluster counts as gone
  so the claims of pods that have ended may stay prepared reboot the node to free them
  so the store now tolerates
  so the table
  so they are replaced
  source address=
  standing by
  starting controllers
  starting it again in
  starting the node
  starting without resources that cannot be watched yet
  static pods have to wait
  stopping as soon as no promise is stored
  store the add-ons of this master
  stored a new certificate in
  swap is on and a server that is swapped out misses its heartbeats
  swapoff -a
  switching this machine off as tern shutdown has asked
  switching to the new formats in order to remove a member that is down
  systemctl edit tern systemctl restart tern
  systemctl enable --now tern
  systemctl restart tern
  systemctl status tern
  systemd does not say whether tern.service is running
  taking over from process
  tern init takes other ranges but those of a cluster cannot be changed
  tern member add
  tern member remove
  tern member remove NAME
  tern member remove while cluster.conf still lists it
  tern move
  tern node has ended answering until it is back for up to
  tern recover
  tern recover --snapshot
  tern recover --snapshot on a master See docs/operate/arbiter.md
  tern recover --yes
  tern reset --yes
  tern settings --pod-encryption on
  tern settings takes either with --address or --endpoint
  tern undrain
  tern-watchdog is enabled but this node has not promised to fence itself
  tern.service is not running
  tern.service is running but not its
  tern.service runs all roles
  that forward the pods' traffic
  that of
  the API no longer has the Node as after a restore so it is registered again
  the API server does not accept this node's address
  the API servers have changed
  the CAs have changed so the controllers start again
  the ConfigMap
  the KMS providers are healthy again
  the Lease
  the Node has been deleted restart this process to register it again
  the Node is stored without the address
  the Pod is stored without the pod IP
  the active archiver cannot upload so another takes over
  the arbiter
  the archiver corrects that within a minute unless it is stuck
  the backup's cluster is running at
  the backup's objects could not be checked
  the certificate
  the chain
  the cluster cannot store it
  the cluster encrypts pod traffic but on this machine
  the cluster has never been backed up
  the cluster has not been read yet until an API server responds its names
  the cluster has not been read yet until an API server responds process
  the cluster keeps the old formats while a member is down Start it with this release or remove it with
  the cluster was recovered under a new ID joining it with this empty data directory
  the cluster's settings do not list this master yet or no longer
  the cluster's settings have changed
  the cluster's settings now have this master's new address
  the container runtime the CNI plugins ip and nft are present
  the data of the claim
  the device plugin of
  the drain waits for
  the file has no object to remove the add-on delete the file
  the file may be cut off because it ends before
  the file of the add-on
  the gzip data is cut off corrupt or over 32 MiB
  the image credential provider
  the installed program does not run on
  the join token
  the keyspace has reached its quota so the cluster refuses to store more Compact and defragment
  the kubelet and remove that file
  the kubernetes Service gets no endpoint for a loopback address
  the last one
  the last one is
  the loss of a neighbor may be noticed only by its Lease
  the machine is shutting down stopping its pods
  the members' data differs at
  the module
  the network of
  the nodes on other links respond through VXLAN
  the object has a second kind metadata or items put between two objects
  the object that begins here needs a string as its
  the plugin
  the pod network
  the pod network is left to another plugin
  the pod's claims have more than
  the pod's volumes to be unmounted
  the pods are left to systemd
  the pods have stopped
  the pods' bridge
  the ports of
  the record of a recovery cannot be read
  the renewal of the Lease
  the role
  the runtime cannot stack the layers of images
  the runtime has no event stream listing its containers each second
  the runtime has refused the node's pod CIDRs
  the runtime ignores a container's CDI devices use containerd 2 or 1.7 with enable_cdi
  the shutdown goes on although volumes are still in use
  the store
  the store confirms this machine as the holder
  the store has no quorum of ready members so writes fail or soon will
  the store has raised the alarm
  the store lacks writes of timeline
  the store no longer has the history that leads on from revision
  the store responds again
  the time is up so the machine goes off although pods still run
  the volume provisioner will retry a request
  the watch cache of
  the watch has ended and will be resumed
  the watchdog may reboot this machine before it is off
  then finds the data intact delete the file named damage in
  there is no upstream server so only the cluster's names exist
  they differ
  this data directory is new and an earlier one may have voted rejoining with a new member ID
  this kubelet does not notify systemd's watchdog remove WatchdogSec from its unit
  this machine is a clone and its original does not respond
  this machine is back from tern reboot
  this machine lacks its address
  this machine stays on
  this machine's clock is
  this machine's node is not ready
  this master
  this master is drained so its servers stop until tern undrain
  this master's data
  this member cannot serve and sends its clients to the others until it can tern status shows all members
  this member takes calls again
  this member's data is corrupt waiting for
  this node does not fence itself
  this node fences itself
  this node reboots itself
  this server is fit again
  this server is unfit
  this server is unfit and another is healthy so it ends its watches
  this server serves watches again
  though one is due every
  through VXLAN but small ones do
  through WireGuard but small ones do
  timedatectl set-ntp true
  to an older copy Start all members those whose data differs from the majority's then stop
  to any port
  to be approved and signed
  to have an IP address
  to stop
  to the kernel's command line and reboot
  too many connections closing idle ones or refusing new ones
  too many connections to the
  too many forwarded queries are in progress so one of
  took the cluster's CAs from the store
  took the cluster's new CA bundle
  transferring leadership because this member is much slower than a follower check its
  trying again
  twice Give each member its own address
  two processes with different data directories claim to be this member Stop the one that should
  ufw allow proto
  unexpected frame type from peer
  unexpected response from peer
  unknown no handshake
  unless tern doctor on another master names a higher revision
  update this master's Node its EndpointSlices and cluster-info
  valid until
  verifying data integrity before startup
  waiting for node
  waiting for the CertificateSigningRequest
  waiting for the leader to add this member's new data directory as a learner
  was missing or corrupt and is written again
  was refused
  which failed
  which has gone
  which has left the add-on
  which has not unmounted it
  which is in force
  which is not in the cluster
  which lacks the security fixes of
  which tern
  which the ConfigMap
  will not be allocated
  with binding
  with tern member remove
  with ufw or with firewalld
  without its data because node
  without the kernel module br_netfilter and its settings pods reach no Service on their own node
  work resumes
  wrong password
  """
