package import KubeObject

/// The public addresses of a machine. machine.yaml keeps them as an argument of the role `node`.
package enum ExternalAddresses {
  private static let flag = "--kubelet-arg=--node-external-ip="

  package static func isArgument(_ word: String) -> Bool { word.hasPrefix(flag) }

  /// Setting them again changes nothing, so an interrupted setup recognizes its own configuration.
  package static func set(_ addresses: [IPAddress], in configuration: inout MachineConfiguration) {
    let own = addresses.isEmpty ? [] : [flag + addresses.map(\.text).joined(separator: ",")]
    let words = own + configuration.arguments[.node, default: []].filter { !isArgument($0) }
    configuration.arguments[.node] = words.isEmpty ? nil : words
  }
}
