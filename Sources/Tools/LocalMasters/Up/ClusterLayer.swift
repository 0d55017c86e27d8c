package import ClusterControl
package import Host

/// What `up` runs on top of the masters. Kubernetes is one, and `tern-masters` has none.
///
/// Its `servers` start together with the masters. Its `clients` start once those servers respond, so that they do not
/// begin with errors and back-off. Only the thread of the session calls it.
package protocol ClusterLayer: AnyObject {
  var servers: [LocalServer] { get }
  var clients: [LocalServer] { get }

  /// Called once the data directory and those of all servers exist, before any server starts.
  func didCreate(_ directories: [String])
  /// Removes what preparing the layer has added to the machine and the data directory, if no server was started after all.
  func undoPreparation()
  /// Removes what the layer has added to the machine, after the last server has stopped.
  func cleanUp() throws(CommandFailure)

  /// Returns whether the client may start at once. It then waits by itself until `releaseClients`.
  func hold(_ client: LocalServer) -> Bool
  func releaseClients()

  /// Polls until the tasks are cancelled. The members below report what the polls have found.
  func watch(forLiveView: Bool, _ pace: PollPace) -> [Task<Void, Never>]
  var acceptsClients: Bool { get }
  /// The names of those that are not ready, although their processes listen.
  var unreadyServers: [String] { get }
  var unreadyClients: [String] { get }
  /// It grows with each step towards readiness.
  var progress: Int { get }
  func rows(servers: ArraySlice<LocalServer>, clients: ArraySlice<LocalServer>) -> [ServerRow]

  var welcome: Welcome { get }
}
