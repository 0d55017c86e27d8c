internal import Netlink

extension Ruleset {
  /// Whether the kernel's table has another number of rules.
  var differsFromKernel: Bool { kernelRuleCount.map { $0 != ruleCount } ?? false }

  var kernelRuleCount: Int? { TableFamily.inet.ruleCount(of: table) }
}

extension HandoverRules {
  static var isInKernel: Bool {
    [TableFamily.ip, .ip6].contains { ($0.ruleCount(of: tableName) ?? 0) > 0 }
  }
}

/// The raw values are the kernel's `NFPROTO_` constants.
private enum TableFamily: UInt8 {
  case inet = 1
  case ip = 2
  case ip6 = 10

  /// Nil if the kernel does not tell. It is one small request, and starts no process.
  func ruleCount(of table: String) -> Int? {
    // `NFT_MSG_GETRULE`, with the attribute `NFTA_RULE_TABLE`.
    var request = NetlinkMessage(type: 10 << 8 | 7, header: [rawValue, 0, 0, 0])
    request.add(1, text: table)
    var count = 0
    do {
      try NetlinkSocket(.netfilter).dump(request) { _ in count += 1 }
    } catch {
      return error.isNotFound ? 0 : nil
    }
    return count
  }
}
