internal import Glibc
internal import Host
internal import HostNetworking
internal import KubeObject

/// Frees the addresses that pods had before a boot.
///
/// host-local frees an address when the runtime names the sandbox that its file has. After a power loss the file can be
/// empty, and the runtime can have forgotten the sandbox, so the node's range would shrink with each.
enum LeakedAddresses {
  /// Does nothing once the pods' bridge exists, which the first sandbox after a boot creates before it gets an address.
  /// `results` is the directory in which the runtime records each sandbox's links. Returns the addresses that it has freed.
  static func free(
    in directory: String = AddressReservations.directory, results: String,
    hasLink: (String) -> Bool = { if_nametoindex($0) != 0 }
  ) -> [String] {
    let names = RegistryHosts.entries(of: directory).filter { IPAddress($0) != nil }
    guard !hasLink("cni0") else { return [] }
    return names.filter { name in
      let path = "\(directory)/\(name)"
      // Somebody may have deleted the bridge under running pods.
      return !links(ofReservation: path, results: results).contains(where: hasLink) && unlink(path) == 0
    }
  }

  /// The node's own links that were made for the sandbox.
  private static func links(ofReservation path: String, results: String) -> [String] {
    let lines = ((try? SmallFile.readText(path)) ?? "").split(whereSeparator: \.isNewline)
    guard let sandbox = lines.first,
      let result = try? JSONValue.parse(
        SmallFile.read("\(results)/tern-\(sandbox)-\(lines.dropFirst().first ?? "eth0")"))
    else { return [] }
    return result.array(at: "result", "interfaces").filter { $0.string(at: "sandbox").isEmpty }.map {
      $0.string(at: "name")
    }
  }
}
