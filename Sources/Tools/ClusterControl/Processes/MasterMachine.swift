/// The processes of `tern up` that one master would run in a real cluster: the Nth member, with the Nth API
/// server, scheduler and managers where there are that many.
package struct MasterMachine: Equatable, Sendable {
  /// The member comes first.
  package let entries: [ProcessList.Entry]

  /// The member's name.
  package var name: String { entries[0].name }
  package var apiServer: ProcessList.Entry? { entries.first { $0.kind == .apiserver } }

  package static func all(in list: ProcessList) -> [MasterMachine] {
    let kinds: [ProcessList.Kind] = [
      .master, .apiserver, .scheduler, .controllerManager, .cloudControllerManager,
    ]
    let groups = kinds.map { kind in list.entries.filter { $0.kind == kind } }
    return groups[0].indices.map { index in
      MasterMachine(entries: groups.compactMap { $0.dropFirst(index).first })
    }
  }
}
