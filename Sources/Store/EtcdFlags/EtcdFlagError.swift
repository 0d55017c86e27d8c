import Host

/// A flag, variable or key that cannot be used: where it is, what is wrong, and what to do.
package struct EtcdFlagError: Error, Hashable, Sendable, CustomStringConvertible {
  /// `--name`, `ETCD_NAME` or `etcd.yml:3: name`.
  package let origin: String
  private let problem: String

  init(_ origin: String, _ problem: String) {
    self.origin = origin
    self.problem = problem
  }

  package var description: String { "\(origin): \(problem)".escapingControlCharacters }
}
