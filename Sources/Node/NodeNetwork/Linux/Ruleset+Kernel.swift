internal import Netlink

extension Ruleset {
  /// Whether the kernel's table has another number of rules.
  var differsFromKernel: Bool { kernelRuleCount.map { $0 != ruleCount } ?? false }

  /// Nil if the kernel does not tell. It is one small request, and starts no process.
  var kernelRuleCount: Int? {
    // `NFT_MSG_GETRULE` for the family inet, with the attribute `NFTA_RULE_TABLE`.
    var request = NetlinkMessage(type: 10 << 8 | 7, header: [1, 0, 0, 0])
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
