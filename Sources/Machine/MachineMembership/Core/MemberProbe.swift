package import MachineState

/// What the member at a master's address has said.
package struct MemberProbe: Sendable {
  package struct Content: Sendable {
    package var settings: ClusterSettings
    package var revision: Int64
    /// The names from a linearizable list. Nil if the member has no quorum, or was not asked.
    package var members: [String]?

    package init(settings: ClusterSettings, revision: Int64, members: [String]? = nil) {
      self.settings = settings
      self.revision = revision
      self.members = members
    }
  }

  package enum State: Sendable {
    case silent
    /// The machine is up, and its member does not run.
    case stopped
    /// It runs, and does not serve this machine, as with an expired certificate.
    case refusing(String)
    /// It runs without the cluster's data.
    case empty
    case serving(Content)
  }

  package var master: ClusterSettings.Master
  package var state: State

  package init(_ master: ClusterSettings.Master, _ state: State) {
    self.master = master
    self.state = state
  }

  /// A trial restore has the cluster's CA and may have a master's name, but it has another `recovery`.
  func mayBelong(to settings: ClusterSettings) -> Bool {
    isEmpty || content?.settings.recovery == settings.recovery
  }

  package var content: Content? { if case .serving(let content) = state { content } else { nil } }
  package var isSilent: Bool { if case .silent = state { true } else { false } }
  package var isStopped: Bool { if case .stopped = state { true } else { false } }
  package var isEmpty: Bool { if case .empty = state { true } else { false } }
}
