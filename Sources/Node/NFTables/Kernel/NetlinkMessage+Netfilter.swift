package import Netlink

extension NetlinkMessage {
  /// The size of `struct nfgenmsg`.
  private static let netfilterHeaderSize = 4

  init(subsystem: UInt16, request: UInt16, family: UInt8, flags: Flags = []) {
    self.init(type: subsystem << 8 | request, flags: flags, header: [family, 0, 0, 0])
  }

  package var netfilterAttributes: NetlinkAttributes { attributes(afterHeaderOf: Self.netfilterHeaderSize) }
}
