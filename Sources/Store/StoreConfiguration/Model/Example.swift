extension ClusterConfiguration {
  /// What commands use where there is no file. A test checks that `cluster.conf.example` means the same.
  package static let exampleText = """
    cluster = "tern"
    members = [
      { name = "a", client = "127.0.0.1:2379", peer = "127.0.0.1:2380", metrics = "127.0.0.1:2381" },
      { name = "b", client = "127.0.0.1:22379", peer = "127.0.0.1:22380", metrics = "127.0.0.1:22381" },
      { name = "c", client = "127.0.0.1:32379", peer = "127.0.0.1:32380", metrics = "127.0.0.1:32381" },
    ]

    [kubernetes]
    address = "127.0.0.1:6443"
    replicas = ["127.0.0.1:16443", "127.0.0.1:26443"]

    [nodes]
    count = 3
    runtime = "auto"
    eviction-delay = "10s"

    """
}
