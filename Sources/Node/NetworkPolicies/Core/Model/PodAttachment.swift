internal import KubeObject

/// A sandbox on the node's bridge. The runtime records it before it starts a container, so it is known earlier than
/// the address in the pod's status, and without an API server.
struct PodAttachment: Hashable, Sendable {
  var pod: ObjectKey
  /// Empty if the runtime does not tell.
  var uid: String
  /// The node's end of the pod's veth pair.
  var port: String
  var addresses: [IPAddress]
}

extension PodAttachment {
  /// Reads a file of libcni's cache of results, which containerd and CRI-O keep.
  init?(cachedResult file: JSONValue) {
    func argument(_ name: String) -> String {
      file.array(at: "cniArgs").first { $0.array?.first?.string == name }?.array?.last?.string ?? ""
    }
    let port = file.array(at: "result", "interfaces").filter { $0.string(at: "sandbox").isEmpty }
      .map { $0.string(at: "name") }.first { $0.hasPrefix(PolicyTables.portPrefix) }
    // The name goes into the input of nft.
    guard let port, port.utf8.count < 16, port.allSatisfy({ $0.isASCII && ($0.isLetter || $0.isNumber) })
    else { return nil }
    self.init(
      pod: ObjectKey(namespace: argument("K8S_POD_NAMESPACE"), name: argument("K8S_POD_NAME")),
      uid: argument("K8S_POD_UID"), port: port,
      addresses: file.array(at: "result", "ips").compactMap { CIDR($0.string(at: "address"))?.address })
  }
}

extension [PodAttachment] {
  /// Leaves each address and port to the last that has it. The record of an earlier sandbox may outlast it.
  /// The network's name does not count, because a plugin such as Multus has its own, but only these ranges do.
  func current(in ranges: [CIDR]) -> [PodAttachment] {
    var (addresses, ports) = (Set<IPAddress>(), Set<String>())
    return reversed().compactMap { attachment in
      var attachment = attachment
      attachment.addresses.removeAll { address in
        !ranges.contains { $0.contains(address) } || !addresses.insert(address).inserted
      }
      return !attachment.addresses.isEmpty && ports.insert(attachment.port).inserted ? attachment : nil
    }
  }
}
