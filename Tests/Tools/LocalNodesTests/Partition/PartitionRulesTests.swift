import Testing

@testable import LocalNodes

@Suite struct PartitionRulesTests {
  /// A listener, a connection that it has accepted, an outgoing one, and one of another process.
  private let tcp = """
      sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode
       0: 02001EAC:192B 00000000:0000 0A 00000000:00000000 00:00000000 00000000     0        0 11 1
       1: 02001EAC:192B 01001EAC:9C40 01 00000000:00000000 00:00000000 00000000     0        0 12 1
       2: 0100007F:9C41 0100007F:094B 01 00000000:00000000 00:00000000 00000000     0        0 13 1
       3: 0100007F:9C41 0100007F:094C 01 00000000:00000000 00:00000000 00000000     0        0 99 1
    """
  private let udp6 = """
       0: 00000000000000000000000000000000:9C42 00000000000000000000000000000000:0000 07 0:0 0:0 0 0 0 14 2
       1: 00000000000000000000000001000000:192B 00000000000000000000000000000000:0000 07 0:0 0:0 0 0 0 15 2
    """

  @Test func `the rules match the sockets of the processes, and no others`() {
    let files = Set((11...15).map { "socket:[\($0)]" })
    let sockets =
      ProcessSocket.all(in: tcp, transport: "tcp", files: files)
      + ProcessSocket.all(in: udp6, transport: "udp", files: files)

    let rules = PartitionRules(table: "t", mark: 1, sockets: sockets, cgroups: [])

    let matches = [
      "ip saddr 172.30.0.2 tcp sport 6443", "udp sport 40002", "ip6 saddr ::1 udp sport 6443",
      "ip saddr 127.0.0.1 tcp sport 40001 ip daddr 127.0.0.1 tcp dport 2379",
    ]
    let senders = rules.preparation.filter { $0.hasPrefix("add rule inet t senders") }
    #expect(senders == matches.map { "add rule inet t senders \($0) goto outbound" })
  }

  @Test func `the table belongs to its creator, and has no rule at a hook until it is activated`() {
    let rules = PartitionRules(table: "t", mark: 1, sockets: [], cgroups: [.init(path: "a/b", level: 2)])

    #expect(rules.preparation.first == "add table inet t { flags owner; }")
    #expect(
      rules.preparation.contains(#"add rule inet t senders socket cgroupv2 level 2 "a/b" goto outbound"#))
    for hook in ["add rule inet t input ", "add rule inet t output "] {
      #expect(!rules.preparation.contains { $0.hasPrefix(hook) })
      #expect(rules.activation.contains(hook))
    }
  }
}
