package import HostNetworking

/// How a machine relates to its cloud. machine.yaml keeps it as arguments of the role `node`.
package struct CloudInstance: Sendable {
  private static let label = "--kubelet-arg=--node-labels=\(ExternalCloud.label)=true"
  private static let externalFlags = [ExternalCloud.flag, label]
  private static let idFlag = "--kubelet-arg=--provider-id="

  /// Whether the cloud's own controller manager initializes the Node.
  package var isExternal: Bool
  package var providerID: String?

  package init(isExternal: Bool = false, providerID: String? = nil) {
    (self.isExternal, self.providerID) = (isExternal, providerID)
  }

  package static func isArgument(_ word: String) -> Bool {
    externalFlags.contains(word) || word.hasPrefix(idFlag)
  }

  /// Removes the provider ID, which belongs to one machine, and unless it is to be kept, the provider too.
  package static func remove(from configuration: inout MachineConfiguration, keepingProvider: Bool) {
    let words = configuration.arguments[.node, default: []].filter {
      keepingProvider ? !$0.hasPrefix(idFlag) : !isArgument($0)
    }
    configuration.arguments[.node] = words.isEmpty ? nil : words
  }

  /// Applying it again changes nothing, so an interrupted setup recognizes its own configuration.
  package func apply(to configuration: inout MachineConfiguration) {
    var words = configuration.arguments[.node, default: []]
    if isExternal { words += Self.externalFlags.filter { !words.contains($0) } }
    if let word = providerID.map({ Self.idFlag + $0 }), !words.contains(word) {
      words = words.filter { !$0.hasPrefix(Self.idFlag) } + [word]
    }
    if !words.isEmpty { configuration.arguments[.node] = words }
  }
}

extension ClusterSettings {
  /// Whether a cloud's own controller manager runs beside Tern's.
  package var hasExternalCloudProvider: Bool { flags[.cloudControllerManager].contains(ExternalCloud.flag) }

  package var cloudManagerPort: ServerPort {
    hasExternalCloudProvider ? .secondCloudControllerManager : .cloudControllerManager
  }
}
