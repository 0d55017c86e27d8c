import KubeObject
import Testing

@testable import Aggregation

@Suite struct LocalAPIServicesTests {
  private typealias Wanted = LocalAPIServices.Wanted

  private func plan(isFirst: Bool) -> [String] {
    func builtIn(_ group: String) -> Wanted { Wanted(group: group, version: "v1", management: .onStart) }
    func custom(_ group: String) -> Wanted { Wanted(group: group, version: "v1", management: .continuous) }
    func stored(_ wanted: Wanted) -> JSONValue {
      Availability.local.applied(to: wanted.object, now: Timestamp(seconds: 0))
    }
    var edited = stored(custom("edited.io"))
    edited.set("spec", "versionPriority", to: 1)
    var usersOwn = custom("user.io").object
    usersOwn.remove("metadata", "labels")
    usersOwn.set("spec", "versionPriority", to: 1)
    let objects = [
      stored(builtIn("apps")), stored(builtIn("newer")), stored(custom("gone.io")), edited, usersOwn,
    ]
    let existing = Dictionary(uniqueKeysWithValues: objects.map { ($0.name, APIService($0)) })
    let wanted = [
      builtIn("apps"), builtIn("batch"), custom("new.io"), custom("edited.io"), custom("user.io"),
    ]

    return LocalAPIServices.plan(wanted: wanted, existing: existing, isFirst: isFirst).map { action in
      switch action {
      case .create(let wanted): "create \(wanted.group)"
      case .resetSpec(let wanted): "reset \(wanted.group)"
      case .delete(let service): "delete \(service.group)"
      case .markAvailable(let service): "mark \(service.group)"
      }
    }
  }

  @Test func `built-in groups are reconciled only at the start, and a user's APIService is not changed`() {
    let first = "create batch, create new.io, reset edited.io, delete gone.io, delete newer, mark user.io"
    let later = "create new.io, reset edited.io, delete gone.io, mark user.io"

    #expect([true, false].map { plan(isFirst: $0).joined(separator: ", ") } == [first, later])
  }
}
