internal import Glibc
internal import Host
internal import KubeObject
internal import Netlink
internal import Primitives
internal import Programs

/// Keeps `ForwardingRules` in the firewalls that this machine has: iptables, which Docker and ufw use, and firewalld.
/// On a machine with neither it adds nothing and starts no process.
package enum ForwardingFirewall {
  private static let policyFile = "/etc/firewalld/policies/\(ForwardingRules.policy).xml"

  /// Removes all that Tern has added to them. It is no error if there is nothing.
  package static func remove() async throws {
    _ = try await correctIptables(ForwardingRules(podRanges: []))
    guard unlink(policyFile) == 0 else {
      if errno == ENOENT { return }
      throw CommandFailure("cannot remove \(policyFile): \(errnoText(errno))")
    }
    if isFirewalldRunning { try await Program("firewall-cmd").run(["--reload"]) }
  }

  /// Returns the programs whose rules it has changed.
  static func correctIptables(_ rules: ForwardingRules) async throws -> [String] {
    var changed: [String] = []
    for (family, name) in [(IPAddress.Family.v4, "ip"), (.v6, "ip6")] {
      // A machine can have rules in both backends, and each can drop a packet.
      let legacyTables = (try? SmallFile.readText("/proc/net/\(name)_tables_names")) ?? ""
      let backends = [
        ("nft", hasTable("filter", family: family == .v4 ? 2 : 10)),
        ("legacy", legacyTables.contains("filter")),
      ]
      for (backend, isUsed) in backends where isUsed {
        // Without iptables the table is one of plain nftables, which only has that name.
        let programs = ["\(name)tables-\(backend)", "\(name)tables"]
        guard let program = programs.first(where: { Program($0).path != nil }) else { continue }
        let listing: String
        do { listing = try await Program(program).run(["--wait", "5", "-S"]) } catch {
          // iptables cannot read a table that nft has written, which then has nothing of ours to remove.
          if rules.podRanges.isEmpty, error.description.contains("incompatible") { continue }
          throw error
        }
        guard let script = rules.correction(of: listing, family: family) else { continue }
        try await Program(program + "-restore").run(["--wait", "5", "--noflush"], input: Array(script.utf8))
        changed.append(program)
      }
    }
    return changed
  }

  /// Returns whether it has reloaded firewalld, which knows a policy only from its permanent configuration. With
  /// `verifies` it asks firewalld even if the file is right, since a reload may have failed or been interrupted.
  static func correctFirewalld(_ rules: ForwardingRules, verifies: Bool) async throws -> Bool {
    guard isFirewalldRunning else { return false }
    let (bytes, command) = (Array(rules.firewalldPolicy.utf8), Program("firewall-cmd"))
    if (try? SmallFile.read(policyFile)) == bytes {
      guard verifies else { return false }
      let loaded = try? await command.run(["--policy=" + ForwardingRules.policy, "--list-rich-rules"])
      if rules.podRanges.allSatisfy({ loaded?.contains("\"\($0.text)\"") == true }) { return false }
    }
    try Directories.create("/etc/firewalld/policies")
    try SmallFile.replace(policyFile, with: bytes)
    try await command.run(["--reload"])
    return true
  }

  private static var isFirewalldRunning: Bool { hasTable("firewalld", family: 1) }

  /// `family` is an `NFPROTO_*` value.
  private static func hasTable(_ name: String, family: UInt8) -> Bool {
    var isFound = false
    // `NFT_MSG_GETTABLE`, and the attribute `NFTA_TABLE_NAME`.
    try? NetlinkSocket(.netfilter).dump(NetlinkMessage(type: 10 << 8 | 1, header: [family, 0, 0, 0])) {
      if $0.attributes(afterHeaderOf: 4).text(1) == name { isFound = true }
    }
    return isFound
  }
}
