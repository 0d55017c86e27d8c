extension ClusterConfiguration {
  /// What `tern up` runs where there is no file: `cluster.conf.example`, word for word (a test compares them).
  package static let exampleText = """
    # Tern's cluster.conf. This file describes the whole cluster, and every member uses the same copy:
    #
    #     tern up --config cluster.conf                  run all members on this machine, with a live view
    #     tern master --config cluster.conf --name a     run one member, as on its own machine
    #
    # This example describes three members on the loopback interface. To run them on three machines:
    #   1. In each [[members]] section, replace 127.0.0.1 with that machine's address. All machines may then use
    #      the same ports.
    #   2. Set data-dir to a directory on a local, durable disk with fast fdatasync.
    #   3. Copy the same file to all three machines, and run `tern master --name ...` on each.
    #   4. Unless you trust everyone on the network, run `tern certs create` and enable the [tls] section below.

    # The cluster name. Members of clusters with different names reject each other's connections. Member IDs are
    # derived from the name, so it cannot be changed once there is data.
    cluster = "tern"

    # Each member stores its data in data-dir/NAME. Relative paths are resolved from the working directory, and ~ is
    # the home directory.
    data-dir = "data"

    # The leader's heartbeat interval, and the election timeout: a follower that hears no heartbeat starts an election
    # after a random time between one and two timeouts. If the leader dies and its connections close, followers notice
    # immediately. With neither key set, the timeout follows the measured delays and stalls, from 100 ms to 1 s.
    # Setting either key fixes both times. The timeout must be at least five heartbeat intervals.
    #heartbeat-interval = "20ms"
    #election-timeout = "100ms"

    # What a member does when its data is corrupt or partly missing.
    #   "automatic": it waits, logging which peers it needs, until a majority of the cluster confirms that it has the
    #     data. It then quarantines its own data in data-dir/NAME/damaged-TIME and recovers from its peers with a new
    #     member ID. Delete the quarantine directory when you no longer need it.
    #   "manual": it reports the problem and exits without changing anything. Start it with an empty data directory
    #     to recover from its peers.
    # In a cluster of one or two members, a member with corrupt data always exits without changing anything.
    repair = "automatic"

    # How often a member verifies the integrity of its data on disk. The check runs slowly in the background, and
    # also after each start. A member that detects corruption exits immediately.
    check-interval = "6h"

    # How often members compare hashes of all their data. A member that differs stops serving, and is repaired.
    #hash-check-interval = "5m"

    # How often an idle watch that asked for progress notifications gets one.
    #progress-notify-interval = "10m"

    # Whether `tern member` refuses a change after which no majority would be running.
    #strict-reconfig-check = true

    # Whether a member that cannot serve refuses calls, so that its clients go to the others.
    #withdraw-if-not-ready = true

    # One section per member, best an odd number. A majority must be running to serve: two of three, three of five.
    [[members]]
    # The member name, used by --name and for the data directory. Like the cluster name, it cannot be changed later.
    name = "a"
    # Listen addresses for clients (the etcd v3 API), for peers, and for /health, /version and /metrics. Each
    # may be a list. With [tls], the first two use TLS, and the third does if it starts with https://.
    client = "127.0.0.1:2379"
    peer = "127.0.0.1:2380"
    metrics = "127.0.0.1:2381"
    # Addresses to advertise if they differ from the listen addresses: behind a port mapping, or with 0.0.0.0.
    #advertise-client = "a.example.org:2379"
    #advertise-peer = "a.example.org:2380"
    # The up-to-date member with the highest priority (0 to 100) becomes leader. Ties are decided at random.
    #priority = 0
    # This member's data directory, instead of data-dir/NAME.
    #data-dir = "/var/lib/tern/a"
    # "existing" for a member that is added with `tern member add`. A file that lists one never bootstraps a cluster.
    #initial-cluster-state = "new"

    [[members]]
    name = "b"
    client = "127.0.0.1:22379"
    peer = "127.0.0.1:22380"
    metrics = "127.0.0.1:22381"

    [[members]]
    name = "c"
    client = "127.0.0.1:32379"
    peer = "127.0.0.1:32380"
    metrics = "127.0.0.1:32381"

    # The Kubernetes API, which `tern up` serves on top of the members. Without this section it runs only the store.
    [kubernetes]
    # The address that kubectl connects to. A load balancer there spreads connections over the ready API servers.
    address = "127.0.0.1:6443"
    # One address per API server. API servers are stateless, so any of them can fail at any time.
    replicas = ["127.0.0.1:16443", "127.0.0.1:26443"]

    # The nodes that `tern up` runs, with two schedulers and two controller managers. Without this section the API
    # stores objects, but a Deployment gets no pods.
    [nodes]
    count = 3
    # "containerd": each node is a set of Linux namespaces with its own containerd. This needs root.
    # "simulated": pods are scheduled, become ready, finish and are deleted, but no container runs.
    # "auto": containerd where that is possible. Otherwise `tern up` says why it simulates.
    runtime = "auto"
    # A node that is silent for this long is marked as not ready, and its pods leave their Services. Without this key
    # it is "4s" for up to 100 nodes, and grows to "40s" for 1,000 or more.
    #lease-duration = "4s"
    # How long pods then stay on the node before they are replaced, unless they have tolerations of their own.
    eviction-delay = "10s"
    # The address ranges of real nodes. Without these keys `tern up` takes the first that this machine has no route to,
    # and keeps them in data-dir. Those of pods and Services cannot be changed later.
    #network = "172.30.0.0/24"
    #load-balancer-pool = "172.30.0.192/27"
    #pod-network = "10.128.0.0/16"
    #service-network = "10.96.0.0/16"
    # "ipv4", "ipv6" or "dual". The ranges of IPv6 follow from those above. This cannot be changed later.
    #ip-family = "ipv4"
    # "external" leaves the pod network of real nodes to a CNI plugin that you install, and "vxlan" tunnels it.
    #network-mode = "auto"
    # Whether real nodes and their pods reach the outside, for example to pull images. This turns on IP forwarding
    # until `tern down`.
    #masquerade = true
    # Where real nodes look for a registry's images first.
    #registry-mirrors = ["docker.io=https://mirror.example.com"]
    # Registries without TLS. "localhost" is this machine, whose registry must listen on the nodes' network too.
    #http-registries = ["localhost:5000"]

    # Scheduled snapshots, for `tern snapshot restore`. Without this section none are saved.
    #[snapshots]
    # Where each member saves its snapshots. Use another disk than that of data-dir, and copy them off the machine.
    #directory = "/var/backups/tern"
    # The time between two snapshots, and how many each member retains. Older ones are deleted.
    #interval = "1h"
    #keep = 24

    # TLS for clients and peers. Without this section there is none. The files are read again when they change.
    #[tls]
    # What `tern certs create` writes: ca.crt, NAME.crt and NAME-peer.crt for each member, client.crt, and their keys.
    #directory = "certs"
    # To move a running cluster to TLS, restart its members one by one with each of these in turn:
    #   "optional" accepts both and advertises http, "preferred" accepts both and advertises https, and "required".
    #mode = "required"
    #min-version = "1.2"
    #max-version = "1.3"
    # For TLS 1.2, by their IANA names.
    #cipher-suites = ["TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256"]

    # What differs for client ports. [tls.peer] has the same keys, and also client-cert-file and client-key-file for
    # the connections that a member opens, and check-address = false for peers that connect from an address which their
    # certificate does not name, as behind NAT. In these paths, {name} is the member's name.
    #[tls.client]
    # One of the three modes, or "off".
    #mode = "required"
    #cert-file = "certs/{name}.crt"
    #key-file = "certs/{name}.key"
    #ca-file = "certs/ca.crt"
    # Whether a client needs a certificate of that CA. With authentication enabled, its common name is the user.
    #client-cert-auth = true
    # Certificates that are refused, and the only names that are accepted.
    #crl-file = "certs/ca.crl"
    #allowed-common-names = ["root"]
    #allowed-hostnames = ["api.example.org"]

    # What Tern's own clients use: the API servers of `tern up`, `tern status`, `tern snapshot save` and so on.
    #[tls.tools]
    #ca-file = "certs/ca.crt"
    #cert-file = "certs/client.crt"
    #key-file = "certs/client.key"

    # Tokens and passwords, once authentication has been turned on with `etcdctl auth enable`.
    #[auth]
    # "simple" or "jwt". A JWT needs a method and a key, the same on all members.
    #token = "jwt"
    #jwt-method = "ES256"
    #jwt-private-key-file = "jwt.key"
    #jwt-public-key-file = "jwt.pub"
    #token-ttl = "5m"
    #bcrypt-cost = 10

    # The JSON form of the API, under /v3/ on the client port.
    #[gateway]
    #enabled = true
    # The web pages that may call it. Without this key none may.
    #allowed-origins = ["https://console.example.org"]
    # The Host headers that are accepted without TLS. Without this key all are.
    #allowed-hosts = ["localhost"]

    # Automatic compaction. Without this section history stays until a client compacts it, as API servers do.
    #[compaction]
    # The history to retain: a time or, with keep-revisions = 100000 instead, a number of revisions.
    #keep = "1h"

    # Members return unused space to the file system, one at a time. The values shown are the defaults.
    #[defragmentation]
    #enabled = true
    # At least this much and half of the keyspace's file must have been free throughout the delay.
    #min-free-bytes = "64MiB"
    #delay = "15m"

    # Members log to standard error.
    [log]
    # Minimum log level: trace, debug, info, notice, warning, error or critical.
    level = "info"
    # text, or json for one object per line.
    format = "text"

    # All keys below are optional; the values shown are the defaults. Sizes are numbers of bytes, or strings with KiB,
    # MiB or GiB (powers of 1024) or with kB, MB or GB (powers of 1000). All members should use the same limits.
    [limits]
    # The size of the data at which the NOSPACE alarm is raised and writes are refused. Without this key there is none.
    #quota-bytes = "8GiB"
    # Maximum size of a client request, and therefore of a value.
    max-request-bytes = "1536KiB"
    # Maximum number of operations in one branch of a transaction.
    max-txn-ops = 128
    # Maximum number of concurrent calls and watch streams on one client connection.
    max-concurrent-streams = 8192
    # Maximum size of uncommitted writes. Further writes are rejected as overload.
    max-uncommitted-bytes = "64MiB"
    # Maximum number and size of unacknowledged replication messages to one follower.
    max-inflight-messages = 256
    max-inflight-bytes = "16MiB"
    # Maximum size of the entries in one replication message. A larger entry is sent in a message by itself.
    max-message-bytes = "1MiB"
    # Maximum size of the changes held in memory since the last checkpoint.
    delta-bytes = "64MiB"
    # Maximum size of a write-ahead log (WAL) segment file. Segments start at 4 MiB and grow with the load.
    log-segment-bytes = "64MiB"
    # How much of the log before the last checkpoint is retained for lagging followers; the first limit reached
    # applies, and a small store retains less. A follower that is further behind receives a snapshot.
    log-keep-bytes = "256MiB"
    log-keep-entries = 100000
    # Size of the chunks in which snapshots are sent.
    snapshot-chunk-bytes = "256KiB"

    """
}
