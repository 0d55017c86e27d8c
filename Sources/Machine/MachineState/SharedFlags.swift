internal import ComponentConfig
internal import KubeObject

/// The flags that all masters give their servers. Each is one word, such as `--audit-log-maxage=30`.
package struct SharedFlags: Sendable, Equatable {
  /// The member has `store.conf`, and the role `node` also runs on machines that have no settings.
  package static let roles: [MachineConfiguration.Role] = [
    .apiserver, .balance, .scheduler, .controllerManager, .cloudControllerManager,
  ]

  /// By the role's name, so that those of a later release are kept. Invariant: no list is empty.
  private var words: [String: [String]] = [:]

  package init() {}

  package subscript(role: MachineConfiguration.Role) -> [String] {
    get { words[role.rawValue] ?? [] }
    set { words[role.rawValue] = newValue.isEmpty ? nil : newValue }
  }

  /// The roles whose flags differ.
  package func roles(differingFrom other: SharedFlags) -> [MachineConfiguration.Role] {
    Self.roles.filter { self[$0] != other[$0] }
  }

  init(_ field: ConfigurationField) throws {
    for (role, list) in try field.members() {
      let flags = try list.strings()
      words[role] = flags.isEmpty ? nil : flags
    }
  }

  /// Nil if there are none.
  var json: JSONValue? {
    var json: JSONValue = [:]
    for (role, flags) in words.sorted(by: { $0.key < $1.key }) {
      json[role] = .array(flags.map(JSONValue.string))
    }
    return words.isEmpty ? nil : json
  }
}
