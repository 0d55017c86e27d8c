/// The files through which the kubelet holds up a shutdown of the machine. tern-shutdown.service names them too.
package enum ShutdownFile {
  package static let directory = "/run/tern-shutdown"
  /// The kubelet locks it until its pods have stopped. It has the seconds that this may take.
  package static let lock = directory + "/lock"
  /// Whoever shuts the machine down creates it, and then waits for the lock.
  package static let request = directory + "/requested"
}
