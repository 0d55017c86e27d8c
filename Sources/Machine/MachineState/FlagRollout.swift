internal import ComponentConfig
internal import KubeObject

/// A change of the `SharedFlags` on its way through the masters.
///
/// It is part of the settings, and each master writes its own result there together with the next master's turn. So it
/// needs no coordinator, and ends even if the command that began it is killed. For example, b lacks a file that the new
/// flags name:
///
///     a          b          c
///     trying
///     running    trying
///     reverting                        b has gone back by itself, and recorded the failure
///                                      the rollout has ended, and only its failure remains
///
/// Invariant: at most one master is `trying` or `reverting`, so only one restarts a server at a time.
package struct FlagRollout: Sendable, Equatable {
  package enum State: String, Sendable {
    case trying, running, reverting
  }

  package var flags: SharedFlags
  /// By the master's name. One without an entry has the cluster's flags.
  package fileprivate(set) var states: [String: State] = [:]
  package fileprivate(set) var failure: String?

  /// The master that is restarting its servers.
  package var turn: (master: String, state: State)? {
    states.sorted { $0.key < $1.key }.first { $0.value != .running }.map { ($0.key, $0.value) }
  }

  /// It has failed, and all masters have gone back.
  package var isUndone: Bool { failure != nil && states.isEmpty }

  fileprivate init(flags: SharedFlags) { self.flags = flags }

  init?(_ field: ConfigurationField) throws {
    guard field.isPresent else { return nil }
    flags = try SharedFlags(field["flags"])
    failure = try field["failure"].string()
    for (name, state) in try field["masters"].members() {
      states[name] = try state.parsed("trying, running or reverting", State.init)
    }
  }

  var json: JSONValue {
    var json: JSONValue = [:]
    json["flags"] = flags.json
    for (name, state) in states.sorted(by: { $0.key < $1.key }) {
      json.set("masters", name, to: .string(state.rawValue))
    }
    json["failure"] = failure.map(JSONValue.string)
    return json
  }
}

extension ClusterSettings {
  /// The flags that this master's servers are to have now.
  package func flags(on master: String) -> SharedFlags {
    guard let rollout, [.trying, .running].contains(rollout.states[master]) else { return flags }
    return rollout.flags
  }

  /// Does nothing while another rollout is under way.
  package mutating func beginRollout(of wanted: SharedFlags) {
    guard rollout?.isUndone ?? true else { return }
    rollout = wanted == flags ? nil : FlagRollout(flags: wanted)
    advanceRollout()
  }

  /// Ends a master's turn, unless that has ended already. With a `failure`, the master has the cluster's flags.
  package mutating func endTurn(of master: String, in state: FlagRollout.State, failure: String? = nil) {
    guard var next = rollout, state != .running, next.states[master] == state else { return }
    next.states[master] = state == .trying && failure == nil ? .running : nil
    next.failure = next.failure ?? failure
    rollout = next
    advanceRollout()
  }

  /// Gives the next master its turn unless one has it, as is needed after the removal of a master.
  package mutating func advanceRollout() {
    guard var next = rollout else { return }
    let names = controlPlane.map(\.name)
    next.states = next.states.filter { names.contains($0.key) }
    if next.turn == nil {
      if next.failure != nil {
        if let name = names.last(where: { next.states[$0] != nil }) { next.states[name] = .reverting }
      } else if let name = names.first(where: { next.states[$0] == nil }) {
        next.states[name] = .trying
      } else {
        (flags, rollout) = (next.flags, nil)
        return
      }
    }
    rollout = next
  }
}
