package import KubeObject

/// Where the CNI plugin host-local records the addresses of Tern's pods: one file for each, named by the address. Its
/// first line is the ID of the sandbox.
package enum AddressReservations {
  package static let directory = "/var/lib/cni/networks/tern"

  /// The directory also has a lock, and the last address that was given out.
  package static func addresses(among names: [String]) -> [IPAddress] { names.compactMap { IPAddress($0) } }
}
